package io.panal.compose.stack;

import io.panal.api.model.Drivers;
import io.panal.api.model.PortConfig.PublishMode;
import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceExtensions.Condition;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.EndpointSpec;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskSpec.LogDriver;
import io.panal.api.reason.PlanText;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Converts the services and jobs of a compose project to swarm service specs.
final class PlannedServices {
    /// The compose project whose services are converted.
    private final Project project;

    /// The compose definitions of the services and jobs, by name.
    private final SequencedMap<String, ProjectPart> definitions;

    /// The names of the services and jobs, by the name that each gets in the swarm.
    private final Map<String, List<String>> namesBySwarmName;

    /// The names of the compose jobs.
    private final Set<String> jobs;
    /// The services' additional DNS names, from `links` and `container_name`.
    private final DnsAliases aliases;

    /// The services on which other services depend with `service_completed_successfully`.
    private final Set<String> awaitedToComplete;

    private PlannedServices(Project project) {
        this.project = project;
        definitions = new LinkedHashMap<>(project.root().partsByName("services"));
        aliases = DnsAliases.of(definitions);
        SequencedMap<String, ProjectPart> triggered = readJobs(project.root());
        jobs = triggered.keySet();
        definitions.putAll(triggered);
        namesBySwarmName = definitions.keySet().stream()
                .collect(Collectors.groupingBy(project::serviceName, TreeMap::new, Collectors.toList()));
        awaitedToComplete = definitions.values().stream()
                .flatMap(part -> part.partsByName("depends_on").entrySet().stream())
                .filter(entry -> entry.getValue()
                        .text("condition")
                        .filter(Condition.SERVICE_COMPLETED_SUCCESSFULLY.word()::equals)
                        .isPresent())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /// Returns the jobs, which a schedule or `panal run` starts.
    private static SequencedMap<String, ProjectPart> readJobs(ProjectPart root) {
        SequencedMap<String, ProjectPart> triggered = new LinkedHashMap<>();
        root.partsByName("jobs").forEach((name, part) -> {
            if (root.part("services").has(name)) {
                root.part("jobs").reportError(name, PlanText.JOB_NAMED_AS_SERVICE.format());
            } else if (!part.part("triggers").parts("schedule").isEmpty()
                    || part.part("triggers").isTrue("manual")) {
                triggered.put(name, part);
            } else {
                part.reportError("triggers", PlanText.SET_A_SCHEDULE.format());
            }
        });
        return triggered;
    }

    /// Returns the specs of all services and jobs, sorted by name.
    ///
    /// @param onPin a callback for each service that a bind mount ties to one node
    /// @param onBuild a callback for each image to build
    static List<ServiceSpec> plan(Project project, Consumer<StackPlan.Pin> onPin, Consumer<ImageBuild> onBuild) {
        var services = new PlannedServices(project);
        SequencedMap<String, ServiceSpec> planned = new LinkedHashMap<>();
        var replacements = new MountReplacements(project);
        services.definitions.forEach((name, part) -> {
            var binds = new BindMounts(project.serviceName(name), part, project, replacements);
            planned.put(name, services.plan(name, part, binds));
            binds.pin().ifPresent(onPin);
            ImageBuilds.plan(name, services.image(name, part), part, project).ifPresent(onBuild);
        });
        replacements.report();
        StackPorts.reportConflicts(planned, project.root().part("services"));
        StackRoutes.reportConflicts(planned, project.root().part("services"));
        return planned.values().stream()
                .sorted(Comparator.comparing(ServiceSpec::name))
                .toList();
    }

    /// Converts one compose service or job to a swarm service spec.
    private ServiceSpec plan(String name, ProjectPart part, BindMounts binds) {
        namesBySwarmName.getOrDefault(project.serviceName(name), List.of()).stream()
                .filter(other -> !other.equals(name))
                .forEach(other -> part.reportError(PlanText.SAME_NAME_IN_SWARM.format(other)));
        boolean completes = awaitedToComplete.contains(name) || jobs.contains(name);
        Mode mode = DeploySection.mode(part, completes);
        ProjectPart deploy = part.part("deploy");
        if (jobs.contains(name) && (mode instanceof Mode.Replicated || mode instanceof Mode.Global)) {
            deploy.reportError("mode", PlanText.JOB_NEEDS_JOB_MODE.format());
        }
        return new ServiceSpec(
                project.serviceName(name),
                labels(name, part),
                task(name, part, completes, binds),
                mode,
                DeploySection.updateConfig(deploy, "update_config", mode),
                DeploySection.updateConfig(deploy, "rollback_config", mode),
                List.of(),
                Optional.of(endpoint(part)));
    }

    /// Returns the service's `image`, or else the default name for a built image. Reports a service without any
    /// image source.
    private String image(String name, ProjectPart part) {
        if (!part.has("image") && !part.has("build") && !part.has("provider")) {
            part.reportError(PlanText.HAS_NO_IMAGE.format());
        }
        return part.text("image").orElse(ImageBuilds.defaultImageName(project.name(), name));
    }

    /// Returns the swarm service's validated labels: `deploy.labels`, Docker's stack labels, and the labels
    /// generated for Panal's extensions and routes.
    private Map<String, String> labels(String name, ProjectPart part) {
        ServiceExtensions extensions = Extensions.plan(part, project, definitions::containsKey);
        Map<String, String> labels =
                new TreeMap<>(project.withStackLabel(part.part("deploy").stringMap("labels")));
        labels.put(StackPlan.IMAGE_LABEL, image(name, part));
        labels.putAll(extensions.labels());
        StackRoutes.plan(part, project, labels);
        ProjectLabels.checkService(part, labels);
        return labels;
    }

    /// Converts a compose service to the task template of the swarm service.
    ///
    /// @param completes whether the service is expected to run to completion
    private TaskSpec task(String name, ProjectPart part, boolean completes, BindMounts binds) {
        return new TaskSpec(
                Optional.of(TaskContainers.plan(image(name, part), part, project, binds)),
                Optional.of(ResourceSection.plan(part)),
                RestartSection.plan(part, completes),
                Optional.of(DeploySection.placement(part, binds.pin())),
                Networks.planAttachments(part, project, name, aliases.aliasesOf(name)),
                logDriver(part),
                0,
                "");
    }

    /// Converts a service's `logging` section, and reports an unsupported driver; empty if the section is absent.
    private static Optional<LogDriver> logDriver(ProjectPart part) {
        ProjectPart logging = part.part("logging");
        String driver = logging.text("driver").orElse("");
        if (!List.of("", "none").contains(driver) && !Drivers.LOG_DRIVERS.contains(driver)) {
            logging.reportError(
                    "driver", PlanText.NO_LOG_DRIVER.format(driver, String.join(", ", Drivers.LOG_DRIVERS)));
        }
        return part.has("logging")
                ? Optional.of(new LogDriver(driver, logging.stringMap("options")))
                : Optional.empty();
    }

    /// Converts a service's `endpoint_mode` and `ports`. Reports an error for `dnsrr` with ingress ports.
    private static EndpointSpec endpoint(ProjectPart part) {
        ProjectPart deploy = part.part("deploy");
        var endpoint = new EndpointSpec(
                deploy.choice("endpoint_mode", List.of("vip", "dnsrr"), word -> word)
                        .orElse(""),
                StackPorts.plan(part));
        if (endpoint.mode().equals("dnsrr")
                && endpoint.ports().stream().anyMatch(port -> port.publishMode() == PublishMode.INGRESS)) {
            deploy.reportError("endpoint_mode", PlanText.DNSRR_WITH_INGRESS.format());
        }
        return endpoint;
    }
}
