package io.panal.volumes.docker;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Renames a volume's directory, even between two mounts of the same file system, which the system call `rename`
/// rejects. Uses a mount that contains both paths.
record DirectoryRenamer(MountTable table) {
    /// A position in a file system, independent of any mount point.
    ///
    /// @param path the path from the root of the file system
    private record Location(String device, Path path) {
        /// Returns whether this file system location lies in the subtree that the mount exposes.
        boolean isIn(MountTable.Mount mount) {
            return mount.device().equals(device) && path.startsWith(mount.root());
        }

        /// Returns the absolute path at which this location is visible through the mount.
        Path pathUnder(MountTable.Mount mount) {
            return mount.mountPoint().resolve(mount.root().relativize(path));
        }
    }

    /// The source and the destination of a rename, both expressed under the same mount.
    private record RenamePaths(Path from, Path to) {}

    /// Creates a renamer from this process's current mount table.
    static DirectoryRenamer read() throws IOException {
        return new DirectoryRenamer(MountTable.read());
    }

    /// Returns the reason why `from` cannot be renamed to `to`: a symlink, a nested mount, or different file
    /// systems. Neither directory needs to exist.
    Optional<String> findObstacle(Path from, Path to) throws IOException {
        for (Path data : List.of(from, to)) {
            Path real = resolveParentSymlinks(data);
            if (Files.isSymbolicLink(data)
                    || table.mounts().stream()
                            .anyMatch(mount -> mount.mountPoint().startsWith(real))) {
                return Optional.of("%s is a link or has a mount: give the service a bind mount of the real directory"
                        .formatted(data));
            }
        }
        // Subvolumes of btrfs share a mount, and differ in their device.
        boolean isPossible =
                findCommonMountPaths(from, to).isPresent() && parentDevice(from).equals(parentDevice(to));
        return isPossible
                ? Optional.empty()
                : Optional.of(
                        "%s and %s are on different file systems, and nothing is copied: put Panal's data-root on Docker's file system, or copy the files with `cp -a` into a volume that you create"
                                .formatted(from, to));
    }

    /// Renames a directory atomically, and fsyncs both parents so that the change survives a power failure.
    /// Replaces at most an empty directory.
    void rename(Path from, Path to) throws IOException {
        RenamePaths route = findCommonMountPaths(from, to).orElse(new RenamePaths(from, to));
        Files.move(route.from(), route.to(), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.flush(to.resolveSibling(""));
        DurableFile.flush(from.resolveSibling(""));
    }

    /// Checks the mount tables of all processes for a directory. The kernel's tables also reveal bind mounts, and
    /// containers that have outlived their daemon.
    ///
    /// @throws IOException if a process has the directory or a subdirectory mounted
    void requireNotMounted(Path data) throws IOException {
        Location location = location(data);
        Set<Path> seen = new HashSet<>();
        for (Path process : Directories.list(Path.of("/proc"))) {
            if (mounts(process, seen).stream()
                    .anyMatch(mount -> mount.device().equals(location.device())
                            && mount.root().startsWith(location.path()))) {
                throw new IOException("process %s has it mounted: stop its container, or unmount it"
                        .formatted(process.getFileName()));
            }
        }
    }

    /// Returns the mounts of a `/proc/PID` entry. Returns an empty list if the mount namespace was already seen,
    /// or the process has exited.
    private static List<MountTable.Mount> mounts(Path process, Set<Path> seenNamespaces) {
        if (!Character.isDigit(String.valueOf(process.getFileName()).charAt(0))) {
            return List.of();
        }
        try {
            Path namespace = Files.readSymbolicLink(process.resolve("ns/mnt"));
            List<MountTable.Mount> mounts = seenNamespaces.contains(namespace)
                    ? List.of()
                    : MountTable.read(process.resolve("mountinfo")).mounts();
            seenNamespaces.add(namespace);
            return mounts;
        } catch (IOException _) {
            // The process has ended.
            return List.of();
        }
    }

    /// Expresses both paths under a single mount, as `rename` requires. Returns empty if no mount exposes both.
    private Optional<RenamePaths> findCommonMountPaths(Path from, Path to) throws IOException {
        Location source = location(from);
        Location target = location(to);
        return table.mounts().stream()
                .filter(mount -> Stream.of(source, target)
                        .allMatch(end -> end.isIn(mount)
                                && table.findMountOf(end.pathUnder(mount)).equals(Optional.of(mount))))
                .max(Comparator.comparingInt(mount -> mount.root().getNameCount()))
                .map(mount -> new RenamePaths(source.pathUnder(mount), target.pathUnder(mount)));
    }

    /// Resolves a path to a device and a path from the root of that file system.
    private Location location(Path data) throws IOException {
        Path real = resolveParentSymlinks(data);
        MountTable.Mount mount =
                table.findMountOf(real).orElseThrow(() -> new IOException(real + " is on no known mount"));
        return new Location(
                mount.device(), mount.root().resolve(mount.mountPoint().relativize(real)));
    }

    /// Returns the device number of the path's nearest existing ancestor.
    private static Object parentDevice(Path path) throws IOException {
        return Files.getAttribute(existingParent(path), "unix:dev");
    }

    /// Resolves the symlinks in the path's existing ancestors, but not in the last component.
    private static Path resolveParentSymlinks(Path path) throws IOException {
        Path parent = existingParent(path);
        return parent.toRealPath().resolve(parent.relativize(path));
    }

    /// Returns the path's nearest ancestor that exists.
    private static Path existingParent(Path path) {
        Path parent = path.resolveSibling("");
        return Files.exists(parent) ? parent : existingParent(parent);
    }
}
