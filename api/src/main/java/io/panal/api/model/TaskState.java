package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// The lifecycle states of a task, in order. A task's state only advances (swarmkit, task model).
public enum TaskState {
    /// The task is created, and has no network addresses yet.
    NEW,
    /// The task has network addresses, and waits for the scheduler.
    PENDING,
    /// The scheduler has chosen the task's node.
    ASSIGNED,
    /// The node has received the task.
    ACCEPTED,
    /// The node is pulling the image and preparing the container.
    PREPARING,
    /// The task is prepared, and waits for the leader's request to start.
    READY,
    /// The container is starting, or has not yet passed the health check.
    STARTING,
    /// The container runs, and has passed any health check.
    RUNNING,
    /// The container has exited successfully.
    COMPLETE,
    /// The task was stopped by the swarm or with the host.
    SHUTDOWN,
    /// The task has ended with an error, such as a non-zero exit code.
    FAILED,
    /// The node could not prepare the task, for example for lack of the image.
    REJECTED,
    /// The task is to be stopped and deleted, after a scale-down or the removal of the service.
    REMOVE,
    /// The leader has given the task up, because the node was removed or has been down too long.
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
