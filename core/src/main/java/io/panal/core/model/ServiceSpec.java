package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.core.codec.HeapSize;
import io.panal.core.setting.LabelPlace;
import io.panal.core.setting.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The settings that a user chose for a service (Engine API, ServiceSpec).
@JsonInclude(Include.NON_EMPTY)
public record ServiceSpec(
        @JsonInclude(Include.ALWAYS) String name,
        @JsonInclude(Include.ALWAYS) Map<String, String> labels,
        @JsonInclude(Include.ALWAYS) TaskSpec taskTemplate,
        @JsonInclude(Include.ALWAYS) Mode mode,
        Optional<UpdateConfig> updateConfig,
        Optional<UpdateConfig> rollbackConfig,
        List<TaskSpec.NetworkTarget> networks,
        Optional<EndpointSpec> endpointSpec) {
    /// Docker's defaults for a missing update configuration (Docker 20.10, `insertDefaults=true`).
    public static final UpdateConfig DEFAULT_UPDATE = new UpdateConfig(
            1, Optional.empty(), FailureAction.PAUSE, Optional.of(Duration.ofSeconds(5)), 0, Order.STOP_FIRST);

    /// What an entry of a list in a volume's label counts for. The label is parsed again at each change of the volume.
    private static final int VOLUME_LABEL_ENTRY_VALUES = 10;

    public ServiceSpec {
        labels = Labels.of(labels, LabelPlace.SERVICE);
        mode = mode == null ? Mode.REPLICATED_ONCE : mode;
        networks = List.copyOf(networks);
    }

    /// The service's networks. Newer clients send them in the task template, older ones next to it.
    public List<TaskSpec.NetworkTarget> desiredNetworks() {
        return taskTemplate.networks().isEmpty() ? networks : taskTemplate.networks();
    }

    public Settings settings() {
        return Settings.ofService(labels);
    }

    public ServiceExtensions extensions() {
        return settings().extensions();
    }

    public List<ContainerSpec.Mount> mounts() {
        return taskTemplate.mounts();
    }

    /// 0 for a global service or a job.
    public long replicas() {
        return mode instanceof Mode.Replicated replicated ? replicated.count() : 0;
    }

    /// Whether a slot never has two tasks that act: by its label, or because a volume's standby takes over by
    /// itself.
    public boolean isFenced() {
        return settings().value(Label.FENCE)
                || mounts().stream()
                        .map(ContainerSpec.Mount::volumeLabels)
                        .anyMatch(ofVolume -> ofVolume.containsKey(Label.VOLUME_FAILOVER.key())
                                && VolumeSettings.of(ofVolume).hasAutomaticFailover());
    }

    /// The disruption budget; a job has none.
    public Optional<Integer> maxUnavailable() {
        return mode instanceof Mode.Replicated || mode instanceof Mode.Global
                ? settings().find(Label.MAX_UNAVAILABLE)
                : Optional.empty();
    }

    public Optional<ScalePolicy> scalePolicy() {
        return mode instanceof Mode.Replicated ? settings().scalePolicy() : Optional.empty();
    }

    /// The spec with so many replicas, within the limits of its [#scalePolicy]; the same spec if it has none.
    public ServiceSpec withScaledCount(long count) {
        return scalePolicy()
                .map(policy -> withReplicas(Math.clamp(count, policy.min(), policy.max())))
                .orElse(this);
    }

    /// Returns the most tasks that may run at once in a swarm of so many nodes, without those of an update.
    public int peakTasks(int nodes) {
        long peak = switch (withScaledCount(Long.MAX_VALUE).mode()) {
            case Mode.Replicated replicated -> replicated.count();
            case Mode.ReplicatedJob job ->
                job.maxConcurrent()
                        .filter(count -> count > 0)
                        .or(job::totalCompletions)
                        .orElse(1L);
            case Mode.Global _, Mode.GlobalJob _ -> nodes;
        };
        return Math.clamp(peak, 0, Integer.MAX_VALUE);
    }

    /// Measures the spec together with what the parser of its labels has made of them.
    public HeapSize measure() {
        HeapSize size = HeapSize.of(this, extensions(), routeClaim());
        long listEntries = mounts().stream()
                .flatMap(mount -> mount.volumeLabels().entrySet().stream())
                .filter(label -> label.getKey().startsWith(Setting.PREFIX))
                .mapToLong(label ->
                        label.getValue().chars().filter(letter -> letter == ',').count())
                .sum();
        return new HeapSize(size.bytes(), size.values() + VOLUME_LABEL_ENTRY_VALUES * listEntries);
    }

    ServiceSpec withReplicas(long count) {
        var next = new Mode.Replicated(Optional.of(count));
        return new ServiceSpec(name, labels, taskTemplate, next, updateConfig, rollbackConfig, networks, endpointSpec);
    }

    public RouteClaim routeClaim() {
        RouteClaim claim = settings().routeClaim();
        if (!claim.equals(RouteClaim.NONE)) {
            return claim;
        }
        return !labels.containsKey(TraefikLabels.ENABLE)
                        && taskTemplate
                                .containerSpec()
                                .filter(container -> TraefikLabels.isEnabled(container.labels()))
                                .isPresent()
                ? new RouteClaim(List.of(), true, TraefikLabels.MISPLACED_MESSAGE, List.of())
                : claim;
    }

    public List<PortConfig> ports() {
        return endpointSpec.map(EndpointSpec::ports).orElse(List.of());
    }

    public List<PortConfig> hostPorts() {
        return ports().stream()
                .filter(port -> port.publishMode() == PortConfig.PublishMode.HOST)
                .toList();
    }

    public List<PortConfig> ingressPorts() {
        return ports().stream()
                .filter(port -> port.publishMode() == PortConfig.PublishMode.INGRESS)
                .toList();
    }

    /// How many tasks a service has, and where. In JSON, an object with one field: `{"Replicated": {"Replicas":
    /// 3}}`.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Mode {
        Mode REPLICATED_ONCE = new Replicated(Optional.of(1L));

        /// @param replicas 1 if empty
        @JsonInclude(Include.NON_EMPTY)
        record Replicated(@Unsigned Optional<Long> replicas) implements Mode {
            public long count() {
                return replicas.orElse(1L);
            }
        }

        record Global() implements Mode {}

        /// @param maxConcurrent tasks at the same time; if empty, the same as `totalCompletions`
        /// @param totalCompletions tasks that must succeed; if empty, the same as `maxConcurrent`
        @JsonInclude(Include.NON_EMPTY)
        record ReplicatedJob(
                @Unsigned Optional<Long> maxConcurrent,
                @Unsigned Optional<Long> totalCompletions) implements Mode {}

        record GlobalJob() implements Mode {}
    }

    /// @param parallelism tasks at the same time; 0 for all
    /// @param maxFailureRatio 0 to 1
    @JsonInclude(Include.NON_EMPTY)
    public record UpdateConfig(
            @Unsigned @JsonInclude(Include.ALWAYS) long parallelism,
            Optional<Duration> delay,
            FailureAction failureAction,
            Optional<Duration> monitor,
            @JsonInclude(Include.ALWAYS) double maxFailureRatio,
            Order order) {
        public UpdateConfig {
            failureAction = failureAction == null ? FailureAction.PAUSE : failureAction;
            order = order == null ? Order.STOP_FIRST : order;
        }

        public UpdateConfig withTimes(Duration otherDelay, Duration otherMonitor) {
            return new UpdateConfig(
                    parallelism,
                    Optional.of(otherDelay),
                    failureAction,
                    Optional.of(otherMonitor),
                    maxFailureRatio,
                    order);
        }
    }

    /// What to do if too many new tasks fail.
    public enum FailureAction {
        PAUSE,
        CONTINUE,
        ROLLBACK;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static FailureAction of(String word) {
            return word.isEmpty() ? PAUSE : valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// Whether the old task stops before the new one starts.
    public enum Order {
        STOP_FIRST,
        START_FIRST;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        @JsonCreator
        public static Order of(String word) {
            return word.isEmpty()
                    ? STOP_FIRST
                    : valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
        }
    }

    /// @param mode vip or dnsrr; empty for vip
    @JsonInclude(Include.NON_EMPTY)
    public record EndpointSpec(String mode, List<PortConfig> ports) {
        public EndpointSpec {
            ports = List.copyOf(ports);
        }
    }
}
