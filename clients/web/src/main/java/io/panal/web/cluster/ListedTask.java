package io.panal.web.cluster;

import io.panal.client.view.TaskView;
import java.time.Instant;
import java.util.Comparator;
import java.util.OptionalLong;
import java.util.Set;

/// A task from the Engine API's task list, with parsed timestamps.
///
/// @param since the time at which the task entered the current state
record ListedTask(TaskView json, Instant createdAt, Instant since) {
    /// Orders tasks by descending creation time, and then by descending ID.
    static final Comparator<ListedTask> NEWEST_FIRST = Comparator.comparing(ListedTask::createdAt)
            .thenComparing(ListedTask::id)
            .reversed();

    /// The Engine API states of a task that has ended.
    private static final Set<String> TERMINAL_STATES =
            Set.of("complete", "shutdown", "failed", "rejected", "remove", "orphaned");
    /// The values of `DesiredState` for a task that should no longer run.
    private static final Set<String> UNDESIRED_STATES = Set.of("shutdown", "remove", "orphaned");

    /// Wraps a task object from the Engine API, and parses the timestamps.
    static ListedTask of(TaskView json) {
        return new ListedTask(json, json.createdAt(), json.since());
    }

    String id() {
        return json.id();
    }

    /// Returns the ID of the task's service.
    String service() {
        return json.serviceId();
    }

    /// Returns the ID of the task's node; empty if unassigned.
    String node() {
        return json.nodeId();
    }

    /// Returns the task's error message, or an empty string.
    String error() {
        return json.error();
    }

    /// Returns the task's state. A task that was replaced before it got a node counts as `shutdown`: the Engine
    /// API lists it as `pending` for as long as it stays in the history.
    String state() {
        String reported = json.stateWord();
        return reported.equals("pending") && node().isEmpty() && !isDesired() ? "shutdown" : reported;
    }

    /// Returns whether the task's actual state is `state`, such as `running`.
    boolean hasState(String state) {
        return state().equals(state);
    }

    /// Returns whether the task is in a terminal state.
    boolean hasEnded() {
        return TERMINAL_STATES.contains(state());
    }

    /// Returns whether the task's state is `failed` or `rejected`.
    boolean hasFailed() {
        return hasState("failed") || hasState("rejected");
    }

    /// Returns whether the task completed, failed or was rejected, as opposed to being stopped.
    boolean hasEndedByItself() {
        return hasFailed() || hasState("complete");
    }

    /// Returns whether the task is still meant to run: the leader has neither replaced nor abandoned the task.
    boolean isDesired() {
        return !UNDESIRED_STATES.contains(json.desiredStateWord());
    }

    /// Returns the container's exit code, if the task had a container and ended without being stopped.
    OptionalLong exitCode() {
        return hasEndedByItself() && !json.containerId().isEmpty()
                ? OptionalLong.of(json.exitCode())
                : OptionalLong.empty();
    }
}
