package io.panal.compose.stack;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.ContainerSpec.ConfigReference;
import io.panal.api.model.ContainerSpec.SecretReference;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PlanText;
import io.panal.api.request.ServiceRules;
import io.panal.api.setting.LabelError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Runs the managers' service validation on a stack plan, so that errors have a line number and appear before
/// anything is created.
final class ManagerRules {
    /// The dummy id that lets a reference pass validation before the config or secret exists.
    private static final String PLACEHOLDER_ID = "planned";

    private ManagerRules() {}

    /// Validates the service specs as a manager would, and reports the first error of each at the service's line.
    static void check(List<ServiceSpec> specs, Project project) {
        Map<String, String> namesInFile = new TreeMap<>();
        Stream.of("services", "jobs")
                .flatMap(section -> project.root().partsByName(section).keySet().stream())
                .forEach(name -> namesInFile.putIfAbsent(project.serviceName(name), name));
        Map<String, List<VolumeUse>> usesByVolume = new TreeMap<>();
        for (ServiceSpec spec : specs) {
            String name = Objects.requireNonNull(namesInFile.get(spec.name()));
            String kind = project.root().part("services").has(name) ? "services" : "jobs";
            ServiceRules.refusal(withPlaceholderIds(spec))
                    .or(() -> LabelErrors.of(spec).stream().findFirst().map(LabelError::message))
                    .or(() -> findVolumeLabelConflict(spec, usesByVolume))
                    .ifPresent(reason -> project.root().part(kind).reportError(name, reason));
        }
    }

    /// Adds the service's mounts to `usesByVolume`, and returns an error if two mounts of one volume have
    /// conflicting labels.
    private static Optional<String> findVolumeLabelConflict(
            ServiceSpec spec, Map<String, List<VolumeUse>> usesByVolume) {
        for (VolumeUse use : StackPlan.volumes(spec)) {
            List<VolumeUse> uses = usesByVolume.computeIfAbsent(
                    use.name().replace(StackPlan.UNKNOWN_ID, spec.name()), _ -> new ArrayList<>());
            uses.add(use);
            Optional<LabelError> error = LabelErrors.findConflict(uses);
            if (error.isPresent()) {
                return Optional.of(
                        PlanText.LABELS_OF_TWO_MOUNTS.format(error.get().message()));
            }
        }
        return Optional.empty();
    }

    /// Returns the spec with placeholder ids for configs and secrets, because validation requires ids and the plan
    /// has none.
    ///
    /// The spec is copied field by field: a JSON round trip would delay a new process by a third of a second.
    private static ServiceSpec withPlaceholderIds(ServiceSpec spec) {
        TaskSpec task = spec.taskTemplate();
        var completed = new TaskSpec(
                task.containerSpec().map(ManagerRules::withPlaceholderIds),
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

    /// Returns the spec with dummy ids in the config and secret references, because validation requires ids.
    private static ContainerSpec withPlaceholderIds(ContainerSpec container) {
        return container.withSecretsAndConfigs(
                container.secrets().stream()
                        .map(secret -> new SecretReference(secret.file(), PLACEHOLDER_ID, secret.secretName()))
                        .toList(),
                container.configs().stream()
                        .map(config -> new ConfigReference(config.file(), PLACEHOLDER_ID, config.configName()))
                        .toList());
    }
}
