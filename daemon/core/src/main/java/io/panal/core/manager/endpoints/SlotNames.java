package io.panal.core.manager.endpoints;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.TaskTemplate;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Computes the stable host names of a service's replicas, such as `db-1`. These names belong to the service even
/// while a replica has no task.
final class SlotNames {
    /// Limits how many replicas of a service get a stable host name such as `db-1`. The names are costly, because
    /// each change of the service sends the names to all nodes of a network. The limit is high enough for any
    /// quorum-based application.
    private static final int SLOTS_MAX = 32;
    /// The number of per-replica host names, such as `db-1`, that stay reserved for a service with zero replicas.
    /// The number is fixed because the future replica count is unknown.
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

    /// Returns how many replicas get a reserved host name: the capped replica count, [#SLOTS_OF_STOPPED] for zero
    /// replicas, or 0 for other service modes.
    private static int slotCount(ServiceSpec spec) {
        if (spec.mode() instanceof Mode.Replicated replicated) {
            long count = replicated.replicas().orElse(1L);
            return count == 0 ? SLOTS_OF_STOPPED : Math.clamp(count, 0, SLOTS_MAX);
        }
        return 0;
    }
}
