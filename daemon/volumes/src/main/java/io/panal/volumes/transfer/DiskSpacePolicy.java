package io.panal.volumes.transfer;

import io.panal.containers.watch.DiskWatch;
import io.panal.kernel.system.DiskSpace;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/// Checks that a disk has room for a volume's copy. Each constant defines the reserve that must stay free, and the
/// error message.
public enum DiskSpacePolicy {
    /// The policy for the target node of a move, which may be the only place left for the service.
    OF_TARGET("the target's disk", "free some space there (docker system prune), or choose another node"),
    /// The policy for a local copy on the volume's own disk.
    OF_SOURCE("the volume's disk", "free some space there (docker system prune)"),
    /// The free-space rule for the disk with a volume's standby replica, which is updated unattended.
    OF_STANDBY("the standby's disk", "free some space there (docker system prune)"),
    /// The free-space rule for replicated changes that are buffered on the volume's own disk while the containers
    /// are paused.
    OF_PAUSE("the volume's disk", "free some space there (docker system prune)");

    /// The disk space that every copy leaves free, even on a tiny disk.
    private static final long RESERVE_BYTES_MIN = 16 << 20;
    /// The most inodes that a copy leaves free.
    private static final long RESERVE_INODES_MAX = 10_000;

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

    /// Returns the bytes that keep a node from counting as full.
    private static long reserveForNode(FileStore disk) throws IOException {
        return Math.max(RESERVE_BYTES_MIN, Math.min(reserveForServices(disk), 2 * DiskWatch.FREE_BYTES_MIN));
    }

    /// Returns the bytes that every copy from another node leaves free.
    static long leastReserveBytes(FileStore disk) throws IOException {
        return Math.max(reserveForNode(disk), reserveForServices(disk) / 4);
    }

    /// Returns the bytes that a copy which begins now must leave free on a disk under this policy.
    public long reserveBytes(FileStore disk) throws IOException {
        // On a disk that others have filled, small rounds go on.
        long forRounds = Math.min(disk.getUsableSpace() / 2, reserveForServices(disk));
        return switch (this) {
            case OF_TARGET -> leastReserveBytes(disk);
            case OF_SOURCE -> reserveForServices(disk);
            case OF_STANDBY -> Math.max(leastReserveBytes(disk), forRounds);
            // An owner whose disk is nearly full needs its standby most.
            case OF_PAUSE -> Math.max(reserveForNode(disk), forRounds);
        };
    }

    /// Returns the bytes that a new standby may take on the disk of a directory; 0 if the disk is out of inodes.
    public static long roomForStandby(Path directory) throws IOException {
        DiskSpace disk = DiskSpace.of(directory);
        long reserve = OF_STANDBY.reserveBytes(Files.getFileStore(directory));
        return spareInodes(disk) == 0 ? 0 : Math.max(0, disk.freeBytes() - reserve);
    }

    /// Returns the number of files that a copy may create on a disk.
    static long spareInodes(DiskSpace disk) {
        return disk.inodes() <= 0 || disk.freeInodes() < 0
                ? Long.MAX_VALUE
                : Math.max(0, disk.freeInodes() - Math.min(disk.inodes() / 20, RESERVE_INODES_MAX));
    }

    /// Returns the exception for a disk without room.
    ///
    /// @param shortage the rest of a sentence about the disk
    CopyRefusedException refuse(String shortage) {
        return new CopyRefusedException("%s %s: %s".formatted(disk, shortage, remedy), true);
    }

    /// Returns a [CopyRefusedException] with a remedy if a failure reports a full disk, and otherwise the
    /// unchanged failure.
    IOException translateDiskFull(IOException failure) {
        return DiskSpace.isDiskFullMessage(String.valueOf(failure.getMessage()))
                ? refuse("became full during the copy")
                : failure;
    }
}
