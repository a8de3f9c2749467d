package io.panal.core.manager.turn;

import java.time.Duration;

/// The CPU time that one step of a turn may spend on work for deployers (non-admin users). The step defers the
/// remaining work.
///
/// A slice ends only between two work items. The size limits of a stack keep each item short.
public final class TimeSlice {
    /// The CPU time after which a slice is used up.
    public static final Duration LENGTH = Duration.ofMillis(5);
    /// The total CPU time of a turn's slices after which no further slice begins.
    public static final Duration TURN_MAX = Duration.ofMillis(50);

    private final CpuClock clock;
    private Duration spent = Duration.ZERO;

    TimeSlice(CpuClock clock) {
        this.clock = clock;
    }

    Duration spent() {
        return spent;
    }

    /// Returns true if the slice's CPU time is used up.
    public boolean isOver() {
        return spent.compareTo(LENGTH) >= 0;
    }

    /// Runs a work item, charges the CPU time to this slice, and returns that CPU time.
    public Duration run(Runnable work) {
        Duration cost = clock.measure(work);
        spent = spent.plus(cost);
        return cost;
    }
}
