package io.panal.node.sharing;

import java.io.IOException;
import java.time.Duration;

/// Aborts a transfer from a node that is too slow to ever complete.
///
/// Counts only the time spent waiting for bytes, not the time for writing them here.
final class MinimumSpeed {
    static final Duration WINDOW = Duration.ofSeconds(10);
    /// Bytes per span on a line with 100 kbit/s.
    static final int BYTES_PER_WINDOW_MIN = 128 << 10;

    private long waitedNanos;
    private long arrivedBytes;

    /// @param bytes received in this time
    void recordRead(long nanos, int bytes) throws IOException {
        waitedNanos += nanos;
        arrivedBytes += Math.max(0, bytes);
        if (waitedNanos >= WINDOW.toNanos()) {
            if (arrivedBytes < BYTES_PER_WINDOW_MIN) {
                throw new IOException("the other node sent only %d bytes in %d s"
                        .formatted(arrivedBytes, Duration.ofNanos(waitedNanos).toSeconds()));
            }
            waitedNanos = 0;
            arrivedBytes = 0;
        }
    }
}
