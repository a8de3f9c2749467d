package io.panal.kernel.time;

import java.time.Duration;

/// Detects that the chunks of a stream arrive in quick succession. Not thread-safe.
///
/// Waking a thread for each chunk then costs more than handling the chunk, so the reader should wait for
/// [#BATCH_DELAY] and process a batch. Typed keys arrive more slowly, and are not delayed.
public final class BurstDetector {
    /// The time for which a reader should collect chunks during a burst.
    public static final Duration BATCH_DELAY = Duration.ofMillis(1);

    /// The time within which four chunks of a stream must arrive to count as a burst.
    private static final long WINDOW_NANOS = 3_000_000;

    /// A ring buffer with the arrival times of the last chunks.
    private final long[] arrivalNanos = new long[4];

    /// The total number of chunks that have arrived on the stream.
    private long count;

    /// Records that a chunk of the stream has just arrived.
    public void recordArrival() {
        arrivalNanos[(int) (count++ % arrivalNanos.length)] = System.nanoTime();
    }

    /// Returns whether a stream's data is arriving in a burst, defined as four chunks within the last three
    /// milliseconds.
    public boolean isBurst() {
        return count >= arrivalNanos.length
                && System.nanoTime() - arrivalNanos[(int) (count % arrivalNanos.length)] < WINDOW_NANOS;
    }
}
