package io.panal.core.manager.orchestrator;

import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;

/// Creates tasks.
final class Tasks {
    private Tasks() {}

    /// Creates a task like an earlier one, which is to start when that has ended.
    static Task replacementWithSameRevision(Task lost, Turn turn) {
        Task task = Task.create(turn.newId(), lost.origin(), TaskState.READY, turn.now());
        return lost.isGlobal() ? task.boundTo(lost.nodeId().orElseThrow()) : task;
    }

    /// Creates a task of the service's present revision.
    static Task inSlot(Turn turn, Service service, Slot.Key slot, TaskState desired) {
        var origin = new Task.Origin(service.id(), slot.number(), service.revision(), slot.iteration());
        Task task = Task.create(turn.newId(), origin, desired, turn.now());
        return slot.node().isEmpty() ? task : task.boundTo(new Id<>(slot.node()));
    }
}
