package io.panal.core;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/// Decides how long to wait for something that starts: as long as it makes progress, because no fixed time fits both
/// a quick host and a slow one.
///
/// Progress is a state that was not seen before, so something that goes round in circles makes none. Something that
/// only looks busy is given up after an hour. One thread uses one object for one wait.
public final class ProgressTimeout {
    private static final Duration TOTAL_TIMEOUT = Duration.ofHours(1);
    private static final Duration REMINDER_INTERVAL = Duration.ofSeconds(10);

    private final Duration stallTimeout;
    private final LongSupplier nanoClock;
    private final long startNanos;
    private final Set<Object> seenStates = new LinkedHashSet<>();
    private Duration lastProgressAt = Duration.ZERO;
    private Duration lastReminderAt = Duration.ZERO;

    /// Begins the wait.
    ///
    /// @param stallTimeout how long to wait without progress
    /// @param nanoClock a monotonic clock
    public ProgressTimeout(Duration stallTimeout, LongSupplier nanoClock) {
        this.stallTimeout = stallTimeout;
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /// Whether to give up.
    ///
    /// @param state the state of what is awaited, compared by `equals`; so coarse that idling does not change it
    public boolean isOver(Object state) {
        Duration now = elapsed();
        if (seenStates.add(state)) {
            lastProgressAt = now;
        }
        return now.minus(lastProgressAt).compareTo(stallTimeout) > 0 || now.compareTo(TOTAL_TIMEOUT) > 0;
    }

    /// Whether to say now what is awaited: true once in ten seconds, and not during the first ten.
    public boolean isReminderDue() {
        Duration now = elapsed();
        boolean isDue = now.minus(lastReminderAt).compareTo(REMINDER_INTERVAL) >= 0;
        if (isDue) {
            lastReminderAt = now;
        }
        return isDue;
    }

    public Duration elapsed() {
        return Duration.ofNanos(nanoClock.getAsLong() - startNanos);
    }

    /// The end of a sentence that says what did not happen: `after 75 s, the last 60 s without progress`.
    public String describeElapsed() {
        Duration now = elapsed();
        return "after %d s, the last %d s without progress"
                .formatted(now.toSeconds(), now.minus(lastProgressAt).toSeconds());
    }
}
