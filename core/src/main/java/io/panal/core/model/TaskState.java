package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// The lifecycle states of a task, in order. A task's state only advances (swarmkit, task model).
public enum TaskState {
    NEW,
    PENDING,
    ASSIGNED,
    ACCEPTED,
    PREPARING,
    READY,
    STARTING,
    RUNNING,
    COMPLETE,
    SHUTDOWN,
    FAILED,
    REJECTED,
    REMOVE,
    ORPHANED;

    /// Returns the state's lower-case name, as in the Engine API.
    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Parses the name of a task state, ignoring case.
    ///
    /// @throws IllegalArgumentException if the name is unknown
    @JsonCreator
    public static TaskState of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    /// Returns whether a task in this state has ended and will never run again.
    public boolean isTerminal() {
        return compareTo(COMPLETE) >= 0;
    }
}
