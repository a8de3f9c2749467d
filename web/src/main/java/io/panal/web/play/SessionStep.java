package io.panal.web.play;

import java.util.Locale;

/// The current step of a session's background operation, for display as progress. The page has a translation of
/// each kind.
///
/// @param kind a [Kind] in lower case
/// @param machine the machine's name; empty if the step concerns no single machine
/// @param detail a command, an image, a stack or a number; empty if the kind has none
public record SessionStep(String kind, String machine, String detail) {
    /// The kinds of progress steps, each with an English message that takes the machine and the detail as format
    /// arguments.
    public enum Kind {
        QUEUE("waiting for other sessions: number %2$s in the queue"),
        CREATE("creating %1$s"),
        /// The step that waits for a slowly starting daemon to respond.
        ANSWER("waiting for the daemon of %1$s, which is slow to start"),
        INIT("%1$s creates the swarm"),
        JOIN("%1$s joins as a %2$s"),
        SWARM("waiting for the swarm"),
        PULL("%1$s pulls %2$s"),
        DEPLOY("deploying stack %2$s"),
        RUN("%1$s: %2$s"),
        CHECK("waiting for: %2$s"),
        SOLVE("solving step %2$s"),
        START("starting %1$s"),
        STOP("stopping %1$s"),
        REMOVE("removing the machines");

        private final String english;

        Kind(String english) {
            this.english = english;
        }

        /// Creates a progress step of this kind. An argument that does not apply is an empty string.
        public SessionStep of(String machine, String detail) {
            return new SessionStep(name().toLowerCase(Locale.ROOT), machine, detail);
        }
    }

    /// Returns the step's progress message in English.
    String text() {
        return Kind.valueOf(kind.toUpperCase(Locale.ROOT)).english.formatted(machine, detail);
    }
}
