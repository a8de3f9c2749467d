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

/// A fenced slot never has two tasks that act, and no task acts that the state calls silenced.
final class FenceInvariant {
    private final Supplier<View> state;
    private final Map<String, Id<Task>> runningTaskBySlot = new TreeMap<>();
    private final Set<String> exemptServices = new TreeSet<>();

    FenceInvariant(Supplier<View> state) {
        this.state = state;
    }

    /// A service that is not always fenced may have a second task from the time without.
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

    /// The task has run until now.
    void onTaskEnded(Id<Task> id) {
        runningTaskBySlot.values().remove(id);
        View view = state.get();
        if (view.tasks().find(id).filter(task -> Fences.isCertainlyStopped(task, view)).isPresent()) {
            throw new InvariantViolation("a silenced task does not act: %s does".formatted(id));
        }
    }
}
