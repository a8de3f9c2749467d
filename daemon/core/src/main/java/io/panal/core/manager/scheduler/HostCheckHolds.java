package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Delays scheduling a task that will pin a new volume to its node, until the nodes have checked the task's host
/// requirements, such as paths and devices.
///
/// Other tasks need no delay, because they can be retried on another node after a rejection.
public final class HostCheckHolds {
    /// The longest time for which scheduling waits for nodes to check a task's host requirements, such as bind
    /// mount paths. A node may be slow, or have a hung file system.
    private static final Duration RESULT_TIMEOUT = Duration.ofSeconds(5);

    private HostCheckHolds() {}

    /// Returns the tasks that must not be scheduled yet, because nodes are still checking the required host paths,
    /// devices or ports.
    ///
    /// @param askAgain the callback that schedules a service's reconciliation for the end of the wait
    public static List<Id<Task>> findHeldTasks(Turn turn, BiConsumer<Id<Service>, Instant> askAgain) {
        View view = turn.view();
        Map<Id<Service>, Boolean> isPending = new TreeMap<>();
        List<Id<Task>> held = new ArrayList<>();
        for (Task task : turn.pendingTasks()) {
            if (!turn.tryWorkOn(task.serviceId()) || !pinsVolume(task, view)) {
                continue;
            }
            Instant deadline = turn.adjustForClockJumps(task.meta().createdAt()).plus(RESULT_TIMEOUT);
            if (deadline.isAfter(turn.now())
                    && isPending.computeIfAbsent(
                            task.serviceId(),
                            id -> awaitsResults(view.services().require(id), view))) {
                held.add(task.id());
                askAgain.accept(task.serviceId(), deadline);
            }
        }
        return held;
    }

    /// Returns true if scheduling the task would decide which node holds the task's volumes, because no such
    /// volume has an owner yet.
    private static boolean pinsVolume(Task task, View view) {
        List<VolumeUse> uses = VolumeClaims.pinningUses(task, view);
        return !uses.isEmpty()
                && uses.stream()
                        .allMatch(use -> view.volumeNamed(use.name())
                                .flatMap(Volume::owner)
                                .isEmpty());
    }

    /// Returns true if an active node has not yet reported whether the host meets the service's requirements.
    private static boolean awaitsResults(Service service, View view) {
        NodeSuitability suitability = NodeSuitability.forService(service, view);
        return HostRequirements.of(service, view).isPresent()
                && view.nodes().all().stream()
                        .anyMatch(node -> Filters.acceptsTasks(node)
                                && suitability.pendingCheck(node).isPresent());
    }
}
