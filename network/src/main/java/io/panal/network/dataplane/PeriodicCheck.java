package io.panal.network.dataplane;

import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.StallMonitor;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Checks every few seconds whether another program has changed Panal's part of the kernel's configuration.
///
/// An idle check is cheap, because the kernel notifies of changes. Only after a change is everything compared.
final class PeriodicCheck implements Closeable {
    /// Changes are repaired after about this time.
    static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(3);

    private final Thread thread;
    private volatile boolean closed;

    /// @param check runs on a separate thread
    PeriodicCheck(Duration interval, Runnable check) {
        thread = LastingThreads.platform("repair").unstarted(() -> {
            while (!closed) {
                LockSupport.parkNanos(interval.toNanos());
                if (!closed) {
                    try (var _ = StallMonitor.begin("repair", "a check of the kernel's networks", Duration.ofSeconds(20))) {
                        check.run();
                    }
                }
            }
        });
    }

    /// Starts the thread, unless it runs.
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
