package io.panal.machines.host;

import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;

/// The pause between two checks of something that the kernel does not announce.
public final class Polling {
    private static final Duration SHORT_INTERVAL = Duration.ofMillis(5);

    private Polling() {}

    static void sleepBriefly() throws InterruptedIOException {
        sleep(SHORT_INTERVAL);
    }

    /// For checks over a network.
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

    /// Something that is checked again and again.
    public interface Condition {
        boolean holds() throws IOException;
    }

    /// @return whether the condition held in time
    public static boolean awaitCondition(Condition condition, Duration timeout, Duration pollInterval) throws IOException {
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
