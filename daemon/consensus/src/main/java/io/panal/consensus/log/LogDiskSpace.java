package io.panal.consensus.log;

import io.panal.kernel.system.WriteProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Checks the free disk space for a member's Raft log. A write to a full disk destroys the file with the term and
/// vote, so the member stops, or does not start, before the disk is full.
///
/// @param directory the member's directory
public record LogDiskSpace(Path directory) {
    /// The free disk space below which the Raft member stops.
    private static final long FREE_BYTES_MIN = 48L << 20;
    /// The free disk space that a Raft member needs to restart after stopping for lack of space. The value exceeds
    /// the threshold for stopping, so that small fluctuations do not stop and start the member repeatedly.
    private static final long FREE_BYTES_TO_RESUME = 64L << 20;
    /// The size of the ballast file, which is deleted to free space when the disk is full.
    private static final int RESERVE_BYTES = 8 << 20;

    /// Returns an error message for the user if less than 48 MiB are free; otherwise empty.
    public Optional<String> findShortage() {
        return findShortageBelow(FREE_BYTES_MIN);
    }

    /// Returns an error message like [#findShortage], but with the higher threshold for restarting a member that a
    /// full disk has stopped.
    public Optional<String> findShortageForRestart() {
        return findShortageBelow(FREE_BYTES_TO_RESUME);
    }

    /// Returns an error message for the user if the disk rejects writes despite free space. Blocks on a frozen
    /// disk.
    public Optional<String> findWriteFailure() {
        return WriteProbe.findFailure(directory)
                .map(reason -> "the disk of %s takes no writes: %s".formatted(directory, reason));
    }

    /// Throws if the Raft log's disk rejects writes, or has less than 48 MiB free.
    void requireWritableSpace() throws DiskFullException {
        Optional<String> full = findWriteFailure().or(this::findShortage);
        if (full.isPresent()) {
            throw new DiskFullException(full.get());
        }
    }

    /// Returns an error message for the user if fewer than `bytes` are free.
    private Optional<String> findShortageBelow(long bytes) {
        long free = freeBytes();
        return free >= bytes
                ? Optional.empty()
                : Optional.of("the disk of %s is full: %d MiB free, the swarm's log needs %d MiB"
                        .formatted(directory, free >> 20, bytes >> 20));
    }

    /// Creates a ballast file of 8 MiB, if space allows. The file is deleted to free space when the disk is full.
    void reserveSpace() throws IOException {
        if (!Files.exists(reserveFile()) && freeBytes() > FREE_BYTES_MIN + RESERVE_BYTES) {
            Files.write(reserveFile(), new byte[RESERVE_BYTES]);
        }
    }

    /// Deletes the ballast file, to free 8 MiB on a full disk.
    void releaseReserve() throws IOException {
        Files.deleteIfExists(reserveFile());
    }

    /// Returns the usable bytes on the directory's file system. Uses the nearest existing parent if the directory
    /// does not exist yet.
    private long freeBytes() {
        Path there = directory;
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        return there.toFile().getUsableSpace();
    }

    /// Returns the ballast file, which holds disk space back for when the disk is full.
    private Path reserveFile() {
        return directory.resolve("ballast");
    }
}
