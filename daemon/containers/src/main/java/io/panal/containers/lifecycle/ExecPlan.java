package io.panal.containers.lifecycle;

import io.panal.containers.plan.TerminalSize;
import java.util.List;
import java.util.Optional;

/// The settings of an exec process in a running container.
///
/// @param arguments the program and its arguments
/// @param environment the `NAME=value` pairs added to the container's environment
/// @param user the `user[:group]`; empty for the container's user
/// @param directory the working directory; empty for the container's directory
/// @param privileged whether the process has all capabilities of the host's root
/// @param terminalSize the initial size of the terminal
public record ExecPlan(
        List<String> arguments,
        List<String> environment,
        Optional<String> user,
        Optional<String> directory,
        boolean terminal,
        boolean stdin,
        boolean privileged,
        Optional<TerminalSize> terminalSize) {
    public ExecPlan {
        arguments = List.copyOf(arguments);
        environment = List.copyOf(environment);
    }

    /// Returns a copy with the given initial terminal size.
    public ExecPlan withTerminalSize(TerminalSize size) {
        return new ExecPlan(arguments, environment, user, directory, terminal, stdin, privileged, Optional.of(size));
    }

    /// Creates the plan for a command with the container's settings, with stdout and stderr but no stdin or
    /// terminal.
    public static ExecPlan of(String... arguments) {
        return new ExecPlan(
                List.of(arguments),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                false,
                Optional.empty());
    }
}
