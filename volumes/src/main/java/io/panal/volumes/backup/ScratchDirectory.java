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

/// The temporary files of one backup, restore or check. Closing removes them.
///
/// @param path a directory on the volumes' file system
record ScratchDirectory(Path path, VolumeCommands commands) implements Closeable {
    private static final String CONFINED_MOUNT_POINT = "view/_data";

    static ScratchDirectory createIn(Path root, VolumeCommands commands) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(Files.createDirectories(root), ""), commands);
    }

    /// Names the process of a command while that runs.
    DurableFile pidFile() {
        return new DurableFile(path.resolve("process"));
    }

    /// Shows a tree in a mount where the kernel follows no link and opens no device. restic goes by paths, so a
    /// container could otherwise swap in a link to the host's files, and find them in its volume after a restore.
    ///
    /// @param access `ro` or `rw`
    Path mountConfined(Path tree, String access) throws IOException {
        Path view = Files.createDirectories(path.resolve(CONFINED_MOUNT_POINT)).toRealPath();
        HostMounts.mount("none", tree.toString(), view, List.of("bind", access, "nodev", "nosymfollow"));
        return view;
    }

    /// An interrupt does not prevent it.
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

    /// Closes what was added, the last first, and all of it even if one fails.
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
