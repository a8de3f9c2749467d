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

/// The host names that belong to a service also while no task has them.
final class SlotNames {
    /// More than a quorum has members. All nodes of a network get the names with each change of the service.
    private static final int SLOTS_MAX = 32;
    /// A service without replicas does not say how many it will have.
    private static final int SLOTS_OF_STOPPED = 9;

    private SlotNames() {}

    static List<String> of(Service service, View view) {
        Optional<ContainerSpec> container = service.spec().taskTemplate().containerSpec();
        if (container.isEmpty() || !container.get().hasSlotHostname()) {
            return List.of();
        }
        // Members remember one that a scale-down has removed, and the remaining slots may have any numbers.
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
