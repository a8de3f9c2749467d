package io.panal.core.volume;

import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Deployment;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Standby;
import io.panal.core.model.Task;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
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
    private static final Duration LEAST_DEFAULT_LOSS = Duration.ofMinutes(5);

    /// Returns the replication group of a volume; empty if no label requests a standby, or the volume has no data.
    public static Optional<StandbyGroup> of(Volume volume, View view) {
        boolean mayHaveOne = volume.standby().isPresent() || volume.labels().containsKey(Label.VOLUME_STANDBY.key());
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

    private static boolean isUnmountedWithStandby(Volume volume, View view) {
        return volume.standby().isPresent()
                && view.mounts().usersOf(volume.name()).isEmpty();
    }

    /// Groups the unmounted volumes that share the volume's standby id. Volumes stay together after the services
    /// were removed, because the stack may be deployed again.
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

    /// Returns the group's first volume that has the standby label.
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

    /// Returns the group's standby replica, if any. A volume that has just joined the group may still have a
    /// different standby.
    public Optional<Standby> standby() {
        return volumes.stream()
                .flatMap(volume ->
                        volume.standby().filter(standby -> standby.origin().equals(volume.name())).stream())
                .findFirst();
    }

    /// Returns the oldest of the volumes' copies on the standby; empty unless the standby has a copy of every
    /// volume.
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

    /// Returns whether a replication round is in progress for any volume of the group.
    public boolean isRunning() {
        return volumes.stream().anyMatch(volume -> volume.runningRound().isPresent());
    }

    /// Returns whether no service mounts the volumes any more.
    public boolean isUnused() {
        return group.services().isEmpty();
    }

    /// Returns whether the services were removed and no further replication round is needed.
    ///
    /// A standby that has a copy still gets the tasks' last writes; a standby without a copy gets none.
    public boolean isDormant() {
        return isUnused()
                && copy().map(copy -> lastWriteAt()
                                .filter(last -> !last.isAfter(copy.at()))
                                .isPresent())
                        .orElseGet(() -> !replacesCopy());
    }

    /// Returns whether a previous standby has a copy, which is kept until the current standby has a copy too.
    private boolean replacesCopy() {
        return volumes.stream()
                .flatMap(volume -> volume.standbys().previous().stream())
                .anyMatch(previous -> previous.copy().isPresent());
    }

    /// Returns whether the leader may fail the group over without a user's request. A non-admin user's label
    /// cannot accept the data loss on behalf of another stack.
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

    private boolean hasDeployersService(String stack) {
        return group.services().stream()
                .anyMatch(service -> service.isConfined()
                        && stack.equals(service.spec().labels().get(Deployment.STACK)));
    }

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

    /// Returns the total size of the group's volumes, as last measured.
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

    /// Returns why the owner node cannot serve the data; empty if the data is available, even on an impaired node.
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

    /// Returns the tasks on the owner that may write to the volumes, including those of removed services.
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

    /// Returns the period whose writes the standby may lack: from the time of the copy to the last possible write.
    ///
    /// @return whole seconds, rounded up; zero if no write is missing
    /// @throws java.util.NoSuchElementException if the standby has no complete copy
    public Duration loss(Instant now) {
        return lossSince(copy().orElseThrow().at(), now);
    }

    /// Returns the period of writes that a copy from `copiedAt` may lack, in whole seconds; see [#loss].
    public Duration lossSince(Instant copiedAt, Instant now) {
        long millis = Duration.between(copiedAt, lastWriteAt().orElse(now)).toMillis();
        return Duration.ofSeconds(Math.max(0, Math.ceilDiv(millis, 1000)));
    }

    /// Returns whether a drain of the owner moves the volumes.
    public boolean movesAtDrain() {
        return volumes.stream().noneMatch(volume -> VolumeSettings.of(volume).staysAtDrain());
    }

    /// Returns the same group with updated volume records.
    public StandbyGroup withVolumes(List<Volume> next) {
        return new StandbyGroup(group, next, interval);
    }
}
