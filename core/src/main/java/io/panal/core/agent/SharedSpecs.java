package io.panal.core.agent;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Lets the tasks of a revision share one spec, in a message with orders and in the memory of the node.
///
/// Otherwise a node would get a copy for each of its tasks, including the ended ones of each slot's history.
final class SharedSpecs {
    /// One task of each spec that was seen, by the id of its service.
    private final Map<Id<Service>, List<Assignment>> holders = new LinkedHashMap<>();

    private final Map<String, Assignment> byTask = new LinkedHashMap<>();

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

    /// At the leader: returns the task without its spec if an earlier task of the message has the same.
    ///
    /// @param references receives the id of that earlier task, under the id of this one
    Assignment strip(Assignment task, Map<String, String> references) {
        Optional<Assignment> holder = findOrAdd(task);
        holder.ifPresent(
                earlier -> references.put(task.task().value(), earlier.task().value()));
        return holder.isPresent() ? task.withoutSpec() : task;
    }

    /// At the node: notes a task of the previous orders, whose spec new tasks may share.
    void remember(Assignment task) {
        var _ = findOrAdd(task);
    }

    /// At the node: undoes [#strip], for the tasks of a message in their order.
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
