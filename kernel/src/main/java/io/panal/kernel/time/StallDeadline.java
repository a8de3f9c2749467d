package io.panal.kernel.time;

import java.time.Duration;
import java.util.function.LongSupplier;

/// The end of a wait for work of unknown size: the time begins again whenever the work has advanced.
public final class StallDeadline {
    private final Duration timeout;
    private final LongSupplier progress;
    private long highestProgress;
    private Deadline deadline;

    /// @param progress a measure of the work done; only a value above all earlier ones counts, so work that begins
    ///   again and again is not waited for
    public StallDeadline(Duration timeout, LongSupplier progress) {
        this.timeout = timeout;
        this.progress = progress;
        highestProgress = progress.getAsLong();
        deadline = Deadline.after(timeout);
    }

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
