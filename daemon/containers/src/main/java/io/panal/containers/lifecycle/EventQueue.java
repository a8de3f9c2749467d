package io.panal.containers.lifecycle;

import io.panal.kernel.time.StallMonitor;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/// Runs the container listener's callbacks on one thread, in order. Producers block while the queue is full, so a
/// slow listener slows state changes down but loses no event.
final class EventQueue implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(EventQueue.class.getName());
    /// The number of undelivered container events at which producers block.
    static final int CAPACITY = 1024;

    /// Blocks producers while too many container events are undelivered.
    private final Semaphore freeSlots = new Semaphore(CAPACITY, true);
    /// The single thread that runs the container listener's callbacks.
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofVirtual().name("container-listener").factory());

    /// Queues work for the listener's thread, and blocks while the queue is full.
    ///
    /// @param work the work, which must not call this method
    void add(Runnable work) {
        freeSlots.acquireUninterruptibly();
        try {
            thread.execute(() -> {
                try (var _ =
                        StallMonitor.begin("container-listener", "an event of a container", Duration.ofSeconds(20))) {
                    work.run();
                } finally {
                    freeSlots.release();
                }
            });
        } catch (RejectedExecutionException _) {
            freeSlots.release();
            LOG.log(Level.DEBUG, "an event came after the daemon's stop");
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
