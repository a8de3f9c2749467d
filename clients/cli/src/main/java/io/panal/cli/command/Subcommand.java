package io.panal.cli.command;

import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A node of the command tree: a runnable command or a group of commands.
public sealed interface Subcommand {
    /// Returns the word that selects this command, such as `ls`.
    String name();

    /// Returns a one-line description for the list of commands.
    String summary();

    /// A runnable command: the usage definition and the action that implements the command.
    record Leaf(CommandUsage usage, Action action) implements Subcommand {
        @Override
        public String name() {
            return usage.name();
        }

        @Override
        public String summary() {
            return usage.summary().lines().findFirst().orElse("");
        }
    }

    /// A group of lazily created subcommands, such as `panal service`.
    ///
    /// @param path the full command, beginning with the program's name
    /// @param shared the options that may precede the subcommand, in the format of [CommandUsage#options]; each is
    ///     passed on if the subcommand defines the same option
    /// @param plain the command that runs if no subcommand is named; empty to print the help instead
    record Group(String path, String summary, List<String> names, Lookup lookup, String shared, Optional<Leaf> plain)
            implements Subcommand {
        /// Creates a command group that needs a subcommand.
        public Group(String path, String summary, List<String> names, Lookup lookup, String shared) {
            this(path, summary, names, lookup, shared, Optional.empty());
        }

        /// Creates a command group without shared options.
        public Group(String path, String summary, List<String> names, Lookup lookup) {
            this(path, summary, names, lookup, "");
        }

        @Override
        public String name() {
            return path.substring(path.lastIndexOf(' ') + 1);
        }
    }

    /// Finds commands by name or alias.
    @FunctionalInterface
    interface Lookup {
        /// Returns the command with this name or alias; empty if unknown.
        Optional<Subcommand> find(String name);
    }

    /// The implementation of a runnable command.
    @FunctionalInterface
    interface Action {
        /// Executes the command with the parsed arguments.
        ///
        /// @return the program's exit code
        /// @throws CommandFailure if the action fails
        /// @throws IOException if the daemon rejects a request or is unreachable; the message is for the user
        int run(Arguments arguments, Session session) throws CommandFailure, IOException;
    }
}
