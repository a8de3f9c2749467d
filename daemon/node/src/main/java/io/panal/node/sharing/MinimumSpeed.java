package io.panal.node.sharing;

import io.panal.api.reason.PullText;
import java.io.IOException;
import java.time.Duration;

/// Aborts a download from a node that is too slow to ever complete.
///
/// Only the time spent waiting for bytes counts, and not the time for writing to the local disk.
final class MinimumSpeed {
    /// The period of read time over which a download's speed is measured.
    static final Duration WINDOW = Duration.ofSeconds(10);
    /// The minimum download speed from another node, in bytes per measurement window; corresponds to 100 kbit/s. A
    /// slower download is aborted.
    static final int BYTES_PER_WINDOW_MIN = 128 << 10;

    /// The time spent in reads during the current measurement window.
    private long waitedNanos;
    /// The bytes received during the current measurement window.
    private long arrivedBytes;

    /// Adds one read to the measured download speed, and enforces the minimum speed.
    ///
    /// @throws IOException if too few bytes have arrived in the measurement period
    void recordRead(long nanos, int bytes) throws IOException {
        waitedNanos += nanos;
        arrivedBytes += Math.max(0, bytes);
        if (waitedNanos >= WINDOW.toNanos()) {
            if (arrivedBytes < BYTES_PER_WINDOW_MIN) {
                throw new IOException(PullText.PEER_TOO_SLOW.format(
                        arrivedBytes, Duration.ofNanos(waitedNanos).toSeconds()));
            }
            waitedNanos = 0;
            arrivedBytes = 0;
        }
    }
}
