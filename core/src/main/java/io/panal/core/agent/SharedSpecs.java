package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Deduplicates the spec among the tasks of a revision, both in a message with orders and in the node's memory.
///
/// Otherwise a node would get a copy for each task, including the ended tasks in each slot's history.
final class SharedSpecs {
    /// The first task seen with each distinct spec, by service ID.
    private final Map<Id<Service>, List<Assignment>> holders = new LinkedHashMap<>();

    private final Map<String, Assignment> byTask = new LinkedHashMap<>();

    /// Returns an earlier task with the same spec, or records this task as the first and returns empty.
    private Optional<Assignment> findOrAdd(Assignment task) {
        List<Assignment> known = holders.computeIfAbsent(task.service().id(), _ -> new ArrayList<>());
        for (Assignment holder : known) {
            if (holder.hasSameSpec(task)) {
                return Optional.of(holder);
            }
        }
        known.add(task);
        return Optional.empty();
    }

    /// Returns the task without a spec if an earlier task of the message has the same spec. Called at the leader.
    ///
    /// @param references a map that receives the earlier task's ID, keyed by this task's ID
    Assignment strip(Assignment task, Map<String, String> references) {
        Optional<Assignment> holder = findOrAdd(task);
        holder.ifPresent(
                earlier -> references.put(task.task().value(), earlier.task().value()));
        return holder.isPresent() ? task.withoutSpec() : task;
    }

    /// Records a task of the previous orders, so that new tasks can share its spec. Called at the node.
    void remember(Assignment task) {
        var _ = findOrAdd(task);
    }

    /// Restores the spec that [#strip] removed. Called at the node for each task, in message order.
    Assignment restore(Assignment task, Map<String, String> references) {
        String holder = references.get(task.task().value());
        if (holder != null) {
            return task.withSpecOf(Objects.requireNonNull(byTask.get(holder), "a spec that the message lacks"));
        }
        Assignment shared = findOrAdd(task).map(task::withSpecOf).orElse(task);
        byTask.put(task.task().value(), shared);
        return shared;
    }
}
