package io.panal.cli.service;

import io.panal.api.text.Durations;
import io.panal.api.text.ShellWords;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskSpecView;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Edits a service spec with the single-valued options that `service create` and `service update` share.
///
/// @param tree the spec in the Engine API's format
record SpecEditor(ServiceSpecView tree) {
    /// Returns the spec's mutable `TaskTemplate`, created if missing.
    TaskSpecView task() {
        return new TaskSpecView(tree.make("TaskTemplate"));
    }

    /// Returns the spec's mutable `ContainerSpec`, created if missing.
    ContainerSpecView container() {
        return new ContainerSpecView(tree.make("TaskTemplate.ContainerSpec"));
    }

    /// Returns the spec's mutable `Placement`, created if missing.
    TaskSpecView.Placement placement() {
        return new TaskSpecView.Placement(tree.make("TaskTemplate.Placement"));
    }

    /// Applies each shared option that appears on the command line, leaving other fields unchanged.
    void applyOptions(Arguments arguments) throws CommandFailure {
        applyProcessOptions(arguments);
        applyResourceOptions(arguments);
        applyPolicyOptions(arguments);
        applyHealthcheckOptions(arguments);
        applyLogOptions(arguments);
        if (arguments.has("replicas-max-per-node")) {
            put(placement(), "MaxReplicas", longOption(arguments, "replicas-max-per-node"));
        }
        if (arguments.has("endpoint-mode")) {
            tree.make("EndpointSpec")
                    .put("Mode", arguments.text("endpoint-mode").toLowerCase(Locale.ROOT));
        }
    }

    /// Applies options such as `--entrypoint`, `--user` and `--workdir` to the container spec.
    private void applyProcessOptions(Arguments arguments) throws CommandFailure {
        ContainerSpecView container = container();
        copyStringOption(arguments, "hostname", container, "Hostname");
        copyStringOption(arguments, "workdir", container, "Dir");
        copyStringOption(arguments, "user", container, "User");
        copyStringOption(arguments, "stop-signal", container, "StopSignal");
        copyStringOption(arguments, "isolation", container, "Isolation");
        copyBooleanOption(arguments, "tty", container, "TTY");
        copyBooleanOption(arguments, "read-only", container, "ReadOnly");
        if (arguments.has("init")) {
            container.put("Init", arguments.isOn("init"));
        }
        if (arguments.has("entrypoint")) {
            put(container, "Command", splitShellWords(arguments.text("entrypoint")));
        }
        if (arguments.has("stop-grace-period")) {
            container.put("StopGracePeriod", durationOptionNanos(arguments, "stop-grace-period"));
        }
        if (arguments.has("oom-score-adj")) {
            put(container, "OomScoreAdj", longOption(arguments, "oom-score-adj"));
        }
        if (arguments.has("credential-spec")) {
            container.make("Privileges").put("CredentialSpec", parseCredentialSpec(arguments.text("credential-spec")));
        }
    }

    private static JsonObject parseCredentialSpec(String value) throws CommandFailure {
        JsonObject spec = JsonObject.empty();
        int scheme = value.indexOf("://");
        String rest = scheme < 0 ? "" : value.substring(scheme + 3);
        return switch (scheme < 0 ? "" : value.substring(0, scheme)) {
            case "config" -> spec.put("Config", rest);
            case "file" -> spec.put("File", rest);
            case "registry" -> spec.put("Registry", rest);
            default ->
                throw CommandFailure.because("invalid credential spec: value must be prefixed with \"config://\", "
                        + "\"file://\", or \"registry://\"");
        };
    }

    private void applyResourceOptions(Arguments arguments) {
        for (String limit : List.of("limit-cpu", "limit-memory", "limit-pids")) {
            applyResourceOption(arguments, limit, "Limits");
        }
        for (String reservation : List.of("reserve-cpu", "reserve-memory")) {
            applyResourceOption(arguments, reservation, "Reservations");
        }
    }

    /// Applies one CPU, memory or PID option, if present.
    ///
    /// @param kind the section to change: `Limits` or `Reservations`
    private void applyResourceOption(Arguments arguments, String flag, String kind) {
        if (!arguments.has(flag)) {
            return;
        }
        JsonObject resources = task().make("Resources");
        resources.make("Limits");
        resources.make("Reservations");
        JsonObject bound = resources.make(kind);
        switch (flag.substring(flag.indexOf('-') + 1)) {
            case "cpu" ->
                put(
                        bound,
                        "NanoCPUs",
                        new BigDecimal(arguments.text(flag)).movePointRight(9).longValue());
            case "memory" ->
                put(bound, "MemoryBytes", Sizes.parse(arguments.text(flag)).orElseThrow());
            default -> put(bound, "Pids", longOption(arguments, flag));
        }
    }

    /// Applies the `--restart-*`, `--update-*` and `--rollback-*` options to the spec.
    private void applyPolicyOptions(Arguments arguments) {
        if (hasAnyOption(arguments, "restart-condition", "restart-delay", "restart-max-attempts", "restart-window")) {
            if (!task().hasRestartPolicy()) {
                task().put(
                                "RestartPolicy",
                                JsonObject.empty()
                                        .put("Condition", "any")
                                        .put("Delay", 5_000_000_000L)
                                        .put("MaxAttempts", 0L));
            }
            JsonObject policy = task().make("RestartPolicy");
            copyStringOption(arguments, "restart-condition", policy, "Condition");
            copyDurationOption(arguments, "restart-delay", policy, "Delay");
            if (arguments.has("restart-max-attempts")) {
                policy.put("MaxAttempts", longOption(arguments, "restart-max-attempts"));
            }
            copyDurationOption(arguments, "restart-window", policy, "Window");
        }
        applyRolloutOptions(arguments, "update", "UpdateConfig");
        applyRolloutOptions(arguments, "rollback", "RollbackConfig");
    }

    /// Applies the `--update-*` or `--rollback-*` options to the named config, starting from Docker's defaults if
    /// the config is absent.
    private void applyRolloutOptions(Arguments arguments, String prefix, String name) {
        boolean hasOption = false;
        for (String part : List.of("parallelism", "delay", "monitor", "failure-action", "max-failure-ratio", "order")) {
            hasOption |= arguments.has(prefix + "-" + part);
        }
        if (!hasOption) {
            return;
        }
        if (!tree.has(name)) {
            tree.put(
                    name,
                    JsonObject.empty()
                            .put("Parallelism", 1L)
                            .put("FailureAction", "pause")
                            .put("Monitor", 5_000_000_000L)
                            .put("MaxFailureRatio", 0L)
                            .put("Order", "stop-first"));
        }
        JsonObject config = tree.make(name);
        if (arguments.has(prefix + "-parallelism")) {
            config.put("Parallelism", longOption(arguments, prefix + "-parallelism"));
        }
        copyDurationOption(arguments, prefix + "-delay", config, "Delay");
        copyStringOption(arguments, prefix + "-failure-action", config, "FailureAction");
        copyDurationOption(arguments, prefix + "-monitor", config, "Monitor");
        if (arguments.has(prefix + "-max-failure-ratio")) {
            config.put("MaxFailureRatio", Double.valueOf(arguments.text(prefix + "-max-failure-ratio")));
        }
        copyStringOption(arguments, prefix + "-order", config, "Order");
    }

    private void applyHealthcheckOptions(Arguments arguments) throws CommandFailure {
        boolean settings = hasAnyOption(
                arguments,
                "health-cmd",
                "health-interval",
                "health-timeout",
                "health-retries",
                "health-start-period",
                "health-start-interval");
        if (arguments.isOn("no-healthcheck")) {
            if (settings) {
                throw CommandFailure.because("--no-healthcheck conflicts with --health-* options");
            }
            container().put("Healthcheck", JsonObject.empty().put("Test", List.of("NONE")));
            return;
        }
        if (!settings) {
            return;
        }
        JsonObject check = container().make("Healthcheck");
        if (check.texts("Test").contains("NONE")) {
            check.map().remove("Test");
        }
        if (arguments.has("health-cmd")) {
            String command = arguments.text("health-cmd");
            put(check, "Test", command.isEmpty() ? List.of() : List.of("CMD-SHELL", command));
        }
        copyDurationOption(arguments, "health-interval", check, "Interval");
        copyDurationOption(arguments, "health-timeout", check, "Timeout");
        copyDurationOption(arguments, "health-start-period", check, "StartPeriod");
        copyDurationOption(arguments, "health-start-interval", check, "StartInterval");
        if (arguments.has("health-retries")) {
            put(check, "Retries", longOption(arguments, "health-retries"));
        }
    }

    private void applyLogOptions(Arguments arguments) {
        if (arguments.has("log-driver") && !arguments.text("log-driver").isEmpty()) {
            JsonObject driver = JsonObject.empty().put("Name", arguments.text("log-driver"));
            put(driver, "Options", KeyValues.map(arguments.all("log-opt")));
            task().put("LogDriver", driver);
        }
    }

    private static boolean hasAnyOption(Arguments arguments, String... flags) {
        for (String flag : flags) {
            if (arguments.has(flag)) {
                return true;
            }
        }
        return false;
    }

    /// Returns the value of an integer option, which must be present.
    private static long longOption(Arguments arguments, String flag) {
        return Long.parseLong(arguments.text(flag));
    }

    private static long durationOptionNanos(Arguments arguments, String flag) {
        return Durations.parse(arguments.text(flag)).orElseThrow().toNanos();
    }

    /// Copies an option, if present, to the field `name` of a JSON object. An empty value removes the field.
    private static void copyStringOption(Arguments arguments, String flag, JsonObject holder, String name) {
        if (arguments.has(flag)) {
            put(holder, name, arguments.text(flag));
        }
    }

    /// Copies an option, if present, to the field `name` of a JSON object. False removes the field.
    private static void copyBooleanOption(Arguments arguments, String flag, ContainerSpecView holder, String name) {
        if (arguments.has(flag)) {
            put(holder, name, arguments.isOn(flag));
        }
    }

    /// Copies an option, if present, in nanoseconds to the field `name` of a JSON object. Zero removes the field.
    private static void copyDurationOption(Arguments arguments, String flag, JsonObject holder, String name) {
        if (arguments.has(flag)) {
            put(holder, name, durationOptionNanos(arguments, flag));
        }
    }

    /// Sets a JSON field, or removes the field if the value is empty, zero or false, because the API omits such
    /// fields.
    static void put(JsonObject holder, String name, Object value) {
        boolean empty = switch (value) {
            case String text -> text.isEmpty();
            case List<?> list -> list.isEmpty();
            case Map<?, ?> map -> map.isEmpty();
            case Long number -> number == 0;
            case Boolean truth -> !truth;
            default -> false;
        };
        if (empty) {
            holder.map().remove(name);
        } else {
            holder.put(name, value);
        }
    }

    /// Sets a JSON field to a list of objects, or removes the field if the list is empty.
    static void putAll(JsonObject holder, String name, List<? extends JsonObject> trees) {
        put(holder, name, PortOption.json(trees));
    }

    static List<String> splitShellWords(String command) throws CommandFailure {
        return ShellWords.split(command)
                .orElseThrow(() -> CommandFailure.because("EOF found when expecting closing quote"));
    }
}
