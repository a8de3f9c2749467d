package io.panal.client.progress;

import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.InterruptHook;
import java.io.IOException;
import java.time.Duration;

/// Polls until an operation in the swarm is finished. Ctrl-C stops only the polling, not the operation.
public final class ProgressPoller {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private ProgressPoller() {}

    /// A callback that checks once whether the awaited operation is finished.
    @FunctionalInterface
    public interface CompletionCheck {
        /// Returns whether the awaited change in the swarm, such as a service update, is finished, so that
        /// polling can stop.
        boolean isDone() throws CommandFailure, IOException;
    }

    /// Polls until the check reports completion. On Ctrl-C the process exits with 0, as docker does, because the
    /// awaited change continues in the swarm.
    ///
    /// @param onInterrupt a callback that prints a message on Ctrl-C
    public static void pollUntil(ClientSession session, CompletionCheck check, Runnable onInterrupt)
            throws CommandFailure, IOException {
        pollUntil(session, check, 0, onInterrupt);
    }

    /// Polls every 200 ms until the check reports completion or the thread is interrupted.
    ///
    /// @param exitCode the process's exit code on Ctrl-C
    /// @param onInterrupt a callback that prints a message on Ctrl-C
    public static void pollUntil(ClientSession session, CompletionCheck check, int exitCode, Runnable onInterrupt)
            throws CommandFailure, IOException {
        try (var _ = new InterruptHook(() -> {
            onInterrupt.run();
            Runtime.getRuntime().halt(exitCode);
        })) {
            while (!check.isDone()) {
                session.pause(POLL_INTERVAL);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
