package io.panal.kernel.time;

import java.time.Duration;

/// Detects that the chunks of a stream arrive in quick succession. Not thread-safe.
///
/// Waking a thread for each chunk then costs more than handling the chunk, so the reader should wait for
/// [#BATCH_DELAY] and process a batch. Typed keys arrive more slowly, and are not delayed.
public final class BurstDetector {
    /// The time for which a reader should collect chunks during a burst.
    public static final Duration BATCH_DELAY = Duration.ofMillis(1);

    private static final long WINDOW_NANOS = 3_000_000;

    /// A ring buffer with the arrival times of the last chunks.
    private final long[] arrivalNanos = new long[4];

    private long count;

    /// Records that a chunk of the stream has just arrived.
    public void recordArrival() {
        arrivalNanos[(int) (count++ % arrivalNanos.length)] = System.nanoTime();
    }

    /// Returns whether four chunks have arrived within the last three milliseconds.
    public boolean isBurst() {
        return count >= arrivalNanos.length
                && System.nanoTime() - arrivalNanos[(int) (count % arrivalNanos.length)] < WINDOW_NANOS;
    }
}
