package io.panal.api.condition;

import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.model.Problem;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// How a stack, service, route or volume is, as the leader sends it beside its problems.
///
/// @param object the object; a stack's ID is its name, and a route's is that of its service
/// @param stack the name of the object's stack; empty if it has none
/// @param release for a stack, what its newest release adds to the level; otherwise empty
/// @param problems the IDs of the problems that decide the level, which include those of the object's parts
public record ObjectCondition(
        Problem.Subject object, String stack, Level level, Optional<ReleaseState> release, List<String> problems) {
    /// The condition in one word, the worst first.
    public enum Level {
        /// The object has a critical problem.
        CRITICAL,
        /// The object has a problem, but no critical one.
        WARNING,
        /// The object is not as desired yet, and that has not become a problem.
        CHANGING,
        /// The object is as desired.
        WELL,
        /// The object does no work, and is not meant to.
        IDLE;

        /// Returns the worse of the two levels.
        public Level worst(Level other) {
            return compareTo(other) <= 0 ? this : other;
        }

        public boolean hasProblem() {
            return this == CRITICAL || this == WARNING;
        }

        /// Returns the level as the API writes it.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The state of a stack's newest release, as long as it matters.
    public enum ReleaseState {
        FAILED,
        /// A stack rollback has not got its verdict yet.
        RETURNING,
        /// A stack rollback has succeeded, and the services still have its specs.
        RETURNED,
        RETURN_FAILED;

        /// Returns the state as the API writes it.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public ObjectCondition {
        problems = List.copyOf(problems);
    }
}
