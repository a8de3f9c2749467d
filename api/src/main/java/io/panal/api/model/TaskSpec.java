package io.panal.api.model;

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
    /// A task spec with no settings, used as a placeholder where the spec is irrelevant.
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

    /// Returns the restart policy, or Docker's default if none is set.
    public RestartPolicy restart() {
        return restartPolicy.orElse(DEFAULT_RESTART);
    }

    /// Returns the container's image reference; empty without a container spec.
    public String image() {
        return containerSpec.map(ContainerSpec::image).orElse("");
    }

    /// Returns the container's mounts; empty without a container spec.
    public List<ContainerSpec.Mount> mounts() {
        return containerSpec.map(ContainerSpec::mounts).orElse(List.of());
    }

    /// Returns the time between the stop signal and SIGKILL; zero without a container spec.
    public Duration grace() {
        return containerSpec.map(ContainerSpec::grace).orElse(Duration.ZERO);
    }

    /// The resource limits and reservations of a task.
    ///
    /// @param limits the most that the task may use, enforced by the cgroup
    /// @param reservations the resources that the scheduler reserves on a node
    /// @param swapBytes the swap in addition to the memory limit; -1 for no limit; if empty, the same amount as
    ///     the memory limit
    /// @param memorySwappiness a value from 0 to 100; -1 or empty for the host's value
    @JsonInclude(Include.NON_EMPTY)
    public record ResourceRequirements(
            Optional<Limit> limits,
            Optional<Resources> reservations,
            Optional<Long> swapBytes,
            Optional<Long> memorySwappiness) {}

    /// The CPU, memory and PID limits of a task.
    ///
    /// @param nanoCpus the CPU limit in billionths of a core; 0 for no limit
    /// @param memoryBytes the memory limit; 0 for no limit
    @JsonInclude(Include.NON_DEFAULT)
    public record Limit(
            @JsonInclude(Include.NON_DEFAULT) long nanoCpus,
            @JsonInclude(Include.NON_DEFAULT) long memoryBytes,
            @JsonInclude(Include.NON_DEFAULT) long pids) {}

    /// An amount of CPU, memory and generic resources that a node offers or a task reserves.
    ///
    /// @param nanoCpus the CPU amount in billionths of a core
    @JsonInclude(Include.NON_EMPTY)
    public record Resources(
            @JsonInclude(Include.NON_DEFAULT) long nanoCpus,
            @JsonInclude(Include.NON_DEFAULT) long memoryBytes,
            List<GenericResource> genericResources) {
        /// The amount with no CPU, memory or generic resources.
        public static final Resources NONE = new Resources(0, 0, List.of());

        public Resources {
            genericResources = List.copyOf(genericResources);
        }
    }

    /// A user-defined node resource, such as a GPU, that is either counted or named (`--generic-resource`).
    @JsonInclude(Include.NON_EMPTY)
    public record GenericResource(Optional<Named> namedResourceSpec, Optional<Discrete> discreteResourceSpec) {
        /// A single named instance of a generic resource, such as `GPU=UUID1`.
        public record Named(String kind, String value) {}

        /// A count of interchangeable units of a generic resource, such as `SSD=3`.
        public record Discrete(String kind, long value) {}
    }

    /// The policy for replacing a task that has ended.
    ///
    /// @param window the period in which attempts count; if empty or zero, all attempts count
    @JsonInclude(Include.NON_EMPTY)
    public record RestartPolicy(
            Optional<Condition> condition,
            Optional<Duration> delay,
            @Unsigned Optional<Long> maxAttempts,
            Optional<Duration> window) {
        /// Selects which ended tasks are replaced (`--restart-condition`).
        public enum Condition {
            /// Never restarts an ended task.
            NONE,
            /// Restarts an ended task unless the task has completed successfully.
            ON_FAILURE,
            /// Restarts an ended task regardless of the exit code; the default.
            ANY;

            /// Returns the Engine API's name, such as `on-failure`.
            @com.fasterxml.jackson.annotation.JsonValue
            public String word() {
                return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
            }

            /// Parses a restart condition, ignoring case; an empty string means `any`.
            ///
            /// @throws IllegalArgumentException if the name is unknown
            @com.fasterxml.jackson.annotation.JsonCreator
            public static Condition of(String word) {
                return word.isEmpty()
                        ? ANY
                        : valueOf(word.toUpperCase(java.util.Locale.ROOT).replace('-', '_'));
            }
        }
    }

    /// The rules by which the scheduler chooses nodes for a service's tasks.
    ///
    /// @param constraints the expressions that a node must satisfy, such as `node.role==manager`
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

        /// A soft placement rule (`--placement-pref`). Spreading is the only strategy.
        @JsonInclude(Include.NON_EMPTY)
        public record Preference(Optional<Spread> spread) {}

        /// Spreads tasks evenly over the values of a node label.
        ///
        /// @param spreadDescriptor the label, such as `node.labels.rack`
        public record Spread(String spreadDescriptor) {}
    }

    /// The CPU architecture and operating system that a node has or an image supports.
    @JsonInclude(Include.NON_EMPTY)
    public record Platform(String architecture, String os) {}

    /// A network to which to attach a task, with DNS aliases and driver options.
    ///
    /// @param target the network's id or name
    @JsonInclude(Include.NON_EMPTY)
    public record NetworkTarget(String target, List<String> aliases, Map<String, String> driverOpts) {
        public NetworkTarget {
            aliases = List.copyOf(aliases);
            driverOpts = Labels.sortedCopy(driverOpts);
        }
    }

    /// The log driver of a task's container, with options (`--log-driver`, `--log-opt`).
    @JsonInclude(Include.NON_EMPTY)
    public record LogDriver(String name, Map<String, String> options) {
        public LogDriver {
            options = Labels.sortedCopy(options);
        }
    }
}
