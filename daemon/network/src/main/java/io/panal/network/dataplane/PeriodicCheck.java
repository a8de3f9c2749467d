package io.panal.network.dataplane;

import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.StallMonitor;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Runs the check for network changes by other programs every few seconds, on a background thread.
///
/// An idle check is cheap, because the kernel sends change notifications. A full comparison follows only after a
/// change.
final class PeriodicCheck implements Closeable {
    /// The interval between checks for network changes by other programs, and so roughly the delay until such a
    /// change is repaired.
    static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(3);

    /// Runs the check for network changes by other programs in the background.
    private final Thread thread;
    /// Makes the background thread exit.
    private volatile boolean closed;

    /// Creates, but does not start, the thread that runs `check` at the given interval.
    PeriodicCheck(Duration interval, Runnable check) {
        thread = LastingThreads.platform("repair").unstarted(() -> {
            while (!closed) {
                LockSupport.parkNanos(interval.toNanos());
                if (!closed) {
                    try (var _ =
                            StallMonitor.begin("repair", "a check of the kernel's networks", Duration.ofSeconds(20))) {
                        check.run();
                    }
                }
            }
        });
    }

    /// Starts the periodic checks, unless already started.
    synchronized void start() {
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
