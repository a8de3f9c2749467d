package io.panal.builder.dockerfile;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Tracks the build arguments of a stage. Not thread-safe.
///
/// If `ARG` and `ENV` set the same name, the later instruction wins with BuildKit, and `ENV` wins with the classic
/// builder, as in Docker 28.5.
final class BuildVariables {
    /// The proxy variables that commands receive even without an `ARG`. The values are not part of the cache key.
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

    /// The `--build-arg` values, by name.
    private final Map<String, String> userArguments;
    /// The values of the predefined arguments and of each `ARG` before the first `FROM`, by name.
    private final Map<String, String> globals;
    /// Selects the classic builder's or BuildKit's precedence between `ARG` and `ENV`.
    private final BuildHistory builder;
    /// The values of the `ARG` variables that this stage has declared so far, by name.
    private final Map<String, String> arguments = new TreeMap<>();

    /// Creates the variables of a stage that has declared no `ARG` yet.
    ///
    /// @param userArguments the `--build-arg` values
    /// @param globals the arguments declared before the first stage
    BuildVariables(Map<String, String> userArguments, Map<String, String> globals, BuildHistory builder) {
        this.builder = builder;
        this.userArguments = userArguments;
        this.globals = globals;
    }

    /// A variable declared by `ARG`, with an optional default value.
    record Argument(String name, Optional<String> value) {}

    /// Parses the names and default values of an `ARG` instruction, expanding `variables`.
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

    /// Applies an `ARG` instruction. Each value comes from `--build-arg`, else from the default, else from the
    /// global argument.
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

    /// Removes the build arguments that an `ENV` of the same name overrides.
    void hide(Set<String> names) {
        arguments.keySet().removeAll(names);
    }

    /// Returns the variables available for expansion in an instruction: the environment, overridden by the build
    /// arguments.
    Map<String, String> variables(Map<String, String> environment) {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.putAll(arguments);
        return variables;
    }

    /// Returns the declared build arguments as `NAME=value`, which a command receives in addition to the
    /// environment.
    List<String> declaredPairs() {
        return pairs(arguments);
    }

    /// Returns the proxy variables from `--build-arg` that the stage has not declared, as `NAME=value`.
    List<String> proxies(Map<String, String> environment) {
        Map<String, String> proxies = new TreeMap<>(userArguments);
        proxies.keySet().retainAll(PROXIES);
        if (builder == BuildHistory.BUILDKIT) {
            // buildx sends only the names in upper case, and apt and curl read those in lower case.
            Map.copyOf(proxies).forEach((name, value) -> {
                proxies.putIfAbsent(name.toLowerCase(Locale.ROOT), value);
                proxies.putIfAbsent(name.toUpperCase(Locale.ROOT), value);
            });
        }
        proxies.keySet().removeAll(arguments.keySet());
        if (builder == BuildHistory.CLASSIC) {
            proxies.keySet().removeAll(environment.keySet());
        }
        return pairs(proxies);
    }

    /// Formats variables as `NAME=value` strings.
    private static List<String> pairs(Map<String, String> values) {
        return values.entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .toList();
    }
}
