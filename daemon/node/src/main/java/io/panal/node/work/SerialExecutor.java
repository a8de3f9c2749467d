package io.panal.node.work;

import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.StallMonitor;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs actions one at a time on a dedicated thread, in order of arrival, optionally after a delay.
///
/// After [#close], queued and later actions are dropped, and callers that wait for a result get an error. Closing
/// is safe at any time, even while an action queues another.
final class SerialExecutor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SerialExecutor.class.getName());
    /// The longest wait for the running action when the executor closes.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /// The duration after which a running action is reported as a health problem.
    private static final Duration LATE_AFTER = Duration.ofSeconds(20);

    /// The thread's name, also used in stall reports.
    private final String name;
    /// The single thread that runs all queued actions.
    private final ScheduledThreadPoolExecutor thread;

    /// Creates an executor with one platform thread.
    ///
    /// @param name the thread's name
    SerialExecutor(String name) {
        this.name = name;
        thread = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(name).daemon().factory(), (work, _) -> drop(work));
    }

    /// Cancels an action that will never run, so that a waiting caller wakes up.
    private static void drop(Runnable work) {
        if (work instanceof Future<?> awaited) {
            awaited.cancel(false);
        }
    }

    /// Queues an action, and returns immediately.
    void execute(Runnable work) {
        schedule(Duration.ZERO, work);
    }

    /// Queues an action to run after a delay.
    void schedule(Duration pause, Runnable work) {
        var _ = thread.schedule(
                LastingThreads.withFatalErrorHandling(() -> {
                    try (var _ = StallMonitor.begin(name, "a change", LATE_AFTER)) {
                        work.run();
                    }
                }),
                pause.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /// Queues an action and waits for the result.
    ///
    /// @throws IOException if the action fails, or if the executor was closed
    <T> T call(Callable<T> work) throws IOException, InterruptedException {
        try {
            return thread.submit(() -> {
                        try (var _ = StallMonitor.begin(name, "a task's attachment", LATE_AFTER)) {
                            return work.call();
                        }
                    })
                    .get();
        } catch (CancellationException _) {
            throw new IOException("this node is shutting down");
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException refused ? refused : new IOException(failed);
        }
    }

    /// Interrupts the running action and waits at most ten seconds for the end, so that the caller can clean up
    /// afterwards.
    @Override
    public void close() {
        thread.shutdownNow().forEach(SerialExecutor::drop);
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.log(Level.WARNING, "work was submitted after the end");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
