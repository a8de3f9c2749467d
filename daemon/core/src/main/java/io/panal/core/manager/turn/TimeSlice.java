package io.panal.core.manager.turn;

import java.time.Duration;

/// The CPU time that one step of a turn may spend on work for deployers. The step defers the remaining work.
///
/// A slice ends only between two work items. The size limits of a stack keep each item short.
public final class TimeSlice {
    /// The CPU time that a reconciliation step may spend on deployers' work before deferring the rest.
    public static final Duration LENGTH = Duration.ofMillis(5);
    /// Limits the total CPU time that one turn spends on deployers' work. No further time slice begins once the
    /// limit is reached.
    public static final Duration TURN_MAX = Duration.ofMillis(50);

    /// Measures the CPU time of each work item.
    private final CpuClock clock;
    /// The CPU time that this reconciliation step has spent on deployers' work so far.
    private Duration spent = Duration.ZERO;

    TimeSlice(CpuClock clock) {
        this.clock = clock;
    }

    /// Returns how much of this CPU time budget has been used.
    Duration spent() {
        return spent;
    }

    /// Returns true if this reconciliation step has used up its CPU time budget for deployers' work.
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
