package io.panal.containers.lifecycle;

import io.panal.kernel.time.StallMonitor;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/// Runs the listener's work on one thread, in order. While the queue is full, those who add to it wait, so a slow
/// listener slows the containers' changes down and loses none.
final class EventQueue implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(EventQueue.class.getName());
    static final int CAPACITY = 1024;

    private final Semaphore freeSlots = new Semaphore(CAPACITY, true);
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofVirtual().name("container-listener").factory());

    /// @param work must not call this method
    void add(Runnable work) {
        freeSlots.acquireUninterruptibly();
        try {
            thread.execute(() -> {
                try (var _ = StallMonitor.begin("container-listener", "an event of a container", Duration.ofSeconds(20))) {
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
