package io.panal.core.manager.scheduler;

import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.core.store.Load;
import io.panal.core.store.Reservation;
import java.util.Map;
import java.util.Optional;

/// A resource of which a node has too little unreserved for a task.
///
/// @param kind the resource: [#CPU] in billionths of a core, [#MEMORY] in bytes, or the name of a generic resource
/// @param capacity the node's total amount
record ResourceShortage(String kind, long requested, long free, long capacity) {
    /// The resource kind of a CPU shortage, measured in billionths of a core.
    static final String CPU = "cpu";
    /// The resource kind of a memory shortage, measured in bytes.
    static final String MEMORY = "memory";

    /// Returns the first resource of which the node has less unreserved than requested; empty if all resources
    /// suffice.
    static Optional<ResourceShortage> find(Reservation requested, Node node, Load load) {
        TaskSpec.Resources capacity =
                node.description().map(Node.Description::resources).orElse(TaskSpec.Resources.NONE);
        return checkResource(CPU, requested.nanoCpus(), load.nanoCpus(), capacity.nanoCpus())
                .or(() -> checkResource(MEMORY, requested.memoryBytes(), load.memoryBytes(), capacity.memoryBytes()))
                .or(() -> {
                    Map<String, Long> genericCapacity = Reservation.countByKind(capacity.genericResources());
                    return requested.generic().entrySet().stream()
                            .flatMap(entry -> checkResource(
                                    entry.getKey(),
                                    entry.getValue(),
                                    load.generic().getOrDefault(entry.getKey(), 0L),
                                    genericCapacity.getOrDefault(entry.getKey(), 0L))
                                    .stream())
                            .findFirst();
                });
    }

    /// Returns a shortage if `requested` exceeds the unreserved part of `capacity`; otherwise empty.
    private static Optional<ResourceShortage> checkResource(String kind, long requested, long used, long capacity) {
        return requested > Math.max(0, capacity - used)
                ? Optional.of(new ResourceShortage(kind, requested, capacity - used, capacity))
                : Optional.empty();
    }
}
