package io.panal.volumes.backup;

import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.SingleUseThread;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The directory for the temporary files of a backup, restore or check, which [#close] deletes.
///
/// @param path a directory on the volumes' file system
record ScratchDirectory(Path path, VolumeCommands commands) implements Closeable {
    /// The relative path at which a volume's data is bind-mounted with `nosymfollow` for restic.
    private static final String CONFINED_MOUNT_POINT = "view/_data";

    /// Creates a uniquely named temporary directory below `root`, for one backup, restore or check.
    static ScratchDirectory createIn(Path root, VolumeCommands commands) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(Files.createDirectories(root), ""), commands);
    }

    /// Returns the file that lets the cleanup kill a leftover command of a backup, restore or check. The file
    /// holds the command's container and PID while the command runs.
    DurableFile pidFile() {
        return new DurableFile(path.resolve("process"));
    }

    /// Bind-mounts a directory tree with `nosymfollow` and `nodev`, and returns the mount point.
    ///
    /// restic accesses files by path, so a container could otherwise swap in a symlink to the host's files, and
    /// find these files in the volume after a restore.
    ///
    /// @param access the mount option `ro` or `rw`
    Path mountConfined(Path tree, String access) throws IOException {
        Path view = Files.createDirectories(path.resolve(CONFINED_MOUNT_POINT)).toRealPath();
        HostMounts.mount("none", tree.toString(), view, List.of("bind", access, "nodev", "nosymfollow"));
        return view;
    }

    /// Deletes the temporary directory, after killing any leftover command and unmounting the mount point inside.
    /// Completes even if the thread is interrupted.
    @Override
    public void close() throws IOException {
        boolean _ = SingleUseThread.run(() -> {
            if (Files.isDirectory(path)) {
                commands.killLeftoverCommand(pidFile());
                HostMounts.unmount(path.toRealPath().resolve(CONFINED_MOUNT_POINT));
            }
            Subvolumes.delete(path);
            return true;
        });
    }

    /// Collects resources, and closes all in reverse order, even if closing a resource fails.
    static final class ResourceStack implements Closeable {
        /// The resources that remain to be closed, newest first.
        private final Deque<Closeable> open = new ArrayDeque<>();

        /// Registers a resource to be closed with this stack, and returns the resource.
        <T extends Closeable> T add(T resource) {
            open.push(resource);
            return resource;
        }

        @Override
        public void close() throws IOException {
            if (!open.isEmpty()) {
                try {
                    open.pop().close();
                } finally {
                    close();
                }
            }
        }
    }
}
