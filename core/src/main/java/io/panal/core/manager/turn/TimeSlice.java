package io.panal.core.manager.turn;

import java.time.Duration;

/// The CPU time that one step of a turn may spend on the work of deployers. The step defers the rest.
///
/// A slice ends between two pieces of work. The limits of a stack keep each piece short.
public final class TimeSlice {
    public static final Duration LENGTH = Duration.ofMillis(5);
    /// No slice begins after those of the same turn have taken so long.
    public static final Duration TURN_MAX = Duration.ofMillis(50);

    private final CpuClock clock;
    private Duration spent = Duration.ZERO;

    TimeSlice(CpuClock clock) {
        this.clock = clock;
    }

    Duration spent() {
        return spent;
    }

    public boolean isOver() {
        return spent.compareTo(LENGTH) >= 0;
    }

    /// Runs a piece of work in this slice, and returns the CPU time that it took.
    public Duration run(Runnable work) {
        Duration cost = clock.measure(work);
        spent = spent.plus(cost);
        return cost;
    }
}
