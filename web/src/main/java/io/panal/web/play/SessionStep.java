package io.panal.web.play;

import java.util.Locale;

/// What a session is doing. The page has words for each kind in each language.
///
/// @param kind a [Kind] in lower case
/// @param machine empty if the step concerns no single machine
/// @param detail a command, an image, a stack or a number; empty if the kind has none
public record SessionStep(String kind, String machine, String detail) {
    /// The kinds of step, with their English text.
    public enum Kind {
        QUEUE("waiting for other sessions: number %2$s in the queue"),
        CREATE("creating %1$s"),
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

        public SessionStep of(String machine, String detail) {
            return new SessionStep(name().toLowerCase(Locale.ROOT), machine, detail);
        }
    }

    /// The step in English.
    String text() {
        return Kind.valueOf(kind.toUpperCase(Locale.ROOT)).english.formatted(machine, detail);
    }
}
