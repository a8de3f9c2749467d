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

/// Runs pieces of work one after the other on its own thread, in the order of arrival, some after a delay.
///
/// After [#close], work that is waiting or arrives later is dropped, and callers that wait for a result get an error.
/// It may be closed at any time, even while a piece of work adds another.
final class SerialExecutor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SerialExecutor.class.getName());
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LATE_AFTER = Duration.ofSeconds(20);

    private final String name;
    private final ScheduledThreadPoolExecutor thread;

    /// @param name name of the thread
    SerialExecutor(String name) {
        this.name = name;
        thread = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(name).daemon().factory(), (work, _) -> drop(work));
    }

    private static void drop(Runnable work) {
        if (work instanceof Future<?> awaited) {
            awaited.cancel(false);
        }
    }

    /// Queues a piece of work.
    void execute(Runnable work) {
        schedule(Duration.ZERO, work);
    }

    /// Queues a piece of work after a delay.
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

    /// Queues a piece of work and waits for its result.
    ///
    /// @throws IOException thrown by the work itself, or because this was closed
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

    /// Interrupts the present piece of work and waits for it to end, so that the caller can clean up after it.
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
