package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.text.Durations;
import io.panal.core.text.ShellWords;
import io.panal.core.text.Sizes;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Options with one value, which `create` and `update` handle in the same way.
///
/// @param tree the spec in the API's format
record SpecEditor(JsonObject tree) {
    JsonObject task() {
        return tree.make("TaskTemplate");
    }

    JsonObject container() {
        return tree.make("TaskTemplate.ContainerSpec");
    }

    JsonObject placement() {
        return tree.make("TaskTemplate.Placement");
    }

    /// Applies all options that were given.
    void applyOptions(Arguments given) throws CommandFailure {
        applyProcessOptions(given);
        applyResourceOptions(given);
        applyPolicyOptions(given);
        applyHealthcheckOptions(given);
        applyLogOptions(given);
        if (given.has("replicas-max-per-node")) {
            put(placement(), "MaxReplicas", longOption(given, "replicas-max-per-node"));
        }
        if (given.has("endpoint-mode")) {
            tree.make("EndpointSpec").put("Mode", given.text("endpoint-mode").toLowerCase(Locale.ROOT));
        }
    }

    private void applyProcessOptions(Arguments given) throws CommandFailure {
        JsonObject container = container();
        copyStringOption(given, "hostname", container, "Hostname");
        copyStringOption(given, "workdir", container, "Dir");
        copyStringOption(given, "user", container, "User");
        copyStringOption(given, "stop-signal", container, "StopSignal");
        copyStringOption(given, "isolation", container, "Isolation");
        copyBooleanOption(given, "tty", container, "TTY");
        copyBooleanOption(given, "read-only", container, "ReadOnly");
        if (given.has("init")) {
            container.put("Init", given.isOn("init"));
        }
        if (given.has("entrypoint")) {
            put(container, "Command", splitShellWords(given.text("entrypoint")));
        }
        if (given.has("stop-grace-period")) {
            container.put("StopGracePeriod", durationOptionNanos(given, "stop-grace-period"));
        }
        if (given.has("oom-score-adj")) {
            put(container, "OomScoreAdj", longOption(given, "oom-score-adj"));
        }
        if (given.has("credential-spec")) {
            container.make("Privileges").put("CredentialSpec", parseCredentialSpec(given.text("credential-spec")));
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

    private void applyResourceOptions(Arguments given) {
        for (String limit : List.of("limit-cpu", "limit-memory", "limit-pids")) {
            applyResourceOption(given, limit, "Limits");
        }
        for (String reservation : List.of("reserve-cpu", "reserve-memory")) {
            applyResourceOption(given, reservation, "Reservations");
        }
    }

    private void applyResourceOption(Arguments given, String flag, String kind) {
        if (!given.has(flag)) {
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
                        new BigDecimal(given.text(flag)).movePointRight(9).longValue());
            case "memory" ->
                put(bound, "MemoryBytes", Sizes.parse(given.text(flag)).orElseThrow());
            default -> put(bound, "Pids", longOption(given, flag));
        }
    }

    private void applyPolicyOptions(Arguments given) {
        if (hasAnyOption(given, "restart-condition", "restart-delay", "restart-max-attempts", "restart-window")) {
            if (!task().has("RestartPolicy")) {
                task().put(
                                "RestartPolicy",
                                JsonObject.empty()
                                        .put("Condition", "any")
                                        .put("Delay", 5_000_000_000L)
                                        .put("MaxAttempts", 0L));
            }
            JsonObject policy = task().make("RestartPolicy");
            copyStringOption(given, "restart-condition", policy, "Condition");
            copyDurationOption(given, "restart-delay", policy, "Delay");
            if (given.has("restart-max-attempts")) {
                policy.put("MaxAttempts", longOption(given, "restart-max-attempts"));
            }
            copyDurationOption(given, "restart-window", policy, "Window");
        }
        applyRolloutOptions(given, "update", "UpdateConfig");
        applyRolloutOptions(given, "rollback", "RollbackConfig");
    }

    private void applyRolloutOptions(Arguments given, String prefix, String name) {
        boolean asked = false;
        for (String part : List.of("parallelism", "delay", "monitor", "failure-action", "max-failure-ratio", "order")) {
            asked |= given.has(prefix + "-" + part);
        }
        if (!asked) {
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
        JsonObject change = tree.make(name);
        if (given.has(prefix + "-parallelism")) {
            change.put("Parallelism", longOption(given, prefix + "-parallelism"));
        }
        copyDurationOption(given, prefix + "-delay", change, "Delay");
        copyStringOption(given, prefix + "-failure-action", change, "FailureAction");
        copyDurationOption(given, prefix + "-monitor", change, "Monitor");
        if (given.has(prefix + "-max-failure-ratio")) {
            change.put("MaxFailureRatio", Double.valueOf(given.text(prefix + "-max-failure-ratio")));
        }
        copyStringOption(given, prefix + "-order", change, "Order");
    }

    private void applyHealthcheckOptions(Arguments given) throws CommandFailure {
        boolean settings = hasAnyOption(
                given,
                "health-cmd",
                "health-interval",
                "health-timeout",
                "health-retries",
                "health-start-period",
                "health-start-interval");
        if (given.isOn("no-healthcheck")) {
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
        if (given.has("health-cmd")) {
            String command = given.text("health-cmd");
            put(check, "Test", command.isEmpty() ? List.of() : List.of("CMD-SHELL", command));
        }
        copyDurationOption(given, "health-interval", check, "Interval");
        copyDurationOption(given, "health-timeout", check, "Timeout");
        copyDurationOption(given, "health-start-period", check, "StartPeriod");
        copyDurationOption(given, "health-start-interval", check, "StartInterval");
        if (given.has("health-retries")) {
            put(check, "Retries", longOption(given, "health-retries"));
        }
    }

    private void applyLogOptions(Arguments given) {
        if (given.has("log-driver") && !given.text("log-driver").isEmpty()) {
            JsonObject driver = JsonObject.empty().put("Name", given.text("log-driver"));
            put(driver, "Options", KeyValues.map(given.all("log-opt")));
            task().put("LogDriver", driver);
        }
    }

    private static boolean hasAnyOption(Arguments given, String... flags) {
        for (String flag : flags) {
            if (given.has(flag)) {
                return true;
            }
        }
        return false;
    }

    private static long longOption(Arguments given, String flag) {
        return Long.parseLong(given.text(flag));
    }

    private static long durationOptionNanos(Arguments given, String flag) {
        return Durations.parse(given.text(flag)).orElseThrow().toNanos();
    }

    private static void copyStringOption(Arguments given, String flag, JsonObject holder, String name) {
        if (given.has(flag)) {
            put(holder, name, given.text(flag));
        }
    }

    private static void copyBooleanOption(Arguments given, String flag, JsonObject holder, String name) {
        if (given.has(flag)) {
            put(holder, name, given.isOn(flag));
        }
    }

    private static void copyDurationOption(Arguments given, String flag, JsonObject holder, String name) {
        if (given.has(flag)) {
            put(holder, name, durationOptionNanos(given, flag));
        }
    }

    /// Sets a value, or removes the member if the value is empty, because the API omits empty members.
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

    /// Sets a list of objects, or removes the member if the list is empty.
    static void putAll(JsonObject holder, String name, List<JsonObject> trees) {
        put(holder, name, PortOption.json(trees));
    }

    static List<String> splitShellWords(String command) throws CommandFailure {
        return ShellWords.split(command)
                .orElseThrow(() -> CommandFailure.because("EOF found when expecting closing quote"));
    }
}
