package io.panal.kernel.time;

import java.time.Duration;
import java.util.function.LongSupplier;

/// A timeout for work of unknown size, which restarts whenever the work makes progress.
public final class StallDeadline {
    /// The time without progress after which the deadline expires.
    private final Duration timeout;
    /// Supplies a measure of the work done; each new maximum restarts the timeout.
    private final LongSupplier progress;
    /// The largest progress value so far, which must be exceeded to restart the timeout.
    private long highestProgress;
    /// The time at which the work counts as stalled, unless there is progress first.
    private Deadline deadline;

    /// Starts a deadline that expires after `timeout` without progress.
    ///
    /// @param progress a measure of the work done. Only a new maximum counts as progress, so work that keeps
    ///     starting over still times out
    public StallDeadline(Duration timeout, LongSupplier progress) {
        this.timeout = timeout;
        this.progress = progress;
        highestProgress = progress.getAsLong();
        deadline = Deadline.after(timeout);
    }

    /// Returns whether the work has made no progress for the whole timeout. Restarts the timeout if the progress
    /// has reached a new maximum.
    public boolean isOver() {
        long now = progress.getAsLong();
        if (now <= highestProgress) {
            return deadline.isOver();
        }
        highestProgress = now;
        deadline = Deadline.after(timeout);
        return false;
    }
}
