package io.panal.machines.host;

import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;

/// Sleeps between the checks of a polling loop, for state changes about which the kernel sends no notification.
public final class Polling {
    /// The pause between checks of local state, such as a process's exit.
    private static final Duration SHORT_INTERVAL = Duration.ofMillis(5);

    private Polling() {}

    /// Sleeps for 5 ms, the interval for polling local state.
    static void sleepBriefly() throws InterruptedIOException {
        sleep(SHORT_INTERVAL);
    }

    /// Sleeps for the given interval between two checks, typically checks over a network.
    ///
    /// @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
    public static void sleep(Duration duration) throws InterruptedIOException {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            var failure = new InterruptedIOException("interrupted");
            failure.initCause(interrupted);
            throw failure;
        }
    }

    /// A condition that is polled repeatedly, and whose check may do IO.
    public interface Condition {
        /// Checks the condition once, and returns whether the condition is met.
        boolean holds() throws IOException;
    }

    /// Polls a condition until the condition is met or the timeout expires.
    ///
    /// @return true if the condition was met in time
    public static boolean awaitCondition(Condition condition, Duration timeout, Duration pollInterval)
            throws IOException {
        Deadline deadline = Deadline.after(timeout);
        while (!condition.holds()) {
            if (deadline.isOver()) {
                return false;
            }
            sleep(pollInterval);
        }
        return true;
    }
}
