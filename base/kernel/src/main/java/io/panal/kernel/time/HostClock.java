package io.panal.kernel.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/// Reads the host's wall clock, and detects jumps by comparison with the monotonic clock. Not thread-safe.
///
/// Resuming a suspended host also appears as a jump, because the monotonic clock stops during the suspension.
public final class HostClock {
    /// The smallest difference between the two clocks that counts as a jump. A smaller difference may be a delay
    /// of this thread between the two readings.
    private static final Duration JUMP_THRESHOLD = Duration.ofMillis(500);

    private final InstantSource wallClock;
    private final LongSupplier monotonicNanos;
    /// The wall clock's time at the previous reading.
    private Instant lastWallTime;
    /// The monotonic clock's value at the previous reading.
    private long lastNanos;
    /// The accumulated difference between wall clock and monotonic clock, still too small to be reported as a
    /// jump.
    private Duration unreportedDrift = Duration.ZERO;
    /// One reading of the wall clock.
    ///
    /// @param now the wall clock's time
    /// @param jump the amount by which the clock was set since the previous reading: negative if set back, zero
    ///     without a jump
    public record Reading(Instant now, Duration jump) {
        /// Returns whether the wall clock has jumped since the previous reading.
        public boolean isJump() {
            return !jump.isZero();
        }
    }

    public HostClock() {
        this(InstantSource.system(), System::nanoTime);
    }

    /// Returns a clock that never jumps, which starts at the epoch and advances with the monotonic clock.
    public static HostClock steady() {
        long begin = System.nanoTime();
        return new HostClock(() -> Instant.EPOCH.plusNanos(System.nanoTime() - begin), System::nanoTime);
    }

    /// Creates a clock from explicit time sources.
    ///
    /// @param monotonicNanos a monotonic clock with an arbitrary origin
    HostClock(InstantSource wallClock, LongSupplier monotonicNanos) {
        this.wallClock = wallClock;
        this.monotonicNanos = monotonicNanos;
        lastNanos = monotonicNanos.getAsLong();
        lastWallTime = wallClock.instant();
    }

    /// Returns the current time, together with any jump of at least 500 ms since the previous reading.
    public Reading read() {
        long nanosNow = monotonicNanos.getAsLong();
        Instant now = wallClock.instant();
        unreportedDrift =
                unreportedDrift.plus(Duration.between(lastWallTime, now)).minusNanos(nanosNow - lastNanos);
        lastWallTime = now;
        lastNanos = nanosNow;
        Duration jump = unreportedDrift.abs().compareTo(JUMP_THRESHOLD) < 0 ? Duration.ZERO : unreportedDrift;
        unreportedDrift = unreportedDrift.minus(jump);
        return new Reading(now, jump);
    }

    /// Returns the remaining time until an instant that was computed from the last reading. The result is correct
    /// even if the wall clock has jumped since.
    public Duration until(Instant time) {
        return Duration.between(lastWallTime, time).minusNanos(monotonicNanos.getAsLong() - lastNanos);
    }
}
