package io.panal.containers.watch;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.HostText;
import io.panal.api.reason.Remedy;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.VolumeMounts;
import io.panal.containers.watch.DiskProbe.Result;
import io.panal.containers.watch.DiskProbe.Step;
import io.panal.kernel.system.DiskSpace;
import io.panal.kernel.system.MountProbes;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Monitors the data root's disk with test writes, and probes the other file systems that containers mount. Only a
/// single thread may run the checks.
public final class DiskWatch {
    /// The free space below which a disk counts as full. A manager halted by a full disk resumes once this much is
    /// free.
    public static final long FREE_BYTES_MIN = 64 << 20;
    /// The number of free inodes below which a disk counts as exhausted; a container needs a few dozen.
    private static final long FREE_INODES_MIN = 100;
    /// The divisor for the warning threshold: a disk with less than 1/20 of its space or inodes free is reported,
    /// because the next image may fill the disk.
    private static final int FREE_SPACE_DIVISOR = 20;
    /// The longest time that a check waits for disk probes before using the previous results.
    private static final Duration RESULT_TIMEOUT = Duration.ofMillis(500);

    /// The time for which a path is still probed after its container has exited. A database exits when the disk
    /// fails, so probing must continue while the task is replaced.
    private static final Duration RETENTION = Duration.ofSeconds(40);

    /// The host's containers, whose mounts are probed.
    private final Containers containers;
    /// The daemon's persistent directory, whose disk is probed with test writes.
    private final Path dataRoot;
    /// The daemon's runtime directory, whose files are not probed.
    private final Path execRoot;
    /// Tests the data root's disk for free space, stalls and failed writes.
    private final DiskProbe dataRootProbe;
    /// The probes of the containers' volumes and bind mounts, by host path.
    private final Map<Path, WatchedMount> mounts = new TreeMap<>();

    /// A host path that containers mount, and whose file system gets health probes. `lastStep` sets how thorough
    /// each probe is, and probing stops at `expiry`.
    private record WatchedMount(DiskProbe probe, Step lastStep, Deadline expiry) {}

    /// Creates a monitor for the data root and the containers' mounts.
    ///
    /// @param execRoot the exec root, whose files are not probed
    public DiskWatch(Containers containers, Path dataRoot, Path execRoot) {
        this.containers = containers;
        this.dataRoot = dataRoot;
        this.execRoot = execRoot;
        dataRootProbe = new DiskProbe(dataRoot);
    }

    /// Returns a critical condition if the last probe of the data root is still blocked after its timeout.
    /// Thread-safe, because such a stall also blocks the other checks.
    public Optional<Condition> findStall() {
        return dataRootProbe
                .overdueStep()
                .map(open -> (open.step() == Step.ENTER
                                ? Condition.critical(
                                        Kind.DISK, frozenMessage(dataRoot), Remedy.THAW_DISK.text(dataRoot))
                                : Condition.critical(
                                        Kind.DISK, HostText.DISK_SILENT.format(dataRoot), Remedy.CHECK_DISK.text()))
                        .withSubject(Condition.STALL)
                        .withSince(open.since()));
    }

    /// Probes the data root's disk with a write, and returns conditions for low space, low inodes or failed
    /// writes. Waits at most 500 ms.
    public List<Condition> checkDataRoot() {
        dataRootProbe.start(Step.WRITE);
        Optional<Result> result = dataRootProbe.awaitResult(Deadline.after(RESULT_TIMEOUT));
        if (result.isEmpty()) {
            return List.of();
        }
        List<Condition> found = result.get().space().bytes() == 0
                ? List.of()
                : spaceConditions(dataRoot, result.get().space());
        return result.get().error().isEmpty() || found.stream().anyMatch(Condition::hindersTasks)
                ? found
                : List.of(Condition.critical(
                                Kind.DISK,
                                HostText.DISK_UNWRITABLE.format(
                                        dataRoot, result.get().error().orElseThrow()),
                                Remedy.REPAIR_DISK.text())
                        .withSubject(result.get().hasFailed() ? Condition.UNWRITABLE : ""));
    }

    /// Probes the file systems that running containers mount, except the data root's, and returns a condition for
    /// each unhealthy file system.
    ///
    /// These conditions are never critical: a deployer who fills a volume must not take the node out of a load
    /// balancer.
    public List<Condition> checkMounts() throws IOException {
        Deadline now = Deadline.after(Duration.ZERO);
        Set<Object> devices = new HashSet<>();
        dataRootProbe.awaitResult(now).ifPresent(result -> devices.add(result.device()));
        Set<Path> foreign = refreshWatchedMounts();
        mounts.forEach((path, mount) -> {
            if (foreign.contains(path)
                    || mount.probe()
                            .awaitResult(now)
                            .filter(result -> devices.contains(result.device()))
                            .isEmpty()) {
                mount.probe().start(mount.lastStep());
            }
        });
        Deadline end = Deadline.after(RESULT_TIMEOUT);
        Map<Path, Condition> found = new TreeMap<>();
        MountProbes.unresponsivePaths(Duration.ofSeconds(10))
                .forEach(path -> found.put(path, timeoutWarning(path, Step.ASK)));
        mounts.forEach((path, mount) -> {
            Optional<Result> result = mount.probe().awaitResult(end);
            if (result.isEmpty() || devices.add(result.get().device())) {
                mount.probe()
                        .overdueStep()
                        .map(open -> timeoutWarning(path, open.step()))
                        .or(() -> result.flatMap(known -> findMountCondition(path, known)))
                        .ifPresent(condition -> found.put(path, condition));
            }
        });
        return found.entrySet().stream()
                .map(entry -> entry.getValue().withSubject(entry.getKey().toString()))
                .toList();
    }

    /// Updates which host paths get disk health probes, from the mounts of the running containers.
    ///
    /// @return the paths that may be on a file system other than the data root's
    private Set<Path> refreshWatchedMounts() throws IOException {
        Set<Path> foreign = new HashSet<>();
        Map<Path, Step> used = new HashMap<>();
        for (Container container : containers.list()) {
            for (MountPlan mount :
                    container.state().isRunning() ? container.plan().mounts() : List.<MountPlan>of()) {
                Optional<Path> elsewhere =
                        VolumeMounts.possiblyRemotePath(mount).filter(path -> !path.startsWith(execRoot));
                elsewhere.ifPresent(foreign::add);
                if (mount instanceof MountPlan.Volume volume && !volume.readOnly()) {
                    used.put(elsewhere.orElse(Path.of(volume.source())), Step.ENTER);
                } else if (mount instanceof MountPlan.Bind bind && !bind.readOnly()) {
                    elsewhere.ifPresent(path -> used.put(path, Step.ENTER));
                }
            }
        }
        foreign.forEach(path -> used.putIfAbsent(path, Step.ASK));
        used.forEach((path, last) -> mounts.compute(
                path,
                (_, known) -> new WatchedMount(
                        known == null ? new DiskProbe(path) : known.probe(), last, Deadline.after(RETENTION))));
        mounts.values()
                .removeIf(mount ->
                        mount.expiry().isOver() && mount.probe().overdueStep().isEmpty());
        return foreign;
    }

    /// Creates the warning for a file system whose health check hangs. The step at which the check hangs
    /// determines whether the file system is reported as frozen or as unresponsive.
    private static Condition timeoutWarning(Path path, Step step) {
        return step == Step.ENTER
                ? Condition.warning(Kind.VOLUMES, frozenMessage(path), Remedy.THAW_DISK.text(path))
                : Condition.warning(
                        Kind.VOLUMES, HostText.FILE_SYSTEM_SILENT.format(path), Remedy.RESTORE_SHARE.text());
    }

    /// Returns the user's message for a frozen file system, on which all writes block.
    private static String frozenMessage(Path path) {
        return HostText.DISK_FROZEN.format(path);
    }

    /// Reports a mounted file system that fails, is read-only, or is low on space or inodes; empty if healthy.
    private static Optional<Condition> findMountCondition(Path path, Result result) {
        DiskSpace space = result.space();

        if (result.error().isPresent()) {
            return Optional.of(Condition.warning(
                    Kind.VOLUMES,
                    HostText.MOUNT_FAILS.format(path, result.error().orElseThrow()),
                    Remedy.RESTORE_SHARE.text()));
        }
        if (space.isReadOnly()) {
            return Optional.of(
                    result.wasWritable()
                            ? Condition.warning(
                                    Kind.VOLUMES,
                                    HostText.MOUNT_BECAME_READ_ONLY.format(path),
                                    Remedy.REPAIR_DISK.text())
                            : Condition.note(
                                    Kind.VOLUMES, HostText.MOUNT_READ_ONLY.format(path), Remedy.REPAIR_DISK.text()));
        }
        if (space.freeBytes() < space.bytes() / FREE_SPACE_DIVISOR) {
            return Optional.of(Condition.warning(
                    Kind.VOLUMES,
                    HostText.MOUNT_NEARLY_FULL.format(path, 100 - 100 * space.freeBytes() / space.bytes()),
                    Remedy.FREE_SPACE.text(path)));
        }
        // CephFS has no fixed number of inodes, and shows -1 as free.
        return space.freeInodes() >= 0
                        && space.freeInodes() < Math.min(FREE_INODES_MIN, space.inodes() / FREE_SPACE_DIVISOR)
                ? Optional.of(Condition.warning(
                        Kind.VOLUMES, HostText.MOUNT_LACKS_INODES.format(path), Remedy.FREE_INODES.text(path)))
                : Optional.empty();
    }

    /// Returns conditions for a data root that is read-only or low on space or inodes.
    ///
    /// The suggested remedy deletes only data that can be recreated; `docker system prune` would remove stopped
    /// containers.
    private static List<Condition> spaceConditions(Path data, DiskSpace space) {
        String spaceRemedy = Remedy.FREE_SPACE.text(data);
        List<Condition> found = new ArrayList<>();
        if (space.isReadOnly()) {
            found.add(Condition.critical(Kind.DISK, HostText.DISK_READ_ONLY.format(data), Remedy.REPAIR_DISK.text())
                    .withSubject(Condition.UNWRITABLE));
        } else if (space.freeBytes() < FREE_BYTES_MIN) {
            found.add(Condition.critical(
                    Kind.DISK, HostText.DISK_FULL.format(data, space.freeBytes() >> 20), spaceRemedy));
        } else if (space.freeBytes() < space.bytes() / FREE_SPACE_DIVISOR) {
            found.add(Condition.warning(
                    Kind.DISK,
                    HostText.DISK_NEARLY_FULL.format(data, 100 - 100 * space.freeBytes() / space.bytes()),
                    spaceRemedy));
        }
        if (space.freeInodes() < space.inodes() / FREE_SPACE_DIVISOR) {
            String cause = HostText.DISK_LACKS_INODES.format(data, space.freeInodes(), space.inodes());
            String inodeRemedy = Remedy.FREE_INODES.text(data);
            found.add((space.freeInodes() < FREE_INODES_MIN
                            ? Condition.critical(Kind.DISK, cause, inodeRemedy)
                            : Condition.warning(Kind.DISK, cause, inodeRemedy))
                    .withSubject("inodes"));
        }
        return found;
    }
}
