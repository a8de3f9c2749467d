package io.panal.core.manager.endpoints;

import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.ServiceSpec.Mode;
import io.panal.core.model.TaskTemplate;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Computes the per-slot host names, such as `db-1`, that belong to a service even while no task has the name.
final class SlotNames {
    /// Limits the slots that get a host name, because all nodes of a network receive the names with each change of
    /// the service. The limit exceeds the size of a quorum-based cluster.
    private static final int SLOTS_MAX = 32;
    /// The number of slots assumed for a service with zero replicas, whose future replica count is unknown.
    private static final int SLOTS_OF_STOPPED = 9;

    private SlotNames() {}

    /// Returns the host names of the service's slots; empty unless the host name template depends on the slot.
    static List<String> of(Service service, View view) {
        Optional<ContainerSpec> container = service.spec().taskTemplate().containerSpec();
        if (container.isEmpty() || !container.get().hasSlotHostname()) {
            return List.of();
        }
        // Members remember a peer that a scale-down has removed, and the remaining slots may have any numbers.
        int count = Math.max(
                slotCount(service.spec()),
                service.previousSpec().map(SlotNames::slotCount).orElse(0));
        int highest = count >= SLOTS_MAX
                ? count
                : view.tasksOf(service.id()).stream()
                        .mapToInt(task -> task.origin().slot())
                        .reduce(count, Math::max);
        return IntStream.rangeClosed(1, Math.min(highest, SLOTS_MAX))
                .mapToObj(slot -> TaskTemplate.ofSlot(service, slot)
                        .expandHostname(container.get().hostname()))
                .takeWhile(Optional::isPresent)
                .flatMap(Optional::stream)
                .toList();
    }

    private static int slotCount(ServiceSpec spec) {
        if (spec.mode() instanceof Mode.Replicated replicated) {
            long count = replicated.replicas().orElse(1L);
            return count == 0 ? SLOTS_OF_STOPPED : Math.clamp(count, 0, SLOTS_MAX);
        }
        return 0;
    }
}
