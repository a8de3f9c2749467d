package io.panal.volumes.transfer;

import io.panal.kernel.memory.MemoryAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Predicts the heap memory for the next volume replication pass, so that the pass can reserve the whole amount at
/// once. Not thread-safe.
///
/// Only sending nodes wait for memory. If receiving nodes waited too, two passes could deadlock.
public final class RoundMemory {
    /// The longest time for which a regular volume replication pass waits for memory.
    private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(30);
    /// Limits the wait for memory in the final replication pass before a volume changes nodes. The service is
    /// stopped during that pass.
    private static final Duration LAST_ROUND_QUEUE_TIMEOUT = Duration.ofSeconds(20);

    /// The predicted heap memory for the next volume replication pass.
    private long expectedBytes;
    /// Indicates that the last replication pass succeeded and so gave a measured memory usage. Otherwise the usage
    /// is estimated by counting the volume's files.
    private boolean isMeasured;

    /// Reserves the heap memory for a volume replication pass, and waits if necessary. Reserves the estimate plus
    /// an eighth. Unless the previous pass has succeeded, first counts the volumes' files for the estimate.
    ///
    /// @param isLast whether this is the final pass before the volumes change nodes, which skips counting and
    ///     waits only briefly
    /// @throws IOException if these volumes can never fit into memory
    public void reserve(MemoryAccount.Claim claim, List<Path> volumes, boolean isLast)
            throws IOException, InterruptedException {
        if (!isMeasured && !isLast) {
            long measuredBytes = measure(claim, volumes);
            expectedBytes = Math.max(expectedBytes, measuredBytes);
        }
        claim.awaitAdmission(expectedBytes + expectedBytes / 8, isLast ? LAST_ROUND_QUEUE_TIMEOUT : QUEUE_TIMEOUT);
    }

    /// Updates the memory estimate for the next volume replication pass to the peak usage of the finished pass.
    ///
    /// If the pass failed after exceeding the old estimate, uses twice the peak, because the pass may have needed
    /// much more.
    public void recordRound(MemoryAccount.Claim claim, boolean hasSucceeded) {
        long peakBytes = claim.peakBytes();
        expectedBytes = hasSucceeded || peakBytes <= expectedBytes ? peakBytes : 2 * peakBytes;
        isMeasured = hasSucceeded;
    }

    /// Walks the volumes, and estimates the heap bytes for a replication pass. Throws if that much can never be
    /// reserved.
    private static long measure(MemoryAccount.Claim claim, List<Path> volumes) throws IOException {
        long[] bytes = {0};
        for (Path volume : volumes) {
            new VolumeTree(volume)
                    .walk(
                            (path, _) -> {
                                bytes[0] += StandbyRoundScanner.NAME_BYTES
                                        + StandbyRoundScanner.DIRECTORY_BYTES
                                        + path.length;
                                claim.requirePossible(bytes[0]);
                            },
                            Optional.of((path, _) -> bytes[0] += StandbyRoundScanner.NAME_BYTES + path.length));
        }
        claim.requirePossible(bytes[0]);
        return bytes[0];
    }
}
