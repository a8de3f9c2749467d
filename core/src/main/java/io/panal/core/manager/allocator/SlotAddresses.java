package io.panal.core.manager.allocator;

import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.SlotAddress;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.Change;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the overlay IP addresses of a slot (a replica number) stable if the slot writes to a pinned volume,
/// because the volume's data may contain the addresses.
///
/// Only a slot with an exclusive volume ([VolumeUse#isExclusive]) qualifies, because the slot's tasks never run
/// side by side on a node. The ingress network is excluded, because tasks cannot reach each other there.
public final class SlotAddresses {
    private SlotAddresses() {}

    /// Returns the addresses reserved for a new task's slot that no live task is using.
    static List<SlotAddress> findFor(Task task, View view) {
        return exclusiveVolumes(task, view)
                .flatMap(volume -> volume.addresses().stream())
                .filter(reserved -> reserved.isForSlotOf(task) && !hasLiveTask(reserved, view))
                .toList();
    }

    private static boolean hasLiveTask(SlotAddress reserved, View view) {
        return view.tasksIn(reserved.service(), reserved.slot(), "").stream()
                .anyMatch(task -> task.isLive() && reserved.isUsedBy(task));
    }

    private static Stream<Volume> exclusiveVolumes(Task task, View view) {
        return VolumeClaims.pinningUses(task, view).stream()
                .filter(VolumeUse::isExclusive)
                .flatMap(use -> view.volumeNamed(use.name()).stream());
    }

    /// Reserves the addresses of the tasks that this turn has assigned to nodes, in the same batch that pins the
    /// tasks' volumes.
    ///
    /// @param beforeScheduling the state before scheduling, which spares a turn without such tasks from computing
    ///     the draft's view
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

    /// Returns the volume with updated address reservations: adds the addresses of the live tasks that write to
    /// the volume, and drops reservations that no slot can use again.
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
        boolean isUnreadable =
                volume.addresses().isEmpty() && !addresses.isEmpty() && view.hasNodeOlderThan(SlotAddress.RELEASE);
        return isUnreadable ? volume : volume.withAddresses(addresses);
    }

    /// Adds a reservation for each of the task's networks, replacing the service's previous reservation in that
    /// network.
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

    /// Returns true if a reservation is still useful: the slot would use both the volume and the network, given
    /// enough replicas.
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

    /// Returns the volumes that reserve addresses for a service, also for slots that a scale-down has removed.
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
