package io.panal.machines.host;

import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.LoopFileSystem;
import io.panal.machines.model.MachineFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The disk image file of a machine that has a separate disk. The image is attached to a loop device while the
/// machine runs.
record DiskImage(Path file) {
    /// The longest wait for the kernel to release the image's loop device.
    private static final Duration DETACH_TIMEOUT = Duration.ofSeconds(60);
    /// The time between checks whether the image is still attached to a loop device.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    boolean exists() {
        return Files.exists(file);
    }

    /// Opens the image's mounted file system through a directory inside the machine.
    ///
    /// @param root the machine's root directory, which no symlink in `directory` can leave
    /// @throws IOException if the directory is on another disk
    LoopFileSystem openFileSystem(Path root, String directory) throws IOException {
        try (FileHandle handle = FileHandle.resolveInRoot(root, directory)) {
            return LoopFileSystem.open(handle, loopDevices());
        }
    }

    /// Waits until the kernel has detached the image from all loop devices. Mounting sooner would reuse the
    /// previous file system instance, which rejects every access after a simulated power cut.
    ///
    /// @throws MachineFailure if the image is still attached after 60 seconds
    void awaitDetached() throws IOException {
        if (exists() && !Polling.awaitCondition(() -> loopDevices().isEmpty(), DETACH_TIMEOUT, POLL_INTERVAL)) {
            throw new MachineFailure(
                    "the disk %s is still in use: unmount it, or end the programs that have its files open"
                            .formatted(file));
        }
    }

    /// Lists the image's loop devices as `MAJOR:MINOR`. losetup matches by inode, which works across mount
    /// namespaces.
    private List<String> loopDevices() throws IOException {
        var listed = HostCommand.run(List.of("losetup", "-nl", "-O", "MAJ:MIN", "-j", file.toString()), "");
        if (listed.status() != 0) {
            throw new MachineFailure("cannot list the loop devices of %s: %s".formatted(file, listed.errors()));
        }
        return listed.output().lines().map(String::strip).toList();
    }
}
