package io.panal.gate;

import io.panal.http.HttpRefusal;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Computes expensive responses one at a time, so that any number of requests uses at most one CPU core.
///
/// The computation runs on a platform thread: Java does not preempt virtual threads, and heartbeats need the few
/// carrier threads.
public final class CostlyRequestLimiter {
    /// Allows only a single expensive computation at a time, in order of arrival.
    private final Semaphore executionPermit = new Semaphore(1, true);
    /// The permit that non-admin users must acquire first, so that an administrator waits behind at most one such
    /// user.
    private final Semaphore nonAdminPermit = new Semaphore(1, true);
    /// The longest wait for a permit, after which the request gets 503.
    private final Duration queueTimeout;

    /// Creates a limiter that rejects a request after `queueTimeout` in a queue.
    public CostlyRequestLimiter(Duration queueTimeout) {
        this.queueTimeout = queueTimeout;
    }

    /// Waits until no other expensive computation runs, and then runs `work` on a platform thread.
    ///
    /// @param isLimited whether the caller is a non-admin user
    /// @throws HttpRefusal 503 if the queue timeout expires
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
