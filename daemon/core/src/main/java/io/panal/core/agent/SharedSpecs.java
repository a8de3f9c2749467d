package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Deduplicates the spec among the tasks of a service revision, both in the leader's messages and in the node's
/// memory.
///
/// Otherwise a node would get a copy for each task, including the ended tasks in each slot's history.
final class SharedSpecs {
    /// The tasks whose specs are reused by later tasks with an equal spec, by service ID. Contains the first task
    /// seen with each distinct spec.
    private final Map<Id<Service>, List<Assignment>> holders = new LinkedHashMap<>();

    /// The received tasks that carried a full spec, by task ID, for resolving later references in the same
    /// message.
    private final Map<String, Assignment> byTask = new LinkedHashMap<>();

    /// Finds an earlier task with an equal spec, so that both tasks can share one copy. If there is none, records
    /// this task for later lookups and returns empty.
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

    /// Avoids sending the same spec twice in one message from the leader. Returns the task without its spec if an
    /// earlier task of the message has the same spec.
    ///
    /// @param references a map that receives the earlier task's ID, keyed by this task's ID
    Assignment strip(Assignment task, Map<String, String> references) {
        Optional<Assignment> holder = findOrAdd(task);
        holder.ifPresent(
                earlier -> references.put(task.task().value(), earlier.task().value()));
        return holder.isPresent() ? task.withoutSpec() : task;
    }

    /// Caches the spec of a task that this node already has, so that new tasks of the same service revision can
    /// share the spec in memory.
    void remember(Assignment task) {
        var _ = findOrAdd(task);
    }

    /// Fills in a received task's spec, which [#strip] removed from the leader's message as a duplicate. The node
    /// calls this method for each task, in message order.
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
