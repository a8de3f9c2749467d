package io.panal.api.request;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskTemplate;
import io.panal.api.reason.PlanText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.reason.SpecText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Validates a service spec without the cluster state, with swarmkit's order of checks and error messages
/// (manager/controlapi/service.go).
public final class ServiceRules {
    /// Matches a valid service or network name: a DNS label that may also contain underscores.
    private static final Pattern DNS_NAME = Pattern.compile("[a-zA-Z0-9](?:[-_A-Za-z0-9]*[A-Za-z0-9])?");
    /// Matches an image reference with an optional registry, tag and digest.
    private static final Pattern IMAGE = Pattern.compile(
            "(?:(?:[a-zA-Z0-9]|[a-zA-Z0-9][a-zA-Z0-9.-]*[a-zA-Z0-9]|\\[[0-9a-fA-F:]+\\])(?::[0-9]+)?/)?"
                    + "[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*(?:/[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*)*"
                    + "(?::\\w[\\w.-]{0,127})?(?:@[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,})?");
    /// Limits the length of an image reference, because matching [#IMAGE] uses stack space for each name
    /// component. The limit exceeds the longest name with a tag and a digest.
    private static final int IMAGE_CHARACTERS_MAX = 600;

    /// The lowest non-zero CPU limit or reservation of a task: 0.001 CPUs.
    private static final long NANO_CPUS_MIN = 1_000_000;
    /// The lowest non-zero memory limit or reservation of a task.
    public static final long MEMORY_BYTES_MIN = 4L << 20;
    private static final int SWAPPINESS_MAX = 100;

    /// The advice appended to errors about an invalid template.
    private static final String PLACEHOLDER_HINT = SpecText.USE_PLACEHOLDERS.format("{{\"{{\"}}");

    private ServiceRules() {}

    /// Validates a spec on the client side, and returns the error message that a manager would give; empty if the
    /// spec is valid.
    public static Optional<String> refusal(ServiceSpec spec) {
        try {
            check(spec);
            return Optional.empty();
        } catch (ApiRefusal refusal) {
            return Optional.of(refusal.reason());
        }
    }

    /// Validates a service spec without the cluster state, and throws an API error for the first invalid field.
    public static void check(ServiceSpec spec) {
        checkName(spec.name());
        checkTask(spec.taskTemplate());
        spec.taskTemplate().containerSpec().ifPresent(container -> checkTemplates(container, spec.labels()));
        boolean isJob = spec.mode() instanceof ServiceSpec.Mode.ReplicatedJob
                || spec.mode() instanceof ServiceSpec.Mode.GlobalJob;
        if (isJob && spec.updateConfig().isPresent()) {
            throw ApiRefusal.invalid(SpecText.JOB_WITH_UPDATE_CONFIG.format());
        }
        spec.updateConfig().ifPresent(ServiceRules::checkUpdate);
        spec.rollbackConfig().ifPresent(ServiceRules::checkUpdate);
        spec.endpointSpec().ifPresent(ServiceRules::checkEndpoint);
    }

    /// Checks that the name of a service or network is a valid DNS label of at most 63 characters.
    public static void checkName(String name) {
        if (name.isEmpty()) {
            throw ApiRefusal.invalid("meta: name must be provided");
        }
        if (!DNS_NAME.matcher(name).matches()) {
            throw ApiRefusal.invalid(SpecText.NAME_IS_NO_DNS_LABEL.format());
        }
        if (name.length() > 63) {
            throw ApiRefusal.invalid(SpecText.SERVICE_NAME_TOO_LONG.format());
        }
    }

    /// Validates a task template's resources, restart policy, placement constraints and container spec.
    private static void checkTask(TaskSpec task) {
        task.resources().ifPresent(resources -> {
            resources.limits().ifPresent(limit -> checkMinimumResources(limit.nanoCpus(), limit.memoryBytes()));
            resources.reservations().ifPresent(kept -> checkMinimumResources(kept.nanoCpus(), kept.memoryBytes()));
            checkSwap(resources);
        });
        task.restartPolicy().ifPresent(policy -> {
            refuseNegative(policy.delay(), SpecText.NEGATIVE_RESTART_DELAY.format());
            refuseNegative(policy.window(), SpecText.NEGATIVE_RESTART_WINDOW.format());
        });
        task.placement().ifPresent(placement -> placement.constraints().forEach(ServiceRules::checkConstraint));
        task.containerSpec().ifPresent(ServiceRules::checkContainer);
    }

    /// Rejects a CPU or memory amount below Docker's minimum; 0 means unset.
    private static void checkMinimumResources(long nanoCpus, long memoryBytes) {
        if (nanoCpus != 0 && nanoCpus < NANO_CPUS_MIN) {
            throw ApiRefusal.invalid(SpecText.TOO_LITTLE_CPU.format(formatDecimal(nanoCpus / 1e9)));
        }
        if (memoryBytes != 0 && memoryBytes < MEMORY_BYTES_MIN) {
            throw ApiRefusal.invalid(SpecText.MEMORY_BELOW_MINIMUM.format(memoryBytes));
        }
    }

    /// Rejects a swap limit or swappiness out of range, and a swap limit without a memory limit.
    private static void checkSwap(TaskSpec.ResourceRequirements resources) {
        long memory = resources.limits().map(TaskSpec.Limit::memoryBytes).orElse(0L);
        long swap = resources.swapBytes().orElse(-1L);
        if (swap < -1) {
            throw ApiRefusal.invalid(SpecText.INVALID_SWAP.format(swap));
        }
        if (resources.swapBytes().isPresent() && memory == 0) {
            throw ApiRefusal.invalid(SpecText.SWAP_WITHOUT_MEMORY.format());
        }
        long swappiness = resources.memorySwappiness().orElse(-1L);
        if (swappiness < -1 || swappiness > SWAPPINESS_MAX) {
            throw ApiRefusal.invalid(SpecText.INVALID_SWAPPINESS.format(swappiness));
        }
    }

    /// Formats a number with up to six significant digits and no exponent, for an error message.
    private static String formatDecimal(double value) {
        return new BigDecimal(String.format(Locale.ROOT, "%.6g", value))
                .stripTrailingZeros()
                .toPlainString();
    }

    /// Throws a 400 error with the message `refusal` if the duration is negative.
    private static void refuseNegative(Optional<Duration> duration, String refusal) {
        if (duration.filter(Duration::isNegative).isPresent()) {
            throw ApiRefusal.invalid(refusal);
        }
    }

    /// Rejects a malformed placement constraint. The status is 500 as in Docker, because swarmkit's parser returns
    /// a plain error.
    private static void checkConstraint(String constraint) {
        try {
            var _ = Constraint.parse(constraint);
        } catch (Constraint.Malformed malformed) {
            throw unknownRpcError(String.valueOf(malformed.getMessage()));
        }
    }

    /// Creates a 500 error in swarmkit's format, with the gRPC code `Unknown`.
    private static ApiRefusal unknownRpcError(String reason) {
        return new ApiRefusal(500, "Unknown", reason);
    }

    /// Validates a container spec's image, mount targets, secrets, configs, health check and security options.
    private static void checkContainer(ContainerSpec container) {
        if (container.image().isEmpty()) {
            throw ApiRefusal.invalid(SpecText.SPEC_WITHOUT_IMAGE.format());
        }
        if (container.image().length() > IMAGE_CHARACTERS_MAX
                || !IMAGE.matcher(container.image()).matches()) {
            throw ApiRefusal.invalid(SpecText.INVALID_IMAGE_NAME.format(container.image()));
        }
        Set<String> targets = new TreeSet<>();
        for (ContainerSpec.Mount mount : container.mounts()) {
            if (!targets.add(mount.target())) {
                throw ApiRefusal.invalid(SpecText.DUPLICATE_MOUNT_POINT.format(mount.target()));
            }
        }
        checkFiles(container);
        container.healthcheck().ifPresent(ServiceRules::checkHealth);
        Isolation.check(container);
    }

    /// A container's reference to a secret or config, with the target file.
    private record FileReference(String kind, String id, String name, Optional<ContainerSpec.FileTarget> file) {}

    /// Rejects incomplete secret and config references, and duplicate target paths, of which only a single file
    /// would be visible.
    private static void checkFiles(ContainerSpec container) {
        Stream<FileReference> secrets = container.secrets().stream()
                .map(secret -> new FileReference("secret", secret.secretId(), secret.secretName(), secret.file()));
        Stream<FileReference> configs = container.configs().stream()
                .map(config -> new FileReference("config", config.configId(), config.configName(), config.file()));
        Map<String, String> taken = new TreeMap<>();
        for (FileReference reference : Stream.concat(secrets, configs).toList()) {
            if (reference.id().isEmpty() || reference.name().isEmpty()) {
                throw ApiRefusal.invalid("malformed %s reference".formatted(reference.kind()));
            }
            if (reference.file().isEmpty()) {
                throw ApiRefusal.invalid("malformed %s reference, no target provided".formatted(reference.kind()));
            }
            String target = reference.file().get().name();
            if (target.isEmpty()) {
                throw ApiRefusal.invalid(
                        "malformed file %s reference, invalid target file name provided".formatted(reference.kind()));
            }
            String other = taken.put(reference.kind() + target, reference.name());
            if (other != null) {
                throw ApiRefusal.invalid(
                        SpecText.CONFLICTING_FILE_TARGETS.format(reference.kind(), other, reference.name(), target));
            }
        }
    }

    /// Rejects a hostname or environment variable whose template cannot be expanded. Otherwise every node would
    /// keep rejecting the tasks.
    private static void checkTemplates(ContainerSpec container, Map<String, String> labels) {
        TaskTemplate template = TaskTemplate.forValidation(labels);
        if (template.expand(container.hostname()).isEmpty()) {
            throw ApiRefusal.invalid(SpecText.HOSTNAME_NOT_EXPANDED.format(container.hostname(), PLACEHOLDER_HINT));
        }
        if (template.expandHostname(container.hostname()).isEmpty()) {
            throw ApiRefusal.invalid(SpecText.HOSTNAME_TOO_LONG.format());
        }
        for (String variable : container.env()) {
            if (template.expand(variable).isEmpty()) {
                throw ApiRefusal.invalid(
                        SpecText.VARIABLE_NOT_EXPANDED.format(variable.split("=", 2)[0], PLACEHOLDER_HINT));
            }
        }
    }

    /// Validates the durations and the retry count of a service's health check.
    private static void checkHealth(ContainerSpec.HealthConfig health) {
        checkHealthDuration("Interval", health.interval());
        checkHealthDuration("Timeout", health.timeout());
        if (health.retries() < 0) {
            throw ApiRefusal.invalid(SpecText.NEGATIVE_HEALTH_RETRIES.format());
        }
        checkHealthDuration("StartPeriod", health.startPeriod());
    }

    /// Rejects a non-zero health check duration below 1 ms.
    private static void checkHealthDuration(String field, Optional<Duration> duration) {
        if (duration.filter(value -> !value.isZero() && value.compareTo(Duration.ofMillis(1)) < 0)
                .isPresent()) {
            throw ApiRefusal.invalid(SpecText.HEALTH_TIME_TOO_SHORT.format(field));
        }
    }

    /// Rejects update or rollback settings with a negative duration, or a failure ratio outside 0 to 1.
    private static void checkUpdate(ServiceSpec.UpdateConfig update) {
        refuseNegative(update.delay(), SpecText.NEGATIVE_UPDATE_DELAY.format());
        refuseNegative(update.monitor(), SpecText.NEGATIVE_UPDATE_MONITOR.format());
        if (update.maxFailureRatio() < 0 || update.maxFailureRatio() > 1) {
            throw ApiRefusal.invalid(SpecText.INVALID_FAILURE_RATIO.format());
        }
    }

    /// Validates a service's published ports: ranges, protocols, modes, addresses and duplicates.
    private static void checkEndpoint(ServiceSpec.EndpointSpec endpoint) {
        Map<Integer, List<PortConfig>> published = new TreeMap<>();
        for (PortConfig port : endpoint.ports()) {
            checkPort("target", port.targetPort(), 1);
            checkPort("published", port.publishedPort(), 0);
            if (endpoint.mode().equals("dnsrr") && port.publishMode() == PortConfig.PublishMode.INGRESS) {
                throw ApiRefusal.invalid(SpecText.INGRESS_WITH_DNSRR.format());
            }
            if (port.protocol() == PortConfig.Protocol.SCTP) {
                throw ApiRefusal.invalid(SpecText.SCTP_NOT_PUBLISHED.format(port.targetPort()));
            }
            checkAddress(port);
            List<PortConfig> alike = published.computeIfAbsent(port.publishedPort(), _ -> new ArrayList<>());
            if (port.publishedPort() != 0 && alike.stream().anyMatch(port::overlaps)) {
                throw ApiRefusal.invalid(SpecText.DUPLICATE_PUBLISHED_PORTS.format());
            }
            alike.add(port);
        }
    }

    /// Rejects a published port whose host IP address is unusable, or not in canonical form.
    private static void checkAddress(PortConfig port) {
        port.explicitAddress().ifPresent(written -> {
            String address = PortAddresses.canonical(written)
                    .orElseThrow(() -> ApiRefusal.invalid(
                            ServiceCheckText.PORT_NAME_WITHOUT_ADDRESS.format(port.name(), PortAddresses.EXPECTED)));
            if (!address.equals(written)) {
                throw ApiRefusal.invalid(SpecText.ADDRESS_NOT_CANONICAL.format(written, address));
            }
        });
        if (port.address().equals("::1") && port.protocol() == PortConfig.Protocol.UDP) {
            throw ApiRefusal.invalid("EndpointSpec: " + PlanText.UDP_ON_IPV6_LOOPBACK.format());
        }
    }

    /// Rejects a port number that is out of range. Docker checks this only in the CLI, so a service from another
    /// client would silently publish nothing.
    private static void checkPort(String kind, int port, int minimum) {
        if (port < minimum || port > 65535) {
            throw ApiRefusal.invalid(SpecText.SPEC_PORT_OUT_OF_RANGE.format(kind, port, minimum));
        }
    }
}
