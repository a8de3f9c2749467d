package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.codec.Codec;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings of a service beyond Docker's specification: dependencies, hooks, schedule and host options.
///
/// Each group is stored as a JSON object in a service label, because labels survive the stock Docker client's
/// read-modify-write of a spec.
///
/// @param dependsOn the services, by full name, that must reach a condition before a task starts
/// @param schedule the cron schedule of a job; empty for a job that runs once
/// @param host the container's access to the host; [ServiceHostOptions#NONE] for the normal isolation
public record ServiceExtensions(
        Map<String, Dependency> dependsOn, Hooks hooks, Optional<Schedule> schedule, ServiceHostOptions host) {
    /// The value for a service without dependencies, hooks, schedule or host options.
    public static final ServiceExtensions NONE =
            new ServiceExtensions(Map.of(), Hooks.NONE, Optional.empty(), ServiceHostOptions.NONE);

    public ServiceExtensions {
        dependsOn = dependsOn.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(dependsOn));
    }

    /// Collects the dependencies, hooks, schedule and host options from a service's parsed labels.
    static ServiceExtensions of(Settings settings) {
        Hooks hooks = settings.find(Label.HOOKS).orElse(Hooks.NONE);
        return new ServiceExtensions(
                settings.find(Label.DEPENDS_ON).map(Dependencies::services).orElse(Map.of()),
                settings.find(Label.PRE_STOP).map(hooks::withPreStopAppended).orElse(hooks),
                settings.find(Label.SCHEDULE),
                settings.find(Label.HOST).orElse(ServiceHostOptions.NONE));
    }

    /// Returns the hooks and host options, which a task's node needs; empty if neither is set.
    public Optional<TaskExtensions> taskExtensions() {
        var ofTask = new TaskExtensions(hooks, host);
        return ofTask.equals(TaskExtensions.NONE) ? Optional.empty() : Optional.of(ofTask);
    }

    /// Serializes these settings to service labels. Settings with default values get no label.
    public Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>();
        if (!dependsOn.isEmpty()) {
            labels.put(Label.DEPENDS_ON.key(), toJson(new Dependencies(dependsOn)));
        }
        if (!hooks.equals(Hooks.NONE)) {
            labels.put(Label.HOOKS.key(), toJson(hooks));
        }
        schedule.ifPresent(desired -> labels.put(Label.SCHEDULE.key(), toJson(desired)));
        if (!host.equals(ServiceHostOptions.NONE)) {
            labels.put(Label.HOST.key(), toJson(host));
        }
        return Collections.unmodifiableMap(labels);
    }

    private static String toJson(Object value) {
        return new String(Codec.JSON.write(value), StandardCharsets.UTF_8);
    }

    /// The value of the label `io.panal.depends-on`: a JSON object with a field for each service depended on.
    public record Dependencies(@JsonValue Map<String, Dependency> services) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        public Dependencies {}
    }

    /// The condition that another service must reach before a task starts, as in compose's `depends_on`.
    ///
    /// @param required whether the other service must exist; true if empty
    /// @param restart whether tasks are replaced after an update of the other service
    public record Dependency(
            @JsonProperty("condition") Condition condition,

            @JsonProperty("required") Optional<Boolean> required,
            @JsonProperty("restart") boolean restart) {
        public Dependency {
            if (condition == null) {
                throw new IllegalArgumentException("a service has no \"condition\"");
            }
        }

        /// Returns whether the service depended on must exist, which is the default.
        public boolean isRequired() {
            return required.orElse(true);
        }
    }

    /// The state that a dependency must reach, named as in compose's `depends_on`.
    public enum Condition {
        /// Waits until the dependency's tasks have started, healthy or not.
        SERVICE_STARTED,
        /// Waits until the dependency's tasks run and have passed any health check.
        SERVICE_HEALTHY,
        /// Waits until the dependency's tasks have exited successfully.
        SERVICE_COMPLETED_SUCCESSFULLY;

        /// Returns the name used in compose files, such as `service_healthy`.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses a `depends_on` condition such as `service_healthy`.
        ///
        /// @throws IllegalArgumentException if the name is unknown
        @JsonCreator
        public static Condition of(String word) {
            return parseEnum(values(), Condition::word, word);
        }
    }

    /// The lifecycle hooks of a task's container. The commands of each list run in order.
    ///
    /// @param preStart the commands that run in separate containers before the task's container starts; any
    ///     failure fails the task
    /// @param postStart the commands that run in the task's container after the start
    /// @param preStop the commands that run in the task's container before the stop signal
    @JsonInclude(Include.NON_EMPTY)
    public record Hooks(
            @JsonProperty("pre_start") List<Hook> preStart,
            @JsonProperty("post_start") List<Hook> postStart,
            @JsonProperty("pre_stop") List<Hook> preStop) {
        /// The value for a task without lifecycle hooks.
        public static final Hooks NONE = new Hooks(List.of(), List.of(), List.of());

        public Hooks {
            preStart = List.copyOf(preStart);
            postStart = List.copyOf(postStart);
            preStop = List.copyOf(preStop);
        }

        /// Returns a copy that runs the command with `/bin/sh -c` as the last `pre_stop` hook.
        private Hooks withPreStopAppended(String shellCommand) {
            var last = new Hook(List.of("/bin/sh", "-c", shellCommand), "", false, "", List.of(), "", false);
            return new Hooks(
                    preStart,
                    postStart,
                    Stream.concat(preStop.stream(), Stream.of(last)).toList());
        }

        /// Returns a copy with the `pre_start` hooks replaced.
        public Hooks withPreStart(List<Hook> other) {
            return new Hooks(other, postStart, preStop);
        }
    }

    /// A command of a lifecycle hook. Empty fields default to the service's settings.
    ///
    /// @param environment the environment variables as `NAME=value`, in addition to the service's variables
    /// @param image the hook's image, only for `pre_start`
    /// @param perReplica whether the command runs before each task instead of once for the service; only for
    ///     `pre_start`
    @JsonInclude(Include.NON_EMPTY)
    public record Hook(
            @JsonProperty("command") List<String> command,
            @JsonProperty("user") String user,

            @JsonProperty("privileged") @JsonInclude(Include.NON_DEFAULT)
            boolean privileged,

            @JsonProperty("working_dir") String workingDirectory,
            @JsonProperty("environment") List<String> environment,
            @JsonProperty("image") String image,

            @JsonProperty("per_replica") @JsonInclude(Include.NON_DEFAULT)
            boolean perReplica) {
        public Hook {
            command = List.copyOf(command);
            environment = List.copyOf(environment);
        }

        /// Returns a copy that refers to the hook's image by the name in the node's image store.
        public Hook withImage(String storedImage) {
            return new Hook(command, user, privileged, workingDirectory, environment, storedImage, perReplica);
        }
    }

    /// The cron schedule of a recurring job, with the policies for overlapping and missed runs.
    ///
    /// @param cron the expression: five fields, or a name such as `@daily`
    /// @param timeZone a name in the tz database; empty for UTC
    public record Schedule(
            @JsonProperty("cron") String cron,
            @JsonProperty("time_zone") String timeZone,
            @JsonProperty("overlap") Optional<Overlap> overlap,
            @JsonProperty("missed") Optional<Missed> missed) {
        /// The schedule of a job that only `panal run` starts.
        public static final Schedule MANUAL = new Schedule("@manual", "", Optional.empty(), Optional.empty());

        /// Returns whether the job has no times.
        public boolean hasNoTimes() {
            return cron.equals(MANUAL.cron);
        }

        /// Returns the policy for a run that is due before the previous run has ended; the default is to skip
        /// the new run.
        public Overlap overlapPolicy() {
            return overlap.orElse(Overlap.FORBID);
        }

        /// Returns the policy for runs missed while the swarm had no leader; the default is a single catch-up
        /// run.
        public Missed missedRunPolicy() {
            return missed.orElse(Missed.RUN_ONCE);
        }
    }

    /// The policy for a scheduled job run that is due before the previous run has ended.
    public enum Overlap {
        /// Starts the new run alongside the previous run.
        ALLOW,
        /// Skips the new run.
        FORBID,
        /// Stops the previous run and starts the new run.
        REPLACE;

        /// Returns the policy's lower-case name, as written in the schedule label.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Parses `allow`, `forbid` or `replace`.
        ///
        /// @throws IllegalArgumentException for any other string
        @JsonCreator
        public static Overlap of(String word) {
            return parseEnum(values(), Overlap::word, word);
        }
    }

    /// The policy for scheduled job runs whose time passed while the swarm had no leader.
    public enum Missed {
        /// Starts a single run in place of all missed runs.
        RUN_ONCE,
        /// Drops the missed runs and waits for the next scheduled time.
        SKIP;

        /// Returns the policy's name as written in the schedule label, such as `run-once`.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /// Parses `run-once` or `skip`.
        ///
        /// @throws IllegalArgumentException for any other string
        @JsonCreator
        public static Missed of(String word) {
            return parseEnum(values(), Missed::word, word);
        }
    }

    /// Returns the constant whose `spelling` equals `word`.
    ///
    /// @throws IllegalArgumentException with a list of the valid spellings, if no constant matches
    private static <E> E parseEnum(E[] values, Function<E, String> spelling, String word) {
        return Arrays.stream(values)
                .filter(value -> spelling.apply(value).equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"%s\" is not one of %s"
                        .formatted(word, Arrays.stream(values).map(spelling).collect(Collectors.joining(", ")))));
    }
}
