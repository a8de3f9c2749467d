package io.panal.simulator;

import io.panal.core.agent.Assignment;
import io.panal.core.fence.Fences;
import io.panal.core.model.Id;
import io.panal.core.model.Task;
import io.panal.core.store.View;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Checks the guarantees of fencing: a fenced slot never has two running tasks, and no task runs that the cluster
/// state regards as fenced off.
final class FenceInvariant {
    private final Supplier<View> state;
    private final Map<String, Id<Task>> runningTaskBySlot = new TreeMap<>();
    private final Set<String> exemptServices = new TreeSet<>();

    FenceInvariant(Supplier<View> state) {
        this.state = state;
    }

    /// Exempts a service from the check for two tasks in a slot. A service that is not always fenced may still
    /// have a task from the unfenced period.
    void exempt(String service) {
        exemptServices.add(service);
    }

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
    /// @throws InvariantViolation if the cluster state already regarded the task as fenced off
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
