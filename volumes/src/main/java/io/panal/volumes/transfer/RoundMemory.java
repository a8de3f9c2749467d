package io.panal.volumes.transfer;

import io.panal.kernel.memory.MemoryAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Predicts the memory that a standby's next replication round needs, so that the round can wait for the whole
/// amount before holding any. Not thread-safe.
///
/// Only sources wait: if standbys waited too, two rounds could deadlock.
public final class RoundMemory {
    private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(30);
    /// Limits the wait for memory in the last round of a handover, during which the service is stopped.
    private static final Duration LAST_ROUND_QUEUE_TIMEOUT = Duration.ofSeconds(20);

    private long expectedBytes;
    private boolean isMeasured;

    /// Waits until the claim has the predicted memory plus an eighth. Counts the volumes' files first, unless the
    /// previous round has succeeded.
    ///
    /// @param isLast whether this is the last round of a handover, which skips counting and waits only briefly
    /// @throws IOException if these volumes can never fit into memory
    public void reserve(MemoryAccount.Claim claim, List<Path> volumes, boolean isLast)
            throws IOException, InterruptedException {
        if (!isMeasured && !isLast) {
            long measuredBytes = measure(claim, volumes);
            expectedBytes = Math.max(expectedBytes, measuredBytes);
        }
        claim.awaitAdmission(expectedBytes + expectedBytes / 8, isLast ? LAST_ROUND_QUEUE_TIMEOUT : QUEUE_TIMEOUT);
    }

    /// Makes a round's peak memory the next prediction. Doubles the value for a round that failed above the
    /// prediction, which may have needed much more.
    public void recordRound(MemoryAccount.Claim claim, boolean hasSucceeded) {
        long peakBytes = claim.peakBytes();
        expectedBytes = hasSucceeded || peakBytes <= expectedBytes ? peakBytes : 2 * peakBytes;
        isMeasured = hasSucceeded;
    }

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
