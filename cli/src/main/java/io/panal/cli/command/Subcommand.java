package io.panal.cli.command;

import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// A word of the command line and its action.
public sealed interface Subcommand {
    /// The word itself.
    String name();

    /// A one-line description for the list of commands.
    String summary();

    /// A command with an action.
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

    /// A group of commands. They are created when they are needed.
    ///
    /// @param path the words up to here, beginning with the program's name
    /// @param shared options that may precede the command, in the format of [CommandUsage#options]; those that the
    ///   command has too are passed to it
    record Group(String path, String summary, List<String> names, Lookup lookup, String shared) implements Subcommand {
        /// A group without options.
        public Group(String path, String summary, List<String> names, Lookup lookup) {
            this(path, summary, names, lookup, "");
        }

        @Override
        public String name() {
            return path.substring(path.lastIndexOf(' ') + 1);
        }
    }

    /// Finds a command by its name or alias.
    @FunctionalInterface
    interface Lookup {
        Optional<Subcommand> find(String name);
    }

    /// A command's action.
    @FunctionalInterface
    interface Action {
        /// @return the program's exit code
        /// @throws CommandFailure if the action fails
        /// @throws IOException if the daemon refuses or cannot be reached; the message is for the user
        int run(Arguments arguments, Session session) throws CommandFailure, IOException;
    }
}
