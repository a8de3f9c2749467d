package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import java.util.Optional;
import java.util.TreeMap;

/// Tracks the [probes][Assignment.Probe] of this node's tasks, so that each task is asked once.
final class LocalProbes {
    private enum State {
        /// The task is not ready before the result.
        AWAITED,
        /// The task needs no result, or has not responded well.
        OPTIONAL,
        RESPONDED
    }

    private final TreeMap<Id<Task>, State> states = new TreeMap<>();

    /// Returns the effect that probes a running task, unless it has no probe or has been asked.
    Optional<AgentEffect> begin(Assignment order, String containerId) {
        if (order.probe().isEmpty() || states.containsKey(order.task())) {
            return Optional.empty();
        }
        Assignment.Probe probe = order.probe().get();
        states.put(order.task(), probe.isRequired() ? State.AWAITED : State.OPTIONAL);
        return Optional.of(new AgentEffect.Probe(order.task(), containerId, probe));
    }

    /// Returns whether a task's readiness depends on a probe that has not ended.
    boolean isAwaited(Id<Task> task) {
        return states.get(task) == State.AWAITED;
    }

    void onResult(AgentEvent.Probed result) {
        states.computeIfPresent(result.task(), (_, _) -> result.hasResponded() ? State.RESPONDED : State.OPTIONAL);
    }

    /// Returns a task's status with the result of its probe.
    TaskStatus addResult(Id<Task> task, TaskStatus status) {
        return states.get(task) == State.RESPONDED ? status.markResponded() : status;
    }

    void forget(Id<Task> task) {
        states.remove(task);
    }
}
