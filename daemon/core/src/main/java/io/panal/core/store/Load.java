package io.panal.core.store;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The task count of a node, and the resources reserved by the node's tasks that have not ended.
///
/// @param tasks the number of tasks that should run
/// @param nanoCpus the reserved CPU, in billionths of a core
/// @param generic the reserved amounts of generic resources, by kind
/// @param ports the number of tasks that use each host port, keyed as in [Reservation#ports]
public record Load(
        Id<Node> node,
        int tasks,
        long nanoCpus,
        long memoryBytes,
        PMap<String, Long> generic,
        PMap<String, Long> ports) {
    /// Returns the load of a node without tasks or reserved resources.
    static Load none(Id<Node> node) {
        return new Load(node, 0, 0, 0, HashTreePMap.empty(), HashTreePMap.empty());
    }

    /// Returns whether the node has no desired tasks and no reserved resources.
    boolean isNone() {
        return tasks == 0 && nanoCpus == 0 && memoryBytes == 0 && generic.isEmpty() && ports.isEmpty();
    }

    /// Returns the load after adding or removing a task with the reservation `reserved`.
    ///
    /// @param sign the direction: 1 if a task is added, -1 if a task is removed
    /// @param taskDelta the change in the number of tasks that should run
    public Load adjust(Reservation reserved, int sign, int taskDelta) {
        PMap<String, Long> newGeneric = generic;
        for (var resource : reserved.generic().entrySet()) {
            newGeneric = addToCount(newGeneric, resource.getKey(), sign * resource.getValue());
        }
        PMap<String, Long> newPorts = ports;
        for (String port : reserved.ports()) {
            newPorts = addToCount(newPorts, port, sign);
        }
        return new Load(
                node,
                tasks + taskDelta,
                nanoCpus + sign * reserved.nanoCpus(),
                memoryBytes + sign * reserved.memoryBytes(),
                newGeneric,
                newPorts);
    }

    /// Returns the map with `delta` added to a key's count; a count of zero removes the key.
    private static PMap<String, Long> addToCount(PMap<String, Long> counts, String key, long delta) {
        long next = counts.getOrDefault(key, 0L) + delta;
        return next == 0 ? counts.minus(key) : counts.plus(key, next);
    }
}
