package io.panal.cli.command;

import io.panal.client.engine.DockerContexts;
import io.panal.client.session.CommandFailure;
import java.util.List;
import java.util.Set;

/// Recognizes the commands that the docker client has and `panal` lacks, so that the error can suggest the docker
/// command.
///
/// Source: `docker --help` of version 28.5.
final class DockerOnlyCommands {
    /// The top-level docker commands for which `panal` suggests using the docker client.
    private static final Set<String> COMMAND_NAMES = Set.of("""
            attach build builder buildx commit compose container create diff export history
            image images import inspect kill load login logout logs manifest pause plugin port ps pull push rename
            restart rm rmi save search start stats stop system tag top trust unpause update wait""".split("\\s"));

    private DockerOnlyCommands() {}

    /// Returns whether only the docker client has a top-level command of this name.
    static boolean contains(String name) {
        return COMMAND_NAMES.contains(name);
    }

    /// Returns the error for an unknown command. For a docker-only command, the message includes the `docker`
    /// invocation for the same daemon.
    ///
    /// @param suggestions the full commands of `panal` that the user may have meant
    static CommandFailure unknownCommandError(
            String program, List<String> words, List<String> suggestions, Session session) {
        String first = words.getFirst();
        if (!COMMAND_NAMES.contains(first)) {
            return CommandFailure.because(
                    "%1$s: unknown command: %1$s %2$s%3$s\n\nRun '%1$s --help' for more information"
                            .formatted(program, first, Hints.format(suggestions)));
        }
        String host =
                session.variable("DOCKER_HOST").isEmpty() ? "DOCKER_HOST=%s ".formatted(session.defaultHost()) : "";
        try {
            host = session.context().equals(DockerContexts.DEFAULT)
                    ? host
                    : "DOCKER_CONTEXT=%s ".formatted(session.context());
        } catch (CommandFailure unread) {
            return unread;
        }
        return CommandFailure.because(
                "%s has no command %s. Use the docker client with the same daemon:\n\n  %sdocker %s"
                                .formatted(program, first, host, String.join(" ", words))
                        + Hints.format(suggestions));
    }
}
