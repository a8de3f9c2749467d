package io.panal.containers.lifecycle;

import io.panal.containers.plan.TerminalSize;
import java.util.List;
import java.util.Optional;

/// An additional process for a running container.
///
/// @param arguments the program comes first
/// @param environment `NAME=value`; added to the container's variables
/// @param user `user[:group]`; if empty, the container's
/// @param directory if empty, the container's
/// @param privileged whether it has all capabilities of the host's root
/// @param terminalSize the size that its terminal has from the start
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

    /// The same process in a terminal of this size.
    public ExecPlan withTerminalSize(TerminalSize size) {
        return new ExecPlan(arguments, environment, user, directory, terminal, stdin, privileged, Optional.of(size));
    }

    /// A process with the container's settings, both outputs and no input.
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
