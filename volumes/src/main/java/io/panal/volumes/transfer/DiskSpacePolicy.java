package io.panal.volumes.transfer;

import io.panal.core.text.Sizes;
import io.panal.kernel.system.DiskSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/// Checks that a disk has room for a volume's copy. Each constant defines the reserve that must stay free, and the
/// error message.
public enum DiskSpacePolicy {
    /// The policy for the target node of a move. A copy must not take the last bytes, which the daemon needs for
    /// its own files.
    OF_TARGET("the target's disk", "free some space there (docker system prune), or choose another node"),
    /// The policy for a local copy on the volume's own disk.
    OF_SOURCE("the volume's disk", "free some space there (docker system prune)"),
    /// The free-space rule for the disk with a volume's standby replica, which is updated unattended.
    OF_STANDBY("the standby's disk", "free some space there (docker system prune)"),
    /// The free-space rule for replicated changes that are buffered on the volume's own disk while the containers
    /// are paused.
    OF_PAUSE("the volume's disk", "free some space there (docker system prune)");

    /// The disk space that a volume move must leave free on the target node.
    private static final long TARGETS_RESERVE_BYTES = 16 << 20;

    /// The description of the disk in error messages, such as "the target's disk".
    private final String disk;
    /// The advice for the user in the error message about a full disk.
    private final String remedy;

    DiskSpacePolicy(String disk, String remedy) {
        this.disk = disk;
        this.remedy = remedy;
    }

    /// Returns the bytes that a temporary copy must leave free for the running services: a tenth of the disk, and
    /// at most 4 GiB.
    public static long reserveForServices(FileStore disk) throws IOException {
        return Math.min(disk.getTotalSpace() / 10, 4L << 30);
    }

    /// Returns the bytes that a copy must leave free on a disk under this policy.
    public long reserveBytes(FileStore store) throws IOException {
        return switch (this) {
            case OF_TARGET -> TARGETS_RESERVE_BYTES;
            case OF_SOURCE -> reserveForServices(store);
            case OF_STANDBY, OF_PAUSE -> Math.max(TARGETS_RESERVE_BYTES, reserveForServices(store) / 4);
        };
    }

    /// Returns whether `bytes` more fit on the file system of `staging`, without using this policy's reserve.
    boolean hasRoom(Path staging, long bytes) throws IOException {
        FileStore store = Files.getFileStore(staging);
        return bytes <= store.getUsableSpace() - reserveBytes(store);
    }

    /// Throws [CopyRefusedException] unless `bytes` more fit on the file system of `staging`, without using this
    /// policy's reserve.
    void requireRoom(Path staging, long bytes) throws IOException {
        if (bytes > 0 && !hasRoom(staging, bytes)) {
            FileStore store = Files.getFileStore(staging);
            throw new CopyRefusedException(
                    "%s has %s free, and the copy needs %s and leaves %s free: %s"
                            .formatted(
                                    disk,
                                    Sizes.decimal(store.getUsableSpace()),
                                    Sizes.decimal(bytes),
                                    Sizes.decimal(reserveBytes(store)),
                                    remedy),
                    true);
        }
    }

    /// Returns a [CopyRefusedException] with a remedy if a failure reports a full disk, and otherwise the
    /// unchanged failure.
    IOException translateDiskFull(IOException failure) {
        return DiskSpace.isDiskFullMessage(String.valueOf(failure.getMessage()))
                ? new CopyRefusedException("%s became full during the copy: %s".formatted(disk, remedy), true)
                : failure;
    }
}
