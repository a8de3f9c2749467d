package io.panal.kernel.time;

import java.time.Duration;

/// Notices that pieces of a stream arrive in quick succession. Not thread-safe.
///
/// Waking a thread for each piece then costs more than handling it, so its reader had better wait for
/// [#BATCH_DELAY] and take many at once. Typed keys are slower, and are not delayed.
public final class BurstDetector {
    public static final Duration BATCH_DELAY = Duration.ofMillis(1);

    private static final long WINDOW_NANOS = 3_000_000;

    /// The times of the last pieces, as a ring.
    private final long[] arrivalNanos = new long[4];

    private long count;

    /// A piece has arrived.
    public void recordArrival() {
        arrivalNanos[(int) (count++ % arrivalNanos.length)] = System.nanoTime();
    }

    /// Whether four pieces have arrived within the last three milliseconds.
    public boolean isBurst() {
        return count >= arrivalNanos.length && System.nanoTime() - arrivalNanos[(int) (count % arrivalNanos.length)] < WINDOW_NANOS;
    }
}
