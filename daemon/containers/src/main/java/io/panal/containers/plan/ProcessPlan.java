package io.panal.containers.plan;

import java.util.List;
import java.util.Optional;

/// The settings of a container's main process. Empty values are inherited from the image.
///
/// @param entrypoint the replacement of the image's entrypoint, which also discards the image's command, as in
///     Docker
/// @param command the replacement of the image's command
/// @param environment the `NAME=value` pairs that override the image's variables; `NAME` alone removes a variable
/// @param user the `user[:group]`, as names or numbers
/// @param terminal whether to allocate a pseudo terminal, which merges stdout and stderr
/// @param stdin whether stdin stays open for attached clients; otherwise the input is empty
/// @param terminalSize the initial size of the terminal
public record ProcessPlan(
        Optional<List<String>> entrypoint,
        Optional<List<String>> command,
        List<String> environment,
        Optional<String> directory,
        Optional<String> user,
        Optional<String> stopSignal,
        boolean terminal,
        boolean stdin,
        Optional<TerminalSize> terminalSize) {
    public ProcessPlan {
        entrypoint = entrypoint.map(List::copyOf);
        command = command.map(List::copyOf);
        environment = List.copyOf(environment);
    }

    /// Returns a process that inherits all settings from the image.
    public static ProcessPlan ofImage() {
        return new ProcessPlan(
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                Optional.empty());
    }

    /// Returns a process with the given command, and the image's settings otherwise.
    public static ProcessPlan ofCommand(String... command) {
        return ofImage().withCommand(List.of(command));
    }

    ProcessPlan withCommand(List<String> other) {
        return new ProcessPlan(
                entrypoint,
                Optional.of(other),
                environment,
                directory,
                user,
                stopSignal,
                terminal,
                stdin,
                terminalSize);
    }
}
