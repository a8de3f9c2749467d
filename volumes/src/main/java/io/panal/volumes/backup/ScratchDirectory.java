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
    private static final String CONFINED_MOUNT_POINT = "view/_data";

    static ScratchDirectory createIn(Path root, VolumeCommands commands) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(Files.createDirectories(root), ""), commands);
    }

    /// Returns the file that records the container and the PID of a volume's command while the command runs.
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

    /// Kills a leftover command, removes the confined mount, and deletes the directory. Completes even if the
    /// thread is interrupted.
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
        private final Deque<Closeable> open = new ArrayDeque<>();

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
