package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.codec.HeapSize;
import io.panal.api.reason.TraefikText;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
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

    /// The weight of each list entry of a volume label in the spec's size estimate ([#measure]). Such entries
    /// count extra, because the label is parsed again at each change of the volume.
    private static final int VOLUME_LABEL_ENTRY_VALUES = 10;

    public ServiceSpec {
        labels = Labels.of(labels, LabelPlace.SERVICE);
        mode = mode == null ? Mode.REPLICATED_ONCE : mode;
        networks = List.copyOf(networks);
    }

    /// Returns the networks to attach tasks to. Newer clients send the list in the task template, and older
    /// clients at the top level of the spec.
    public List<TaskSpec.NetworkTarget> desiredNetworks() {
        return taskTemplate.networks().isEmpty() ? networks : taskTemplate.networks();
    }

    /// Returns the parsed `io.panal.*` labels of the service, which are cached.
    public Settings settings() {
        return Settings.ofService(labels);
    }

    /// Returns the dependencies, hooks, schedule and host options stored in the service's labels.
    public ServiceExtensions extensions() {
        return settings().extensions();
    }

    /// Returns the mounts of the tasks' container; empty without a container spec.
    public List<ContainerSpec.Mount> mounts() {
        return taskTemplate.mounts();
    }

    /// Returns the desired replica count; 0 for a global service or a job.
    public long replicas() {
        return mode instanceof Mode.Replicated replicated ? replicated.count() : 0;
    }

    /// Returns whether the service has split-brain protection: tasks stop when the node loses the leader, so that
    /// a replica never runs twice. Enabled by the label `io.panal.fence`, or by a volume with automatic failover.
    public boolean isFenced() {
        return settings().find(Label.FENCE).orElse(false)
                || mounts().stream()
                        .map(ContainerSpec.Mount::volumeLabels)
                        .anyMatch(ofVolume -> ofVolume.containsKey(Label.VOLUME_FAILOVER.key())
                                && VolumeSettings.of(ofVolume).hasAutomaticFailover());
    }

    /// Returns the disruption budget: the most tasks that planned operations may leave unavailable. Empty if not
    /// set, and for a job.
    public Optional<Integer> maxUnavailable() {
        return mode instanceof Mode.Replicated || mode instanceof Mode.Global
                ? settings().find(Label.MAX_UNAVAILABLE)
                : Optional.empty();
    }

    /// Returns the autoscaling policy; empty unless the service is replicated and has valid scaling labels.
    public Optional<ScalePolicy> scalePolicy() {
        return mode instanceof Mode.Replicated ? settings().scalePolicy() : Optional.empty();
    }

    /// Returns a copy with `count` replicas, clamped to the limits of the [#scalePolicy]; the same spec if there
    /// is no policy.
    public ServiceSpec withScaledCount(long count) {
        return scalePolicy()
                .map(policy -> withReplicas(Math.clamp(count, policy.min(), policy.max())))
                .orElse(this);
    }

    /// Returns the most tasks that may run at once in a swarm of `nodes` nodes, not counting the extra tasks of an
    /// update.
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

    /// Estimates the heap size of the spec, including the objects parsed from the labels.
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

    /// Returns a copy in replicated mode with exactly `count` replicas, ignoring autoscaling limits.
    ServiceSpec withReplicas(long count) {
        var next = new Mode.Replicated(Optional.of(count));
        return new ServiceSpec(name, labels, taskTemplate, next, updateConfig, rollbackConfig, networks, endpointSpec);
    }

    /// Returns a copy whose strategies are as Docker reports them.
    public ServiceSpec withReportedStrategies() {
        return withStrategies(
                updateConfig.map(UpdateConfig::withDockerDefaults),
                rollbackConfig.map(UpdateConfig::withDockerDefaults));
    }

    /// Returns a copy with the stored update strategy, if a client has only sent back what was reported of it.
    /// Otherwise `service scale` would turn a missing failure action and order into Docker's defaults.
    public ServiceSpec withUnchangedStrategyOf(ServiceSpec stored) {
        return updateConfig.equals(stored.updateConfig.map(UpdateConfig::withDockerDefaults))
                ? withStrategies(stored.updateConfig, rollbackConfig)
                : this;
    }

    private ServiceSpec withStrategies(Optional<UpdateConfig> update, Optional<UpdateConfig> rollback) {
        return new ServiceSpec(name, labels, taskTemplate, mode, update, rollback, networks, endpointSpec);
    }

    /// Returns a copy whose tasks differ from this spec's, as after `service update --force`.
    public ServiceSpec withForcedUpdate() {
        var forced = new TaskSpec(
                taskTemplate.containerSpec(),
                taskTemplate.resources(),
                taskTemplate.restartPolicy(),
                taskTemplate.placement(),
                taskTemplate.networks(),
                taskTemplate.logDriver(),
                taskTemplate.forceUpdate() + 1,
                taskTemplate.runtime());
        return new ServiceSpec(name, labels, forced, mode, updateConfig, rollbackConfig, networks, endpointSpec);
    }

    /// Returns the HTTPS routes that the service's labels request, or a problem if Traefik's labels are on the
    /// containers instead of the service.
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
                ? new RouteClaim(List.of(), true, TraefikText.TRAEFIK_LABELS_MISPLACED.format(), List.of())
                : claim;
    }

    /// Returns all ports that the spec publishes, in ingress or host mode.
    public List<PortConfig> ports() {
        return endpointSpec.map(EndpointSpec::ports).orElse(List.of());
    }

    /// Returns the ports published only on each task's own node (`mode: host`).
    public List<PortConfig> hostPorts() {
        return ports().stream()
                .filter(port -> port.publishMode() == PortConfig.PublishMode.HOST)
                .toList();
    }

    /// Returns the ports published on every node through the routing mesh.
    public List<PortConfig> ingressPorts() {
        return ports().stream()
                .filter(port -> port.publishMode() == PortConfig.PublishMode.INGRESS)
                .toList();
    }

    /// The scheduling mode of a service: replicated, global, or a job of either kind. In JSON, an object with a
    /// single field: `{"Replicated": {"Replicas": 3}}`.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Mode {
        /// The default service mode: replicated, with one replica.
        Mode REPLICATED_ONCE = new Replicated(Optional.of(1L));

        /// The mode of a service that keeps a specified number of tasks running.
        ///
        /// @param replicas the number of tasks; 1 if empty
        @JsonInclude(Include.NON_EMPTY)
        record Replicated(@Unsigned Optional<Long> replicas) implements Mode {
            /// Returns the desired number of replicas, which defaults to 1.
            public long count() {
                return replicas.orElse(1L);
            }
        }

        /// The mode of a service that runs a task on every eligible node.
        record Global() implements Mode {}

        /// The mode of a job that runs a specified number of tasks to completion.
        ///
        /// @param maxConcurrent the most tasks at the same time; if empty, the same as `totalCompletions`
        /// @param totalCompletions the number of tasks that must succeed; if empty, the same as
        ///     `maxConcurrent`
        @JsonInclude(Include.NON_EMPTY)
        record ReplicatedJob(
                @Unsigned Optional<Long> maxConcurrent,
                @Unsigned Optional<Long> totalCompletions) implements Mode {}

        /// The mode of a job that runs a task to completion on every eligible node.
        record GlobalJob() implements Mode {}
    }

    /// The strategy for a rolling update or a rollback of a service.
    ///
    /// @param parallelism the number of tasks replaced at the same time; 0 for all
    /// @param maxFailureRatio the tolerated fraction of failed tasks, from 0 to 1
    @JsonInclude(Include.NON_EMPTY)
    public record UpdateConfig(
            @Unsigned @JsonInclude(Include.ALWAYS) long parallelism,
            Optional<Duration> delay,
            FailureAction failureAction,
            Optional<Duration> monitor,
            @JsonInclude(Include.ALWAYS) double maxFailureRatio,
            Order order) {
        public UpdateConfig {
            failureAction = failureAction == null ? FailureAction.UNSET : failureAction;
            order = order == null ? Order.UNSET : order;
        }

        /// Returns the strategy as Docker reports it, with Docker's defaults for a missing action and order.
        public UpdateConfig withDockerDefaults() {
            return new UpdateConfig(
                    parallelism,
                    delay,
                    failureAction == FailureAction.UNSET ? FailureAction.PAUSE : failureAction,
                    monitor,
                    maxFailureRatio,
                    order == Order.UNSET ? Order.STOP_FIRST : order);
        }

        /// Returns a copy with another delay between task updates and another period of monitoring for
        /// failures.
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

    /// The action that an update takes if too many new tasks fail.
    public enum FailureAction {
        /// Stops a failing update, leaving the remaining old tasks in place.
        PAUSE,
        /// Continues the update despite failed tasks.
        CONTINUE,
        /// Reverts a failing update to the service's previous spec.
        ROLLBACK,
        /// Rolls a release back if the previous version has worked, and otherwise pauses. Clients see `pause`.
        UNSET;

        /// Returns the action's lower-case name, as in the Engine API; empty for [#UNSET].
        @JsonValue
        public String word() {
            return this == UNSET ? "" : name().toLowerCase(Locale.ROOT);
        }

        /// Parses a failure action, ignoring case.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static FailureAction of(String word) {
            return word.isEmpty() ? UNSET : valueOf(word.toUpperCase(Locale.ROOT));
        }
    }

    /// Selects whether an update stops the old task before or after starting the new task.
    public enum Order {
        /// Stops the old task before an update starts the new task.
        STOP_FIRST,
        /// Keeps the old task running until the update's new task is ready.
        START_FIRST,
        /// Starts first where a release would stop a whole site, and otherwise stops first. Clients see
        /// `stop-first`.
        UNSET;

        /// Returns the Engine API's name: `stop-first` or `start-first`; empty for [#UNSET].
        @JsonValue
        public String word() {
            return this == UNSET ? "" : name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /// Parses an update order, ignoring case.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static Order of(String word) {
            return word.isEmpty()
                    ? UNSET
                    : valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
        }
    }

    /// The requested load-balancing mode and published ports of a service.
    ///
    /// @param mode the endpoint mode, `vip` or `dnsrr`; empty for `vip`
    @JsonInclude(Include.NON_EMPTY)
    public record EndpointSpec(String mode, List<PortConfig> ports) {
        public EndpointSpec {
            ports = List.copyOf(ports);
        }
    }
}
