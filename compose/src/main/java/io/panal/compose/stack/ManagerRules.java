package io.panal.compose.stack;

import io.panal.core.api.ServiceRules;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.ContainerSpec.ConfigReference;
import io.panal.core.model.ContainerSpec.Mount.VolumeOptions;
import io.panal.core.model.ContainerSpec.SecretReference;
import io.panal.core.model.ServiceExtensions;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TaskSpec;
import io.panal.core.volume.VolumeSettings;
import java.util.Optional;
import java.util.stream.Stream;

/// Applies the managers' rules to a plan, so that errors have a line and appear before anything is created.
final class ManagerRules {
    private static final String PLANNED = "planned";

    private ManagerRules() {}

    static void check(ServiceSpec spec, Project project) {
        String name = Stream.of("services", "jobs")
                .flatMap(section -> project.root().named(section).keySet().stream())
                .filter(own -> project.serviceName(own).equals(spec.name()))
                .findFirst()
                .orElseThrow();
        String kind = project.root().part("services").has(name) ? "services" : "jobs";
        ServiceRules.refusal(complete(spec))
                .or(() -> labelRefusal(project.root().part(kind).part(name)))
                .or(() -> backupRefusal(spec))
                .ifPresent(why -> project.root().part(kind).refuse(name, why));
    }

    private static Optional<String> backupRefusal(ServiceSpec spec) {
        return spec.taskTemplate().containerSpec().stream()
                .flatMap(container -> container.mounts().stream())
                .filter(mount -> mount.volumeOptions()
                        .map(VolumeOptions::labels)
                        .filter(labels -> !VolumeSettings.of(labels).isKeptBy(StackPlan.volumes(spec), labels))
                        .isPresent())
                .findFirst()
                .map(mount -> "the volume at %s: %s".formatted(mount.target(), VolumeSettings.NOT_PINNED));
    }

    /// Checks Panal's own labels if the user wrote some by hand.
    private static Optional<String> labelRefusal(ProjectPart service) {
        try {
            var _ = ServiceExtensions.of(service.part("deploy").pairs("labels"));
            return Optional.empty();
        } catch (ServiceExtensions.Malformed wrong) {
            return Optional.ofNullable(wrong.getMessage());
        }
    }

    /// The same with ids for configs and secrets, because the rules need them and the plan has none.
    ///
    /// A conversion to JSON and back would delay a new process by a third of a second.
    private static ServiceSpec complete(ServiceSpec spec) {
        TaskSpec task = spec.taskTemplate();
        var completed = new TaskSpec(
                task.containerSpec().map(ManagerRules::complete),
                task.resources(),
                task.restartPolicy(),
                task.placement(),
                task.networks(),
                task.logDriver(),
                task.forceUpdate(),
                task.runtime());
        return new ServiceSpec(
                spec.name(),
                spec.labels(),
                completed,
                spec.mode(),
                spec.updateConfig(),
                spec.rollbackConfig(),
                spec.networks(),
                spec.endpointSpec());
    }

    private static ContainerSpec complete(ContainerSpec container) {
        return container.holding(
                container.secrets().stream()
                        .map(secret -> new SecretReference(secret.file(), PLANNED, secret.secretName()))
                        .toList(),
                container.configs().stream()
                        .map(config -> new ConfigReference(config.file(), PLANNED, config.configName()))
                        .toList());
    }
}
