package io.panal.kernel.time;

import java.time.Duration;

/// The end of a wait, measured by the monotonic clock.
public final class Deadline {
    /// Longer than any process lives; much longer durations would overflow.
    private static final Duration LONGEST_WAIT = Duration.ofDays(10_000);

    private final long expiryNanos;

    private Deadline(long expiryNanos) {
        this.expiryNanos = expiryNanos;
    }

    /// @param wait the time from now; 0 or a negative duration is over at once
    public static Deadline after(Duration wait) {
        return new Deadline(System.nanoTime() + (wait.compareTo(LONGEST_WAIT) < 0 ? wait : LONGEST_WAIT).toNanos());
    }

    /// @return the remaining time; zero or negative if it is over
    public Duration remaining() {
        return Duration.ofNanos(expiryNanos - System.nanoTime());
    }

    public boolean isOver() {
        return expiryNanos - System.nanoTime() <= 0;
    }

    @Override
    public String toString() {
        return "in " + remaining();
    }
}
