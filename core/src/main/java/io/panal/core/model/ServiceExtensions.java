package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.core.codec.Codec;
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

/// Settings of a service beyond Docker's specification.
///
/// They are stored as JSON objects in labels of the service, one for each subject. The stock client reads a spec,
/// changes it and sends it back, and labels survive this unchanged.
///
/// @param dependsOn services, by full name, that must reach a condition before a task starts
/// @param schedule when a job runs again; empty for a job that runs once
/// @param host access of the container to its host; [ServiceHostOptions#NONE] for the normal isolation
public record ServiceExtensions(
        Map<String, Dependency> dependsOn, Hooks hooks, Optional<Schedule> schedule, ServiceHostOptions host) {
    public static final ServiceExtensions NONE =
            new ServiceExtensions(Map.of(), Hooks.NONE, Optional.empty(), ServiceHostOptions.NONE);

    public ServiceExtensions {
        dependsOn = dependsOn.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(dependsOn));
    }

    static ServiceExtensions of(Settings settings) {
        Hooks hooks = settings.find(Label.HOOKS).orElse(Hooks.NONE);
        return new ServiceExtensions(
                settings.find(Label.DEPENDS_ON).map(Dependencies::services).orElse(Map.of()),
                settings.find(Label.PRE_STOP).map(hooks::withPreStopAppended).orElse(hooks),
                settings.find(Label.SCHEDULE),
                settings.find(Label.HOST).orElse(ServiceHostOptions.NONE));
    }

    /// What each task of the service is to know of it.
    public Optional<TaskExtensions> taskExtensions() {
        var ofTask = new TaskExtensions(hooks, host);
        return ofTask.equals(TaskExtensions.NONE) ? Optional.empty() : Optional.of(ofTask);
    }

    /// The labels for these settings. Settings with default values have no label.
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

    /// The value of one label: an object with a field for each service.
    public record Dependencies(@JsonValue Map<String, Dependency> services) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        public Dependencies {}
    }

    /// The condition that another service must reach.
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

        public boolean isRequired() {
            return required.orElse(true);
        }
    }

    /// The conditions, with the names that compose files use.
    public enum Condition {
        SERVICE_STARTED,
        SERVICE_HEALTHY,
        SERVICE_COMPLETED_SUCCESSFULLY;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static Condition of(String word) {
            return parseEnum(values(), Condition::word, word);
        }
    }

    /// Commands that run at certain points of a container's life, each list in its order.
    ///
    /// @param preStart run in their own containers before the task's container starts; if one fails, the task
    ///     fails
    /// @param postStart run in the task's container after it has started
    /// @param preStop run in the task's container before it receives its stop signal
    @JsonInclude(Include.NON_EMPTY)
    public record Hooks(
            @JsonProperty("pre_start") List<Hook> preStart,
            @JsonProperty("post_start") List<Hook> postStart,
            @JsonProperty("pre_stop") List<Hook> preStop) {
        public static final Hooks NONE = new Hooks(List.of(), List.of(), List.of());

        public Hooks {
            preStart = List.copyOf(preStart);
            postStart = List.copyOf(postStart);
            preStop = List.copyOf(preStop);
        }

        private Hooks withPreStopAppended(String shellCommand) {
            var last = new Hook(List.of("/bin/sh", "-c", shellCommand), "", false, "", List.of(), "", false);
            return new Hooks(
                    preStart,
                    postStart,
                    Stream.concat(preStop.stream(), Stream.of(last)).toList());
        }

        public Hooks withPreStart(List<Hook> other) {
            return new Hooks(other, postStart, preStop);
        }
    }

    /// One command. Empty fields use the service's settings.
    ///
    /// @param environment `NAME=value`, in addition to the service's variables
    /// @param image the hook's image, only for `pre_start`
    /// @param perReplica only for `pre_start`: whether the command runs before each task instead of once for the
    ///     service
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

        /// The same command with its image's name in the node's store.
        public Hook withImage(String storedImage) {
            return new Hook(command, user, privileged, workingDirectory, environment, storedImage, perReplica);
        }
    }

    /// When a job runs again.
    ///
    /// @param cron five fields, or a name such as `@daily`
    /// @param timeZone a name in the tz database; empty for UTC
    public record Schedule(
            @JsonProperty("cron") String cron,
            @JsonProperty("time_zone") String timeZone,
            @JsonProperty("overlap") Optional<Overlap> overlap,
            @JsonProperty("missed") Optional<Missed> missed) {
        public Overlap overlapPolicy() {
            return overlap.orElse(Overlap.FORBID);
        }

        public Missed missedRunPolicy() {
            return missed.orElse(Missed.RUN_ONCE);
        }
    }

    /// What to do at a scheduled time if the previous run has not ended.
    public enum Overlap {
        /// Start the new run as well.
        ALLOW,
        /// Skip the new run.
        FORBID,
        /// Stop the previous run.
        REPLACE;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        @JsonCreator
        public static Overlap of(String word) {
            return parseEnum(values(), Overlap::word, word);
        }
    }

    /// What to do about runs whose time passed while the swarm had no leader.
    public enum Missed {
        /// Start one run for all of them.
        RUN_ONCE,
        /// Wait for the next scheduled time.
        SKIP;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        @JsonCreator
        public static Missed of(String word) {
            return parseEnum(values(), Missed::word, word);
        }
    }

    private static <E> E parseEnum(E[] values, Function<E, String> spelling, String word) {
        return Arrays.stream(values)
                .filter(value -> spelling.apply(value).equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"%s\" is not one of %s"
                        .formatted(word, Arrays.stream(values).map(spelling).collect(Collectors.joining(", ")))));
    }
}
