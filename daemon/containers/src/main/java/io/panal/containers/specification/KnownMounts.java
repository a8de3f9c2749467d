package io.panal.containers.specification;

import io.panal.api.Hashes;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.VolumeUse;
import io.panal.containers.plan.ContainersException;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.MountProbes;
import io.panal.kernel.system.MountTable;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Detects that a disk or network share with tasks' data is no longer mounted. A marker file records each host
/// mount point that tasks have used.
///
/// The mount point of an unmounted share or disk is an empty directory, in which a database would start from
/// scratch.
public record KnownMounts(Volumes volumes) {
    /// The directories that are exempt from the check for unmounted disks, because the system mounts and unmounts
    /// there at any time.
    private static final List<String> UNTRACKED_DIRECTORIES = List.of("/proc", "/sys", "/dev", "/run", "/tmp");

    /// Checks that the host paths behind a task's mounts are available, and records their mount points.
    ///
    /// @return whether any path of [VolumeUse#writableBindDirectory] is on a local disk of this host
    /// @throws IOException if a file system does not respond, or is no longer mounted
    public boolean checkAndRecord(List<ContainerSpec.Mount> mounts) throws IOException {
        boolean hasLocalData = false;
        for (ContainerSpec.Mount mount : mounts) {
            Optional<String> named = mount.type().equals("bind")
                    ? Optional.of(mount.source())
                    : VolumeUse.boundPath(driverOptions(mount));
            if (named.isPresent() && named.get().startsWith("/")) {
                MountProbes.requireResponsive(Path.of(named.get()));
                Path source = SingleUseThread.run(() -> resolveSymlinks(Path.of(named.get())));
                Optional<MountTable.Mount> below = MountTable.read().findMountOf(source);
                checkAndRecord(source, below.map(MountTable.Mount::mountPoint).orElse(Path.of("/")));
                hasLocalData |= VolumeUse.writableBindDirectory(mount).isPresent()
                        && below.filter(found -> !NodeStorage.Backing.isSharedType(found.type()))
                                .isPresent();
            }
        }
        return hasLocalData;
    }

    /// Returns whether any of the volumes has driver options, in which case mounting may block on a server.
    public boolean hasDriverOptions(List<ContainerSpec.Mount> mounts) throws IOException {
        for (ContainerSpec.Mount mount : mounts) {
            if (!driverOptions(mount).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /// Returns the effective driver options of a mount. The options of an existing volume override the mount's
    /// options.
    private Map<String, String> driverOptions(ContainerSpec.Mount mount) throws IOException {
        Optional<Volumes.Volume> existing =
                mount.type().equals("volume") ? volumes.find(mount.source()) : Optional.empty();
        return existing.map(Volumes.Volume::options).orElse(VolumeUse.driverOptions(mount));
    }

    /// Checks that a task could bind-mount a path, without recording the mount point. Blocks while the path's file
    /// system does not respond.
    ///
    /// @throws IOException if the path is missing, or its file system is no longer mounted
    public void requireSource(Path path) throws IOException {
        // The kernel may serve stat(2) from its cache, but not statfs(2).
        long _ = path.toFile().getTotalSpace();
        Path source = path.toRealPath();
        // The mount table is long on a busy host, and matters only below a known mount point.
        boolean isBelowKnownMount = IntStream.rangeClosed(1, source.getNameCount())
                .anyMatch(depth -> Files.exists(markerFile(Path.of("/").resolve(source.subpath(0, depth)))));
        if (isTracked(source) && isBelowKnownMount) {
            requireMounted(
                    source,
                    MountTable.read()
                            .findMountOf(source)
                            .map(MountTable.Mount::mountPoint)
                            .orElse(Path.of("/")));
        }
    }

    /// Returns whether a bind mount's source path is checked for lying on a disk or share that is no longer
    /// mounted. System directories and the daemon's data root are exempt.
    private boolean isTracked(Path source) {
        return UNTRACKED_DIRECTORIES.stream().noneMatch(source::startsWith) && !source.startsWith(volumes.dataRoot());
    }

    /// Throws if the disk or share that previously held a bind source is no longer mounted.
    ///
    /// @param mountPoint the source's current mount point; no recorded mount point may lie between this path and
    ///     the source
    private void requireMounted(Path source, Path mountPoint) throws IOException {
        for (Path above = source; above != null && !above.equals(mountPoint); above = above.getParent()) {
            if (Files.exists(markerFile(above))) {
                throw ContainersException.invalid(
                        "%s is not mounted, so %s is not the directory that earlier tasks had: mount it, or delete %s if its data has moved here"
                                .formatted(above, source, markerFile(above)));
            }
        }
    }

    /// Fails if the disk or network share that previously held the host path `source` is no longer mounted.
    /// Otherwise records the path's current mount point for later checks.
    private void checkAndRecord(Path source, Path mountPoint) throws IOException {
        if (!isTracked(source)) {
            return;
        }
        requireMounted(source, mountPoint);
        if (mountPoint.getNameCount() > 0 && !Files.exists(markerFile(mountPoint))) {
            synchronized (KnownMounts.class) {
                new DurableFile(markerFile(mountPoint)).write((mountPoint + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /// Resolves the symlinks in a path whose last components may not exist.
    private static Path resolveSymlinks(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : resolveSymlinks(parent).resolve(path.getFileName()).normalize();
    }

    /// Returns the file whose existence records that tasks have used this host mount point.
    private Path markerFile(Path mountPoint) {
        return volumes.dataRoot()
                .resolve("mount-points")
                .resolve(Hashes.hex(mountPoint.toString()).substring(0, 16));
    }
}
