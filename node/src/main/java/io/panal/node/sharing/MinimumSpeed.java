package io.panal.node.sharing;

import java.io.IOException;
import java.time.Duration;

/// Aborts a download from a node that is too slow to ever complete.
///
/// Only the time spent waiting for bytes counts, and not the time for writing to the local disk.
final class MinimumSpeed {
    static final Duration WINDOW = Duration.ofSeconds(10);
    /// The bytes that must arrive in each window, which corresponds to 100 kbit/s.
    static final int BYTES_PER_WINDOW_MIN = 128 << 10;

    private long waitedNanos;
    private long arrivedBytes;

    /// Records the duration and size of one read.
    ///
    /// @throws IOException if too few bytes have arrived in the window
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
