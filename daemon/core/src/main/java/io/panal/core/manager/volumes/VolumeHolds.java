package io.panal.core.manager.volumes;

import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus.Reason;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.VolumeWriters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Finds the pending tasks that must wait for a volume before being scheduled, for example because the volume has
/// another writer or is on an unreachable node.
public final class VolumeHolds {
    /// The time to wait for the next service of a stack deployment before choosing a new volume's node. The
    /// services arrive with gaps, because Docker's client queries a registry between two services of a compose
    /// file.
    private static final Duration NEXT_SERVICE_WAIT = Duration.ofSeconds(3);

    /// The longest wait for all services of a compose file to be created, before a node is chosen for a new
    /// volume.
    private static final Duration WHOLE_FILE_WAIT = Duration.ofSeconds(30);

    /// The interval at which a pending task is rechecked while the node of the task's volume is unreachable.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private VolumeHolds() {}

    /// Returns the tasks whose scheduling must wait because of a volume. The volume may have another writer, be on
    /// an unreachable node, or be new in an unfinished deployment.
    ///
    /// @param askAgain the callback that schedules a service's reconciliation for the end of the wait
    public static List<Id<Task>> findHeldTasks(Turn turn, BiConsumer<Id<Service>, Instant> askAgain) {
        View view = turn.view();
        if (view.volumesMounted().findAny().isEmpty()) {
            return List.of();
        }
        List<Id<Task>> held = new ArrayList<>();
        Map<Id<Service>, Instant> ends = new TreeMap<>();
        for (Task task : turn.pendingTasks()) {
            if (!turn.tryWorkOn(task.serviceId())) {
                continue;
            }
            if (task.status().state() != TaskState.PENDING
                    || view.mounts().bySlot(task.serviceId()).isEmpty()) {
                continue;
            }
            Optional<String> rival = VolumeWriters.findSchedulingConflict(task, view);
            if (rival.isPresent()) {
                held.add(task.id());
                rival.filter(reason -> !task.status().err().equals(reason) && turn.hasRoomFor(task))
                        .ifPresent(reason -> turn.put(task.withWaitReason(Reason.VOLUME_IN_USE, reason, turn.now())));
            } else if (hasUnreachableOwner(task, turn)) {
                held.add(task.id());
                askAgain.accept(task.serviceId(), turn.now().plus(POLL_INTERVAL));
            } else if (ends.computeIfAbsent(
                                    task.serviceId(),
                                    id -> expectedDeploymentEnd(view.services().require(id), view, turn.now()))
                            .isAfter(turn.now())
                    && VolumeClaims.pinningUses(task, view).stream()
                            .anyMatch(use -> view.volumeNamed(use.name()).isEmpty())) {
                held.add(task.id());
            }
        }
        ends.forEach((service, end) -> {
            if (end.isAfter(turn.now())) {
                askAgain.accept(service, end);
            }
        });
        return held;
    }

    /// Returns whether scheduling must wait because a replicated volume of the task is on an unreachable node that
    /// is not yet marked as down. A task assigned there would count as writing to the volume, which would delay a
    /// failover and increase the reported data loss.
    private static boolean hasUnreachableOwner(Task task, Turn turn) {
        return VolumeClaims.of(task, turn.view()).stream()
                .filter(volume -> volume.standby().isPresent())
                .flatMap(volume -> volume.owner().flatMap(turn.view().nodes()::find).stream())
                .anyMatch(owner -> !owner.isDown() && !turn.isReachable(owner.id()));
    }

    /// Returns how long scheduling must wait for the other services of the same compose file to be created. The
    /// result is a deadline, or `Instant.EPOCH` if no wait is needed.
    ///
    /// The node for a new volume is chosen only when all services are known, because a later service may need the
    /// volume on the same node as other volumes.
    private static Instant expectedDeploymentEnd(Service service, View view, Instant now) {
        Instant latest = createdAt(service, now).plus(WHOLE_FILE_WAIT);
        Optional<Deployment> deployment =
                service.deployment().filter(known -> !known.id().isEmpty() && latest.isAfter(now));
        if (deployment.isEmpty()) {
            return Instant.EPOCH;
        }
        if (deployment.get().isListed()) {
            return deployment
                            .get()
                            .sharers()
                            .allMatch(name -> view.serviceNamed(name).isPresent())
                    ? Instant.EPOCH
                    : latest;
        }
        return view.servicesOfStack(service.spec().labels().getOrDefault(Deployment.STACK, "")).stream()
                .filter(other ->
                        other.deployment().filter(deployment.get()::isSameAs).isPresent())
                .map(other -> createdAt(other, now).plus(NEXT_SERVICE_WAIT))
                .max(Comparator.naturalOrder())
                .orElseGet(() -> createdAt(service, now).plus(NEXT_SERVICE_WAIT));
    }

    /// Returns the service's creation time, or `now` for an uncommitted new service, which has no timestamp yet.
    private static Instant createdAt(Service service, Instant now) {
        return service.meta().equals(Meta.UNSTAMPED) ? now : service.meta().createdAt();
    }
}
