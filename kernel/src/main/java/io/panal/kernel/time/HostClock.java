package io.panal.kernel.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/// Reads the host's clock, and notices when somebody sets it, by comparing it with the monotonic clock.
///
/// The end of a suspended host's sleep looks the same, because its monotonic clock stops meanwhile. Not for
/// concurrent use.
public final class HostClock {
    /// Smaller differences may be delays of this thread between the readings of the two clocks.
    private static final Duration JUMP_THRESHOLD = Duration.ofMillis(500);

    private final InstantSource wallClock;
    private final LongSupplier monotonicNanos;
    private Instant lastWallTime;
    private long lastNanos;
    private Duration unreportedDrift = Duration.ZERO;
    /// A reading of the clock.
    ///
    /// @param now the clock's time
    /// @param jump by how much the clock was set since the previous reading; negative if it was set back, else zero
    public record Reading(Instant now, Duration jump) {
        public boolean isJump() {
            return !jump.isZero();
        }
    }

    public HostClock() {
        this(InstantSource.system(), System::nanoTime);
    }

    /// A clock that nobody can set. It begins at the epoch and shows the elapsed time.
    public static HostClock steady() {
        long begin = System.nanoTime();
        return new HostClock(() -> Instant.EPOCH.plusNanos(System.nanoTime() - begin), System::nanoTime);
    }

    /// @param monotonicNanos a monotonic clock with any beginning
    HostClock(InstantSource wallClock, LongSupplier monotonicNanos) {
        this.wallClock = wallClock;
        this.monotonicNanos = monotonicNanos;
        lastNanos = monotonicNanos.getAsLong();
        lastWallTime = wallClock.instant();
    }

    public Reading read() {
        long nanosNow = monotonicNanos.getAsLong();
        Instant now = wallClock.instant();
        unreportedDrift = unreportedDrift.plus(Duration.between(lastWallTime, now)).minusNanos(nanosNow - lastNanos);
        lastWallTime = now;
        lastNanos = nanosNow;
        Duration jump = unreportedDrift.abs().compareTo(JUMP_THRESHOLD) < 0 ? Duration.ZERO : unreportedDrift;
        unreportedDrift = unreportedDrift.minus(jump);
        return new Reading(now, jump);
    }

    /// The remaining time until an instant that was computed from the last reading, even if the clock was set
    /// since.
    public Duration until(Instant time) {
        return Duration.between(lastWallTime, time).minusNanos(monotonicNanos.getAsLong() - lastNanos);
    }
}
