package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.turn.Turn;

/// Creates the records of new tasks for a service's slots.
final class Tasks {
    private Tasks() {}

    /// Creates a replacement with the same slot and revision as a lost task. The desired state is `READY`, so the
    /// replacement starts after the lost task has ended.
    static Task replacementWithSameRevision(Task lost, Turn turn) {
        Task task = Task.create(turn.newId(), lost.origin(), TaskState.READY, turn.now());
        return lost.isGlobal() ? task.boundTo(lost.nodeId().orElseThrow()) : task;
    }

    /// Creates a task of the service's current revision in a slot. A task of a global service is bound to the
    /// slot's node.
    static Task inSlot(Turn turn, Service service, Slot.Key slot, TaskState desired) {
        var origin = new Task.Origin(service.id(), slot.number(), service.revision(), slot.iteration());
        Task task = Task.create(turn.newId(), origin, desired, turn.now());
        return slot.node().isEmpty() ? task : task.boundTo(new Id<>(slot.node()));
    }
}
