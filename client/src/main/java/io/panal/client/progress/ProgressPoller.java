package io.panal.client.progress;

import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Checks repeatedly whether something is finished. An interrupt ends only the checks.
public final class ProgressPoller {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private ProgressPoller() {}

    /// One check.
    @FunctionalInterface
    public interface CompletionCheck {
        /// @return whether it is finished
        boolean isDone() throws CommandFailure, IOException;
    }

    /// If the user interrupts, the process exits with 0, as docker does, because the operation continues.
    ///
    /// @param onInterrupt prints a message if the user interrupts
    public static void pollUntil(ClientSession session, CompletionCheck check, Runnable onInterrupt)
            throws CommandFailure, IOException {
        pollUntil(session, check, 0, onInterrupt);
    }

    /// @param exitCode the exit code if the user interrupts
    /// @param onInterrupt prints a message in that case
    public static void pollUntil(ClientSession session, CompletionCheck check, int exitCode, Runnable onInterrupt)
            throws CommandFailure, IOException {
        var watching = new AtomicBoolean(true);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> {
            if (watching.get()) {
                onInterrupt.run();
                Runtime.getRuntime().halt(exitCode);
            }
        }));
        try {
            while (!check.isDone()) {
                session.pause(POLL_INTERVAL);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            watching.set(false);
        }
    }
}
