package io.panal.api.condition;

import io.panal.api.model.TaskState;
import java.time.Instant;
import java.util.Comparator;

/// What the condition of a service depends on in one task.
///
/// @param since the time at which the task entered its state
/// @param isCurrent whether the task has the service's present spec
public record TaskFacts(
        String id,
        TaskState state,
        TaskState desiredState,
        Instant createdAt,
        Instant since,
        boolean hasError,
        NodeState node,
        boolean isCurrent) {
    /// Orders tasks by descending creation time, and then by descending ID.
    public static final Comparator<TaskFacts> NEWEST_FIRST = Comparator.comparing(TaskFacts::createdAt)
            .thenComparing(TaskFacts::id)
            .reversed();

    /// The state of a task's node.
    public enum NodeState {
        /// The node responds, or the task has none yet.
        UP,
        /// The node is down, although a global service should run on it.
        DOWN,
        /// The node is down and drained, or was removed.
        GONE
    }

    /// Returns whether the leader has neither replaced nor abandoned the task.
    public boolean isDesired() {
        return desiredState.compareTo(TaskState.COMPLETE) <= 0;
    }

    /// Returns whether the task should run, and runs on a node that responds.
    boolean isRunning() {
        return isDesired() && state == TaskState.RUNNING && node == NodeState.UP;
    }

    boolean isComplete() {
        return state == TaskState.COMPLETE;
    }

    boolean hasFailed() {
        return state == TaskState.FAILED || state == TaskState.REJECTED;
    }

    /// Returns whether the task completed, failed or was rejected, as opposed to being stopped.
    public boolean hasEndedByItself() {
        return hasFailed() || isComplete();
    }

    /// Returns whether no node suits the task, or the task waits for another service.
    boolean isBlocked() {
        return isDesired() && state == TaskState.PENDING && hasError;
    }
}
