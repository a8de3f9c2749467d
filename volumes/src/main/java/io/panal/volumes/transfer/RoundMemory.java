package io.panal.volumes.transfer;

import io.panal.kernel.memory.MemoryAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Predicts the memory of a standby's next round, so that the round can wait for it before it holds any.
///
/// Only sources wait: if standbys did too, two rounds could wait for each other. One thread at a time may use it.
public final class RoundMemory {
    private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(30);
    /// The service is stopped during the last round of a handover.
    private static final Duration LAST_ROUND_QUEUE_TIMEOUT = Duration.ofSeconds(20);

    private long expectedBytes;
    private boolean isMeasured;

    /// Waits until the claim has the expected memory. Counts the files unless the previous round has succeeded.
    ///
    /// @throws IOException if these volumes can never fit
    public void reserve(MemoryAccount.Claim claim, List<Path> volumes, boolean isLast)
            throws IOException, InterruptedException {
        if (!isMeasured && !isLast) {
            long measuredBytes = measure(claim, volumes);
            expectedBytes = Math.max(expectedBytes, measuredBytes);
        }
        claim.awaitAdmission(expectedBytes + expectedBytes / 8, isLast ? LAST_ROUND_QUEUE_TIMEOUT : QUEUE_TIMEOUT);
    }

    /// Notes what a round has used. One that failed beyond its prediction may have needed much more.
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
                                bytes[0] += StandbyRoundScanner.NAME_BYTES + StandbyRoundScanner.DIRECTORY_BYTES + path.length;
                                claim.requirePossible(bytes[0]);
                            },
                            Optional.of((path, _) -> bytes[0] += StandbyRoundScanner.NAME_BYTES + path.length));
        }
        claim.requirePossible(bytes[0]);
        return bytes[0];
    }
}
