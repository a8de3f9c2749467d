package io.panal.client.progress;

import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Checks repeatedly whether something is finished. An interrupt ends only the checks.
public final class ProgressPoller {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private ProgressPoller() {}

    /// One check.
    @FunctionalInterface
    public interface CompletionCheck {
        /// @return whether it is finished
        boolean isDone() throws CommandFailure, IOException;
    }

    /// If the user interrupts, the process exits with 0, as docker does, because the operation continues.
    ///
    /// @param interrupted prints a message if the user interrupts
    public static void pollUntil(ClientSession session, CompletionCheck look, Runnable interrupted)
            throws CommandFailure, IOException {
        pollUntil(session, look, 0, interrupted);
    }

    /// @param exitCode the exit code if the user interrupts
    /// @param interrupted prints a message in that case
    public static void pollUntil(ClientSession session, CompletionCheck look, int exitCode, Runnable interrupted)
            throws CommandFailure, IOException {
        var watching = new AtomicBoolean(true);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> {
            if (watching.get()) {
                interrupted.run();
                Runtime.getRuntime().halt(exitCode);
            }
        }));
        try {
            while (!look.isDone()) {
                session.pause(PAUSE);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            watching.set(false);
        }
    }
}
