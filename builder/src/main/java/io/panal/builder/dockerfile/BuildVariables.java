package io.panal.builder.dockerfile;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The build arguments of a stage. Only one thread may use them.
///
/// If `ARG` and `ENV` have the same name, the later one applies with BuildKit, and `ENV` with the classic builder,
/// as in Docker 28.5.
final class BuildVariables {
    /// Commands get these arguments even without `ARG`. They do not affect whether a cached result is used.
    static final Set<String> PROXIES = Set.of(
            "HTTP_PROXY",
            "http_proxy",
            "HTTPS_PROXY",
            "https_proxy",
            "FTP_PROXY",
            "ftp_proxy",
            "NO_PROXY",
            "no_proxy",
            "ALL_PROXY",
            "all_proxy");

    private final Map<String, String> userArguments;
    private final Map<String, String> globals;
    private final BuildHistory builder;
    private final Map<String, String> arguments = new TreeMap<>();

    /// @param userArguments `--build-arg`
    /// @param globals arguments from before the first stage
    BuildVariables(Map<String, String> userArguments, Map<String, String> globals, BuildHistory builder) {
        this.builder = builder;
        this.userArguments = userArguments;
        this.globals = globals;
    }

    /// A name in an `ARG`, with its default value if there is one.
    record Argument(String name, Optional<String> value) {}

    static List<Argument> parseArguments(Instruction instruction, Map<String, String> variables) throws BuildException {
        List<Argument> arguments = new ArrayList<>();
        for (String pair : instruction.split(variables)) {
            String[] parts = pair.split("=", 2);
            if (parts[0].isEmpty()) {
                throw instruction.parseError("ARG names can not be blank");
            }
            arguments.add(new Argument(parts[0], parts.length == 2 ? Optional.of(parts[1]) : Optional.empty()));
        }
        return arguments;
    }

    void declare(Instruction instruction, Map<String, String> environment) throws BuildException {
        for (Argument argument : parseArguments(instruction, variables(environment))) {
            Optional.ofNullable(userArguments.get(argument.name()))
                    .or(argument::value)
                    .or(() -> Optional.ofNullable(globals.get(argument.name())))
                    .ifPresent(value -> arguments.put(argument.name(), value));
        }
        if (builder == BuildHistory.CLASSIC) {
            hide(environment.keySet());
        }
    }

    /// Removes arguments, because an `ENV` replaces them.
    void hide(Set<String> names) {
        arguments.keySet().removeAll(names);
    }

    /// All variables that an instruction may use.
    Map<String, String> variables(Map<String, String> environment) {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.putAll(arguments);
        return variables;
    }

    /// The arguments that a command gets in addition to the environment, `NAME=value`.
    List<String> declaredPairs() {
        return pairs(arguments);
    }

    List<String> proxies(Map<String, String> environment) {
        Map<String, String> proxies = new TreeMap<>(userArguments);
        proxies.keySet().retainAll(PROXIES);
        proxies.keySet().removeAll(arguments.keySet());
        if (builder == BuildHistory.CLASSIC) {
            proxies.keySet().removeAll(environment.keySet());
        }
        return pairs(proxies);
    }

    private static List<String> pairs(Map<String, String> values) {
        return values.entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .toList();
    }
}
