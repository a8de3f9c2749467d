package io.panal.http.access;

import io.panal.http.HttpRefusal;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Computes costly responses one at a time, so that any number of requests takes at most one core.
///
/// The work gets a platform thread: Java does not preempt virtual ones, and heartbeats need their few carriers.
public final class CostlyRequestLimiter {
    private final Semaphore executionPermit = new Semaphore(1, true);
    /// Users queue here first, so that an administrator waits for only one of them.
    private final Semaphore nonAdminPermit = new Semaphore(1, true);
    private final Duration queueTimeout;

    public CostlyRequestLimiter(Duration queueTimeout) {
        this.queueTimeout = queueTimeout;
    }

    /// @param isLimited whether the caller is no administrator
    /// @throws HttpRefusal 503 if the work's turn does not come in time
    public <T> T run(boolean isLimited, Supplier<T> work) throws IOException {
        Semaphore queue = isLimited ? nonAdminPermit : executionPermit;
        try {
            if (!queue.tryAcquire(queueTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new HttpRefusal(
                        503, "this manager is busy with other such requests: try again, or ask another manager");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while other requests were served");
        }
        try {
            return isLimited ? run(false, work) : SingleUseThread.run(work::get);
        } finally {
            queue.release();
        }
    }
}
