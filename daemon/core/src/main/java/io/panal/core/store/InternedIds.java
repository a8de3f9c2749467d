package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import java.util.Optional;

/// Makes a task share the ID objects of its revision and its node, which saves memory for each task.
record InternedIds(View view) {

    /// Replaces a task's ids with instances that the state already holds, to save memory. The duplicate ids make
    /// up a third of a deserialized task.
    Task internIds(Task task, Optional<Task> previous) {
        boolean isSameOrigin = previous.isPresent() && previous.get().origin().equals(task.origin());
        boolean isSameNode = previous.isPresent() && previous.get().nodeId().equals(task.nodeId());
        return task.withInternedIds(
                isSameOrigin ? previous.get().origin() : internOrigin(task.origin()),
                isSameNode ? previous.get().nodeId() : task.nodeId().map(this::internNodeId));
    }

    /// Returns an equal task origin that shares the stored revision's id instances, to save memory.
    private Task.Origin internOrigin(Task.Origin origin) {
        return view.revisions()
                .find(origin.revision())
                .filter(revision -> revision.serviceId().equals(origin.serviceId()))
                .map(revision ->
                        new Task.Origin(revision.serviceId(), origin.slot(), revision.id(), origin.jobIteration()))
                .orElse(origin);
    }

    /// Returns the stored node's instance of this id, if there is such a node, to save memory.
    private Id<Node> internNodeId(Id<Node> node) {
        return view.nodes().find(node).map(Node::id).orElse(node);
    }
}
