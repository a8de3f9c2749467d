package io.panal.kernel.time;

import java.time.Duration;

/// Measures elapsed time by the monotonic clock.
public final class Stopwatch {
    private final long startNanos = System.nanoTime();

    private Stopwatch() {}

    public static Stopwatch start() {
        return new Stopwatch();
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    public boolean hasReached(Duration duration) {
        return elapsed().compareTo(duration) >= 0;
    }
}
