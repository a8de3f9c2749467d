package io.panal.kernel.time;

import java.time.Duration;

/// Measures elapsed time by the monotonic clock.
public final class Stopwatch {
    /// The value of `System.nanoTime()` when the stopwatch was started.
    private final long startNanos = System.nanoTime();

    private Stopwatch() {}

    /// Returns a new stopwatch that measures from now.
    public static Stopwatch start() {
        return new Stopwatch();
    }

    /// Returns the time since the stopwatch was started.
    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /// Returns whether at least `duration` has passed since the stopwatch was started.
    public boolean hasReached(Duration duration) {
        return elapsed().compareTo(duration) >= 0;
    }
}
