package io.panal.api;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/// A startup timeout that is extended whenever the awaited operation makes progress, because no fixed time suits
/// both fast and slow hosts.
///
/// Progress is a state that was not seen before, so cycling through states does not count. The wait ends after an
/// hour in any case. Not thread-safe; use a new instance for each wait.
public final class ProgressTimeout {
    /// The time after which the wait ends even if there is still progress.
    private static final Duration TOTAL_TIMEOUT = Duration.ofHours(1);
    /// The interval between "still waiting" messages.
    private static final Duration REMINDER_INTERVAL = Duration.ofSeconds(10);

    /// The longest wait without progress.
    private final Duration stallTimeout;
    /// A monotonic clock, in nanoseconds.
    private final LongSupplier nanoClock;
    /// The monotonic clock's reading when the wait began.
    private final long startNanos;
    /// The states observed so far during the wait; only a new state counts as progress.
    private final Set<Object> seenStates = new LinkedHashSet<>();
    /// The time of the latest progress, relative to the start of the wait.
    private Duration lastProgressAt = Duration.ZERO;
    /// The time of the latest "still waiting" message, relative to the start of the wait.
    private Duration lastReminderAt = Duration.ZERO;

    /// Starts the timeout.
    ///
    /// @param stallTimeout the longest wait without progress
    /// @param nanoClock a monotonic clock, in nanoseconds
    public ProgressTimeout(Duration stallTimeout, LongSupplier nanoClock) {
        this.stallTimeout = stallTimeout;
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /// Returns whether the wait for a startup has timed out. A state not seen before counts as progress, and
    /// extends the timeout.
    ///
    /// @param state the startup's current state, compared by `equals`; must be coarse enough not to change while
    ///     the startup is idle
    public boolean isOver(Object state) {
        Duration now = elapsed();
        if (seenStates.add(state)) {
            lastProgressAt = now;
        }
        return now.minus(lastProgressAt).compareTo(stallTimeout) > 0 || now.compareTo(TOTAL_TIMEOUT) > 0;
    }

    /// Returns whether the caller should print a "still waiting" message: true once every ten seconds, starting
    /// after the first ten.
    public boolean isReminderDue() {
        Duration now = elapsed();
        boolean isDue = now.minus(lastReminderAt).compareTo(REMINDER_INTERVAL) >= 0;
        if (isDue) {
            lastReminderAt = now;
        }
        return isDue;
    }

    /// Returns the time since the wait began.
    public Duration elapsed() {
        return Duration.ofNanos(nanoClock.getAsLong() - startNanos);
    }

    /// Returns the ending of a timeout message, such as `after 75 s, the last 60 s without progress`.
    public String describeElapsed() {
        Duration now = elapsed();
        return "after %d s, the last %d s without progress"
                .formatted(now.toSeconds(), now.minus(lastProgressAt).toSeconds());
    }
}
