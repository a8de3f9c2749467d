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
        /// The step that waits until other playground sessions have started their machines.
        QUEUE("waiting for other sessions: number %2$s in the queue"),
        /// The step that creates a playground machine.
        CREATE("creating %1$s"),
        /// The step that waits for a slowly starting daemon to respond.
        ANSWER("waiting for the daemon of %1$s, which is slow to start"),
        /// The step that initializes the swarm on the first manager.
        INIT("%1$s creates the swarm"),
        /// The step that joins a machine to the swarm.
        JOIN("%1$s joins as a %2$s"),
        /// The step that waits until all nodes of the swarm are ready.
        SWARM("waiting for the swarm"),
        /// The step that pulls an image on a machine.
        PULL("%1$s pulls %2$s"),
        /// The step that deploys a stack from the session's template.
        DEPLOY("deploying stack %2$s"),
        /// The step that runs a template's setup command in a machine.
        RUN("%1$s: %2$s"),
        /// The step that waits until a template's readiness command succeeds.
        CHECK("waiting for: %2$s"),
        /// The step that runs a lesson's solution script, to skip ahead.
        SOLVE("solving step %2$s"),
        /// The step that starts a stopped machine.
        START("starting %1$s"),
        /// The step that shuts a machine down.
        STOP("stopping %1$s"),
        /// The step that deletes the session's machines.
        REMOVE("removing the machines");

        /// The format string of the English progress message, with the machine and the detail as arguments.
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
