package io.panal.node.sharing;

import java.io.IOException;
import java.time.Duration;

/// Aborts a transfer from a node that is too slow to ever complete.
///
/// Counts only the time spent waiting for bytes, not the time for writing them here.
final class MinimumSpeed {
    static final Duration SPAN = Duration.ofSeconds(10);
    /// Bytes per span on a line with 100 kbit/s.
    static final int LEAST_BYTES = 128 << 10;

    private long waitedNanos;
    private long arrivedBytes;

    /// @param bytes received in this time
    void recordRead(long nanos, int bytes) throws IOException {
        waitedNanos += nanos;
        arrivedBytes += Math.max(0, bytes);
        if (waitedNanos >= SPAN.toNanos()) {
            if (arrivedBytes < LEAST_BYTES) {
                throw new IOException("the other node sent only %d bytes in %d s"
                        .formatted(arrivedBytes, Duration.ofNanos(waitedNanos).toSeconds()));
            }
            waitedNanos = 0;
            arrivedBytes = 0;
        }
    }
}
