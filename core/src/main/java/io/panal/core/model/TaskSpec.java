package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings of a service's tasks (Engine API, TaskSpec).
@JsonInclude(Include.NON_EMPTY)
public record TaskSpec(
        Optional<ContainerSpec> containerSpec,
        Optional<ResourceRequirements> resources,
        Optional<RestartPolicy> restartPolicy,
        Optional<Placement> placement,
        List<NetworkTarget> networks,
        Optional<LogDriver> logDriver,
        @Unsigned @JsonInclude(Include.ALWAYS) long forceUpdate,
        String runtime) {
    /// A placeholder for records that need no spec.
    public static final TaskSpec EMPTY = new TaskSpec(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), List.of(), Optional.empty(), 0, "");

    public TaskSpec {
        networks = List.copyOf(networks);
    }

    /// Docker's defaults for a missing restart policy (Docker 20.10, `insertDefaults=true`).
    public static final RestartPolicy DEFAULT_RESTART = new RestartPolicy(
            Optional.of(RestartPolicy.Condition.ANY),
            Optional.of(Duration.ofSeconds(5)),
            Optional.of(0L),
            Optional.empty());

    public RestartPolicy restart() {
        return restartPolicy.orElse(DEFAULT_RESTART);
    }

    public String image() {
        return containerSpec.map(ContainerSpec::image).orElse("");
    }

    public List<ContainerSpec.Mount> mounts() {
        return containerSpec.map(ContainerSpec::mounts).orElse(List.of());
    }

    public Duration grace() {
        return containerSpec.map(ContainerSpec::grace).orElse(Duration.ZERO);
    }

    /// @param limits the most that the task may use; enforced by its cgroup
    /// @param reservations what the scheduler reserves on a node
    /// @param swapBytes swap in addition to the memory limit; -1 for no limit; if empty, the same amount as the
    ///     memory limit
    /// @param memorySwappiness 0 to 100; -1 or empty for the host's value
    @JsonInclude(Include.NON_EMPTY)
    public record ResourceRequirements(
            Optional<Limit> limits,
            Optional<Resources> reservations,
            Optional<Long> swapBytes,
            Optional<Long> memorySwappiness) {}

    /// @param nanoCpus billionths of a core; 0 for no limit
    /// @param memoryBytes 0 for no limit
    @JsonInclude(Include.NON_DEFAULT)
    public record Limit(
            @JsonInclude(Include.NON_DEFAULT) long nanoCpus,
            @JsonInclude(Include.NON_DEFAULT) long memoryBytes,
            @JsonInclude(Include.NON_DEFAULT) long pids) {}

    /// @param nanoCpus billionths of a core
    @JsonInclude(Include.NON_EMPTY)
    public record Resources(
            @JsonInclude(Include.NON_DEFAULT) long nanoCpus,
            @JsonInclude(Include.NON_DEFAULT) long memoryBytes,
            List<GenericResource> genericResources) {
        public static final Resources NONE = new Resources(0, 0, List.of());

        public Resources {
            genericResources = List.copyOf(genericResources);
        }
    }

    /// Another resource of a node: either counted or named.
    @JsonInclude(Include.NON_EMPTY)
    public record GenericResource(Optional<Named> namedResourceSpec, Optional<Discrete> discreteResourceSpec) {
        public record Named(String kind, String value) {}

        public record Discrete(String kind, long value) {}
    }

    /// @param window the period in which attempts count; if empty or zero, all attempts count
    @JsonInclude(Include.NON_EMPTY)
    public record RestartPolicy(
            Optional<Condition> condition,
            Optional<Duration> delay,
            @Unsigned Optional<Long> maxAttempts,
            Optional<Duration> window) {
        /// When to replace a task that has ended.
        public enum Condition {
            NONE,
            ON_FAILURE,
            ANY;

            @com.fasterxml.jackson.annotation.JsonValue
            public String word() {
                return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
            }

            @com.fasterxml.jackson.annotation.JsonCreator
            public static Condition of(String word) {
                return word.isEmpty()
                        ? ANY
                        : valueOf(word.toUpperCase(java.util.Locale.ROOT).replace('-', '_'));
            }
        }
    }

    /// @param constraints expressions such as `node.role==manager`
    /// @param maxReplicas the most tasks on each node; 0 for no limit
    @JsonInclude(Include.NON_EMPTY)
    public record Placement(
            List<String> constraints,
            List<Preference> preferences,
            @Unsigned @JsonInclude(Include.NON_DEFAULT) long maxReplicas,
            List<Platform> platforms) {
        public Placement {
            constraints = List.copyOf(constraints);
            preferences = List.copyOf(preferences);
            platforms = List.copyOf(platforms);
        }

        @JsonInclude(Include.NON_EMPTY)
        public record Preference(Optional<Spread> spread) {}

        /// @param spreadDescriptor a label: `node.labels.rack`
        public record Spread(String spreadDescriptor) {}
    }

    @JsonInclude(Include.NON_EMPTY)
    public record Platform(String architecture, String os) {}

    /// A network to which to attach the task.
    ///
    /// @param target its id or name
    @JsonInclude(Include.NON_EMPTY)
    public record NetworkTarget(String target, List<String> aliases, Map<String, String> driverOpts) {
        public NetworkTarget {
            aliases = List.copyOf(aliases);
            driverOpts = Labels.sortedCopy(driverOpts);
        }
    }

    @JsonInclude(Include.NON_EMPTY)
    public record LogDriver(String name, Map<String, String> options) {
        public LogDriver {
            options = Labels.sortedCopy(options);
        }
    }
}
