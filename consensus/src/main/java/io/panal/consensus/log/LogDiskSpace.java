package io.panal.consensus.log;

import io.panal.kernel.system.WriteProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Checks the free disk space for a member's log. A write to a full disk destroys the file with term and vote, so the
/// member stops, or does not start, before that.
///
/// @param directory the member's directory
public record LogDiskSpace(Path directory) {
    private static final long FREE_BYTES_MIN = 48L << 20;
    /// More than the limit for stopping, so that small changes of other programs' files do not stop and start the
    /// member repeatedly.
    private static final long FREE_BYTES_TO_RESUME = 64L << 20;
    private static final int RESERVE_BYTES = 8 << 20;

    /// Returns the problem in a sentence for a user; empty if there is enough space.
    public Optional<String> findShortage() {
        return findShortageBelow(FREE_BYTES_MIN);
    }

    /// Like [#findShortage], for a member that stopped because of it.
    public Optional<String> findShortageForRestart() {
        return findShortageBelow(FREE_BYTES_TO_RESUME);
    }

    /// Returns a sentence for a user if the disk refuses writes although it has room. Blocks on a frozen disk.
    public Optional<String> findWriteFailure() {
        return WriteProbe.findFailure(directory)
                .map(reason -> "the disk of %s takes no writes: %s".formatted(directory, reason));
    }

    void requireWritableSpace() throws DiskFullException {
        Optional<String> full = findWriteFailure().or(this::findShortage);
        if (full.isPresent()) {
            throw new DiskFullException(full.get());
        }
    }

    private Optional<String> findShortageBelow(long bytes) {
        long free = freeBytes();
        return free >= bytes
                ? Optional.empty()
                : Optional.of("the disk of %s is full: %d MiB free, the swarm's log needs %d MiB"
                        .formatted(directory, free >> 20, bytes >> 20));
    }

    /// Reserves space with a file, which is deleted when the disk is full.
    void reserveSpace() throws IOException {
        if (!Files.exists(reserveFile()) && freeBytes() > FREE_BYTES_MIN + RESERVE_BYTES) {
            Files.write(reserveFile(), new byte[RESERVE_BYTES]);
        }
    }

    void releaseReserve() throws IOException {
        Files.deleteIfExists(reserveFile());
    }

    /// A directory that does not exist yet will be on its parent's file system.
    private long freeBytes() {
        Path there = directory;
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        return there.toFile().getUsableSpace();
    }

    private Path reserveFile() {
        return directory.resolve("ballast");
    }
}
