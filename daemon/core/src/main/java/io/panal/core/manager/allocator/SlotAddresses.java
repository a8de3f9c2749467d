package io.panal.core.manager.allocator;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SlotAddress;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Change;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Keeps a replica's overlay IP addresses stable across tasks if the replica writes to a node-bound volume. The
/// volume's data may contain the addresses.
///
/// Only a replica with an exclusive volume ([VolumeUse#isExclusive]) qualifies, because its tasks never run side
/// by side on a node. The ingress network is excluded, because tasks cannot reach each other there.
public final class SlotAddresses {
    private SlotAddresses() {}

    /// Returns the IP addresses that a new task inherits from its replica slot, except addresses still used by a
    /// live task.
    static List<SlotAddress> findFor(Task task, View view) {
        return exclusiveVolumes(task, view)
                .flatMap(volume -> volume.addresses().stream())
                .filter(reserved -> reserved.isForSlotOf(task) && !hasLiveTask(reserved, view))
                .toList();
    }

    /// Returns whether a live task is using the IP address reserved for a replica slot.
    private static boolean hasLiveTask(SlotAddress reserved, View view) {
        return view.tasksIn(reserved.service(), reserved.slot(), "").stream()
                .anyMatch(task -> task.isLive() && reserved.isUsedBy(task));
    }

    /// Returns the node-pinned volumes to which this task writes, and to which no other task of the service
    /// writes.
    private static Stream<Volume> exclusiveVolumes(Task task, View view) {
        return VolumeClaims.pinningUses(task, view).stream()
                .filter(VolumeUse::isExclusive)
                .flatMap(use -> view.volumeNamed(use.name()).stream());
    }

    /// Reserves the IP addresses of newly scheduled tasks for their replica slots, in the same Raft batch that
    /// binds the tasks' volumes to nodes.
    ///
    /// @param beforeScheduling the state before scheduling, which avoids computing the draft state if no task
    ///     qualifies
    public static void reserveForAssignedTasks(Turn turn, View beforeScheduling) {
        List<Task> assigned = new ArrayList<>();
        for (Change change : turn.draft().changes()) {
            if (change instanceof Change.Put(Task task)
                    && task.status().state() == TaskState.ASSIGNED
                    && !task.networksAttachments().isEmpty()
                    && !beforeScheduling.mounts().bySlot(task.serviceId()).isEmpty()) {
                assigned.add(task);
            }
        }
        if (assigned.isEmpty()) {
            return;
        }
        View view = turn.view();
        for (Task task : assigned) {
            for (Volume volume : exclusiveVolumes(task, view).toList()) {
                Volume next = reconcile(volume, view);
                if (!next.equals(volume)) {
                    turn.put(next);
                }
            }
        }
    }

    /// Reserves the overlay IP addresses of the replicas that write to a volume, so that replacement tasks keep
    /// these addresses. Drops the reservations that no replica can use again, and returns the updated volume.
    public static Volume reconcile(Volume volume, View view) {
        List<SlotAddress> addresses = new ArrayList<>(volume.addresses());
        for (Mounts.User user : view.mounts().usersOf(volume.name())) {
            if (user.uses().stream().anyMatch(VolumeUse::isExclusive)) {
                VolumeClaims.pinnedTo(volume.name(), user, view).stream()
                        .filter(task -> task.isLive() && task.isAssigned())
                        .filter(task ->
                                exclusiveVolumes(task, view).map(Volume::id).anyMatch(volume.id()::equals))
                        .findFirst()
                        .ifPresent(task -> addAddressesOf(task, addresses));
            }
        }
        addresses.removeIf(reserved -> !isUsable(reserved, volume, view));
        return volume.withAddresses(addresses);
    }

    /// Reserves a task's overlay IP addresses for future tasks of the same replica, by adding each address to
    /// `addresses`. Replaces the service's previous reservation in the same network.
    private static void addAddressesOf(Task task, List<SlotAddress> addresses) {
        for (Task.Attachment attachment : task.networksAttachments()) {
            if (attachment.addresses().isEmpty()) {
                continue;
            }
            var next = new SlotAddress(
                    task.serviceId(),
                    task.origin().slot(),
                    attachment.network(),
                    attachment.addresses().getFirst());
            if (!addresses.contains(next)) {
                addresses.removeIf(previous -> previous.service().equals(next.service())
                        && previous.network().equals(next.network()));
                addresses.add(next);
            }
        }
    }

    /// Returns whether a replica slot's reserved IP address is worth keeping: a task in that slot would still use
    /// both the volume and the network.
    private static boolean isUsable(SlotAddress reserved, Volume volume, View view) {
        return volume.owner().isPresent()
                && !Attachments.isIngress(reserved.network(), view)
                && view
                        .services()
                        .find(reserved.service())
                        .filter(service -> service.spec().mode() instanceof ServiceSpec.Mode.Replicated)
                        .filter(service ->
                                Attachments.namedBy(service.spec(), view).contains(reserved.network()))
                        .stream()
                        .flatMap(service ->
                                VolumeUse.of(service, service.spec().taskTemplate(), reserved.slot()).stream())
                        .anyMatch(use -> use.isExclusive() && use.name().equals(volume.name()));
    }

    /// Returns the volumes that record the stable overlay IP addresses of a service's replicas. Includes the
    /// volumes of slots that a scale-down has removed.
    public static Stream<Volume> volumesOf(Service service, View view) {
        boolean mayHaveAny = !service.spec().desiredNetworks().isEmpty()
                && view.mounts().bySlot(service.id()).stream()
                        .flatMap(List::stream)
                        .anyMatch(VolumeUse::isExclusive);
        return mayHaveAny
                ? view.volumes().all().stream()
                        .filter(volume -> volume.addresses().stream()
                                .anyMatch(reserved -> reserved.service().equals(service.id())))
                : Stream.empty();
    }

    /// Counts a network's addresses that are reserved for slots without a live task.
    static long countIdle(Id<Network> network, View view) {
        return view.volumes().all().stream()
                .flatMap(volume -> volume.addresses().stream())
                .filter(reserved -> reserved.network().equals(network) && !hasLiveTask(reserved, view))
                .distinct()
                .count();
    }
}
