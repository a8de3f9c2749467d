package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.core.agent.Assignment;
import io.panal.core.fence.Fences;
import io.panal.core.store.View;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Checks the protection against split brain (fencing) in a simulation. A protected replica never has two running
/// tasks, and no task still runs once the leader regards the task as stopped.
final class FenceInvariant {
    /// Supplies the newest committed cluster state.
    private final Supplier<View> state;
    /// The running tasks with split-brain protection, by `SERVICE.SLOT`, for detecting two tasks of the same
    /// replica.
    private final Map<String, Id<Task>> runningTaskBySlot = new TreeMap<>();
    /// The names of the services that may run two tasks of the same replica at once.
    private final Set<String> exemptServices = new TreeSet<>();

    FenceInvariant(Supplier<View> state) {
        this.state = state;
    }

    /// Exempts a service from the check that no replica has two running tasks. The exemption is needed because a
    /// task may remain from a period without fencing (split-brain protection).
    void exempt(String service) {
        exemptServices.add(service);
    }

    /// Records the start of a task with split-brain protection.
    ///
    /// @throws InvariantViolation if another task of the same replica still runs
    void onTaskStarted(Assignment order, SimulatedMachine machine) {
        if (order.fence() == 0 || exemptServices.contains(order.service().name())) {
            return;
        }
        String slot =
                order.service().name() + "." + (order.slot() == Task.Origin.GLOBAL ? machine.name() : order.slot());
        Id<Task> other = runningTaskBySlot.put(slot, order.task());
        if (other != null) {
            throw new InvariantViolation("a fenced slot never has two tasks that act: %s has %s, and %s starts on %s"
                    .formatted(slot, other, order.task(), machine));
        }
    }

    /// Records that a task has just stopped running.
    ///
    /// @throws InvariantViolation if the cluster state already regarded the task as stopped by fencing
    void onTaskEnded(Id<Task> id) {
        runningTaskBySlot.values().remove(id);
        View view = state.get();
        if (view.tasks()
                .find(id)
                .filter(task -> Fences.isCertainlyStopped(task, view))
                .isPresent()) {
            throw new InvariantViolation("a silenced task does not act: %s does".formatted(id));
        }
    }
}
