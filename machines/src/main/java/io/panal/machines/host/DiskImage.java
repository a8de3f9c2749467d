package io.panal.machines.host;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.LoopFileSystem;
import io.panal.machines.model.MachineFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The image file of a machine with its own disk. It is attached to a loop device while the machine runs.
record DiskImage(Path file) {
    private static final Duration DETACH_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    boolean exists() {
        return Files.exists(file);
    }

    /// Opens the image's file system through one of its directories.
    ///
    /// @param root the root directory of the machine, which no link in `directory` can leave
    /// @throws IOException if the directory is on another disk
    LoopFileSystem openFileSystem(Path root, String directory) throws IOException {
        try (FileHandle handle = FileHandle.resolveInRoot(root, directory)) {
            return LoopFileSystem.open(handle, loopDevices());
        }
    }

    /// Waits until the kernel has detached the image. An earlier mount would get the previous file system again,
    /// which refuses each access after a power cut.
    void awaitDetached() throws IOException {
        if (exists() && !Polling.awaitCondition(() -> loopDevices().isEmpty(), DETACH_TIMEOUT, POLL_INTERVAL)) {
            throw new MachineFailure(
                    "the disk %s is still in use: unmount it, or end the programs that have its files open"
                            .formatted(file));
        }
    }

    /// Lists the image's loop devices as `MAJOR:MINOR`. losetup finds them by inode, so in any mount namespace.
    private List<String> loopDevices() throws IOException {
        var listed = HostCommand.run(List.of("losetup", "-nl", "-O", "MAJ:MIN", "-j", file.toString()), "");
        if (listed.status() != 0) {
            throw new MachineFailure("cannot list the loop devices of %s: %s".formatted(file, listed.errors()));
        }
        return listed.output().lines().map(String::strip).toList();
    }
}
