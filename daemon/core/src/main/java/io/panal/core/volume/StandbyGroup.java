package io.panal.core.volume;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Standbys;
import io.panal.api.model.Task;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.core.store.Memo;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A set of volumes that are replicated to a standby node together, because tasks mount several of the volumes.
/// The strictest label of any volume applies to all.
///
/// @param volumes the volumes of the group that have the same owner node, sorted by name; not empty
public record StandbyGroup(VolumeClaims.Group group, List<Volume> volumes, Duration interval) {
    /// The minimum for the default period of writes that an automatic volume failover may lose. The default is
    /// five replication intervals, but at least this long.
    private static final Duration LEAST_DEFAULT_LOSS = Duration.ofMinutes(5);

    /// Returns the volumes that are replicated to another node together with `volume`; empty if no label requests
    /// replication, or the volume has no data.
    public static Optional<StandbyGroup> of(Volume volume, View view) {
        boolean mayHaveOne = volume.standby().isPresent()
                || volume.fallback().isPresent()
                || volume.labels().containsKey(Label.VOLUME_STANDBY.key());
        if (!mayHaveOne || volume.owner().isEmpty() || volume.condition().state() == Volume.State.REMOVING) {
            return Optional.empty();
        }
        Id<Node> owner = volume.owner().get();
        return view.memo().find(new GroupOf(volume.name(), owner)).or(() -> {
            Optional<StandbyGroup> found = computeGroup(volume, view);
            found.filter(group -> group.volumes.size() >= VolumeClaims.MEMOIZED_VOLUMES_MIN)
                    .ifPresent(group ->
                            group.volumes.forEach(member -> view.memo().put(new GroupOf(member.name(), owner), group)));
            return found;
        });
    }

    /// The cache key for a node's tasks that have mounts and have not ended.
    private record TasksWithMounts(Id<Node> node) implements Memo.Key<List<Task>> {}

    /// The cache key for the replication group of a volume on an owner node.
    private record GroupOf(String volume, Id<Node> owner) implements Memo.Key<StandbyGroup> {}

    /// Finds the volumes replicated together with `volume`, bypassing the cache; empty if none requests
    /// replication.
    private static Optional<StandbyGroup> computeGroup(Volume volume, View view) {
        VolumeClaims.Group group = isUnmountedWithStandby(volume, view)
                ? groupByStandbyId(volume, view)
                : VolumeClaims.group(volume.name(), view);
        List<Volume> volumes = group.volumes(view).stream()
                .filter(other -> other.owner().equals(volume.owner()))
                .toList();
        return volumes.stream()
                .flatMap(member -> VolumeSettings.of(member).standbyInterval().stream())
                .min(Comparator.naturalOrder())
                .map(interval -> new StandbyGroup(group, volumes, interval));
    }

    /// Returns whether a volume still has a replica on another node, although no service mounts the volume.
    private static boolean isUnmountedWithStandby(Volume volume, View view) {
        return volume.standby().isPresent()
                && view.mounts().usersOf(volume.name()).isEmpty();
    }

    /// Returns the volumes that are still replicated together with `volume`, although no service mounts the
    /// volumes. The volumes stay together because the removed stack may be deployed again.
    private static VolumeClaims.Group groupByStandbyId(Volume volume, View view) {
        Optional<String> id = volume.standby().map(Standby::id);
        return new VolumeClaims.Group(
                view.volumesOn(volume.owner().orElseThrow()).stream()
                        .filter(other ->
                                other.standby().map(Standby::id).equals(id) && isUnmountedWithStandby(other, view))
                        .map(Volume::name)
                        .collect(Collectors.toCollection(TreeSet::new)),
                List.of());
    }

    /// Returns the volume that causes this set of volumes to be replicated: the first volume whose label requests
    /// a standby replica.
    public Volume origin() {
        return volumes.stream()
                .filter(volume -> VolumeSettings.of(volume).standbyInterval().isPresent())
                .findFirst()
                .orElseThrow();
    }

    /// Returns the node that holds the primary data of the group's volumes.
    public Id<Node> owner() {
        return volumes.getFirst().owner().orElseThrow();
    }

    /// Returns the common standby replica of these volumes, which are replicated together; empty if there is none.
    /// A volume that was just added to this set may still have a different standby replica.
    public Optional<Standby> standby() {
        return volumes.stream()
                .flatMap(volume ->
                        volume.standby().filter(standby -> standby.origin().equals(volume.name())).stream())
                .findFirst();
    }

    /// Returns the oldest of the volumes' replicated copies on the standby node; empty unless every volume has a
    /// copy there.
    public Optional<Standby.Copy> copy() {
        Optional<String> id = standby().map(Standby::id);
        List<Standby.Copy> copies = volumes.stream()
                .filter(volume -> volume.standby().map(Standby::id).equals(id))
                .flatMap(volume -> volume.standby().flatMap(Standby::copy).stream())
                .toList();
        return copies.size() < volumes.size()
                ? Optional.empty()
                : copies.stream().min(Comparator.comparing(Standby.Copy::at));
    }

    /// Returns the copy that a previous owner holds of all these volumes, from one moment. Empty if there is none,
    /// or if a standby is about to inherit it.
    public Optional<Standbys.Fallback> fallback() {
        List<Standbys.Fallback> all =
                volumes.stream().flatMap(volume -> volume.fallback().stream()).toList();
        if (all.size() < volumes.size() || awaitsInheritance()) {
            return Optional.empty();
        }
        Standbys.Fallback first = all.getFirst();
        return all.stream()
                        .allMatch(other -> other.withOffered(first.isOffered()).equals(first))
                ? Optional.of(first.withOffered(all.stream().allMatch(Standbys.Fallback::isOffered)))
                : Optional.empty();
    }

    /// Returns whether a previous owner has yet to turn its copy of one of the volumes into the standby.
    public boolean awaitsInheritance() {
        return volumes.stream().flatMap(volume -> volume.fallback().stream()).anyMatch(Standbys.Fallback::isPromised);
    }

    /// Returns whether a replication round is in progress for any volume of the group.
    public boolean isRunning() {
        return volumes.stream().anyMatch(volume -> volume.runningRound().isPresent());
    }

    /// Returns whether no service mounts the volumes any more.
    public boolean isUnused() {
        return group.services().isEmpty();
    }

    /// Returns whether replication of the volumes can stop, because the services were removed.
    ///
    /// If the standby node has a complete replica, replication continues until the replica contains the tasks'
    /// last writes. An incomplete replica does not wait for these writes.
    public boolean isDormant() {
        return isUnused()
                && copy().map(copy -> lastWriteAt()
                                .filter(last -> !last.isAfter(copy.at()))
                                .isPresent())
                        .orElseGet(() -> !replacesCopy());
    }

    /// Returns whether the volumes' standby replica is being moved to another node, and the old replica still
    /// exists. The old replica is kept until the new replica is complete.
    private boolean replacesCopy() {
        return volumes.stream()
                .flatMap(volume -> volume.standbys().previous().stream())
                .anyMatch(previous -> previous.copy().isPresent());
    }

    /// Returns whether the leader may fail these volumes over to the standby node without a user's request. A
    /// failover can lose data, so a deployer's label cannot enable automatic failover for another stack's volumes.
    public boolean isAutomatic() {
        Set<String> consenting = volumes.stream()
                .filter(volume -> VolumeSettings.of(volume).hasAutomaticFailover())
                .map(StandbyGroup::stackOf)
                .collect(Collectors.toCollection(TreeSet::new));
        if (consenting.isEmpty() || volumes.stream().map(StandbyGroup::stackOf).allMatch(consenting::contains)) {
            return !consenting.isEmpty();
        }
        // Only an administrator can have given a deployer's service a volume from outside its stack.
        Set<String> entrusted = group.services().stream()
                .filter(service -> service.isConfined()
                        && consenting.contains(service.spec().labels().getOrDefault(Deployment.STACK, "")))
                .flatMap(service -> service.spec().mounts().stream())
                .map(ContainerSpec.Mount::source)
                .collect(Collectors.toCollection(TreeSet::new));
        boolean allConsent = volumes.stream()
                .allMatch(volume -> consenting.contains(stackOf(volume)) || entrusted.contains(volume.name()));
        return allConsent || !consenting.stream().allMatch(this::hasDeployersService);
    }

    /// Returns whether the group's volumes are mounted by a deployer's service in `stack`.
    private boolean hasDeployersService(String stack) {
        return group.services().stream()
                .anyMatch(service -> service.isConfined()
                        && stack.equals(service.spec().labels().get(Deployment.STACK)));
    }

    /// Returns the stack name from a volume's labels; empty outside a stack.
    private static String stackOf(Volume volume) {
        return volume.labels().getOrDefault(Deployment.STACK, "");
    }

    /// Returns the longest period whose writes an automatic failover may discard.
    public Duration acceptedLoss() {
        return volumes.stream()
                .flatMap(volume -> VolumeSettings.of(volume).settings().find(Label.VOLUME_FAILOVER_LOSS).stream())
                .min(Comparator.naturalOrder())
                .orElse(Collections.max(List.of(interval.multipliedBy(5), LEAST_DEFAULT_LOSS)));
    }

    /// Returns the total size of the volumes that are replicated together, as last measured.
    public long sizeBytes() {
        return volumes.stream()
                .mapToLong(volume -> volume.condition().sizeBytes())
                .sum();
    }

    /// Returns whether the owner node is down or was removed from the swarm.
    public boolean isOwnerAway(View view) {
        return view.nodes().find(owner()).map(Node::isDown).orElse(true);
    }

    /// Returns whether the owner node cannot serve the data, because the node is down, the disk has failed, or
    /// files are missing.
    public boolean isLost(View view) {
        return findFault(view).isPresent();
    }

    /// Returns why the volumes' data is unavailable on the owner node: the node is down, the disk is faulty, or
    /// files are missing. Empty if the data is available, even if the node has other problems.
    public Optional<Standby.Fault> findFault(View view) {
        if (isOwnerAway(view)) {
            return Optional.of(Standby.Fault.DOWN);
        }
        Optional<Volume.DiskFault> disk = volumes.stream()
                .flatMap(volume -> VolumeWaits.findDiskFault(volume, view).stream())
                .min(Comparator.naturalOrder());
        if (disk.isPresent()) {
            return Optional.of(
                    disk.get() == Volume.DiskFault.FAILED ? Standby.Fault.DISK_FAILED : Standby.Fault.DISK_STALLED);
        }
        if (volumes.stream().anyMatch(volume -> volume.condition().state() == Volume.State.MISSING)) {
            return Optional.of(Standby.Fault.FILES_MISSING);
        }
        return Optional.empty();
    }

    /// Returns the tasks that should run with the volumes, whether or not they have a node.
    public Stream<Task> desiredTasks(View view) {
        Set<String> names = volumes.stream().map(Volume::name).collect(Collectors.toCollection(LinkedHashSet::new));
        return VolumeClaims.pinnedToAny(names, view).filter(Task::isDesired);
    }

    /// Returns the tasks that may write to these replicated volumes on the node with the primary copy. Includes
    /// the tasks of removed services.
    public List<Task> writers(View view) {
        return view
                .memo()
                .get(
                        new TasksWithMounts(owner()),
                        () -> view.tasksOn(owner()).stream()
                                .filter(task -> task.isAssigned()
                                        && !task.isEnded()
                                        && !view.revisionOf(task)
                                                .spec()
                                                .mounts()
                                                .isEmpty())
                                .toList())
                .stream()
                .filter(task -> writes(task, view))
                .toList();
    }

    /// Returns whether a task may write to any volume of this replication group.
    private boolean writes(Task task, View view) {
        if (view.services().find(task.serviceId()).isPresent()) {
            return VolumeClaims.mountsAny(task, group.names(), view)
                    && VolumeClaims.uses(task, view).stream()
                            .anyMatch(use -> use.isWritable() && group.names().contains(use.name()));
        }
        // Without its service, a template cannot be filled in, and may name any volume.
        return view.revisionOf(task).spec().mounts().stream()
                .anyMatch(mount -> !mount.readOnly()
                        && (group.names().contains(mount.source())
                                || mount.source().contains("{{")));
    }

    /// Returns the time after which no task can have written to the volumes; empty while a task may write.
    public Optional<Instant> lastWriteAt() {
        List<Instant> times = volumes.stream()
                .flatMap(volume -> volume.standbys().lastWriteAt().stream())
                .toList();
        return times.size() < volumes.size() ? Optional.empty() : Optional.of(Collections.max(times));
    }

    /// Returns the data loss window of a failover: the time from the standby replica's copy to the last possible
    /// write.
    ///
    /// @return whole seconds, rounded up; zero if no write is missing
    /// @throws java.util.NoSuchElementException if the standby has no complete copy
    public Duration loss(Instant now) {
        return lossSince(copy().orElseThrow().at(), now);
    }

    /// Returns the data loss window of a failover to a replica made at `copiedAt`, in whole seconds; see [#loss].
    public Duration lossSince(Instant copiedAt, Instant now) {
        long millis = Duration.between(copiedAt, lastWriteAt().orElse(now)).toMillis();
        return Duration.ofSeconds(Math.max(0, Math.ceilDiv(millis, 1000)));
    }

    /// Returns whether these volumes move to another node when their current node is drained.
    public boolean movesAtDrain() {
        return volumes.stream().noneMatch(volume -> VolumeSettings.of(volume).staysAtDrain());
    }

    /// Returns the same group with updated volume records.
    public StandbyGroup withVolumes(List<Volume> next) {
        return new StandbyGroup(group, next, interval);
    }
}
