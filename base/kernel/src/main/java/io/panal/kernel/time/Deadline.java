package io.panal.kernel.time;

import java.time.Duration;

/// The time at which a timeout expires, measured by the monotonic clock.
public final class Deadline {
    /// The cap for timeouts, which is longer than any process lives. Much longer durations would overflow as
    /// nanoseconds.
    private static final Duration LONGEST_WAIT = Duration.ofDays(10_000);

    /// The value of `System.nanoTime()` at which the deadline expires.
    private final long expiryNanos;

    private Deadline(long expiryNanos) {
        this.expiryNanos = expiryNanos;
    }

    /// Creates a deadline that expires after a timeout.
    ///
    /// @param wait the time from now; zero or a negative duration expires at once
    public static Deadline after(Duration wait) {
        return new Deadline(System.nanoTime() + (wait.compareTo(LONGEST_WAIT) < 0 ? wait : LONGEST_WAIT).toNanos());
    }

    /// Returns the time until the deadline; zero or negative after expiry.
    public Duration remaining() {
        return Duration.ofNanos(expiryNanos - System.nanoTime());
    }

    /// Returns whether the deadline has expired.
    public boolean isOver() {
        return expiryNanos - System.nanoTime() <= 0;
    }

    @Override
    public String toString() {
        return "in " + remaining();
    }
}
