package io.panal.manager.runtime;

import io.panal.kernel.system.HeldLock;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A counter of notifications on which threads can wait for a state change.
///
/// Read the count, then check the state, then wait: a signal in between is not lost.
public final class ChangeSignal {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private long count;

    /// Returns the number of signals so far, to pass to [#await].
    public long count() {
        try (var _ = HeldLock.lock(lock)) {
            return count;
        }
    }

    /// Increments the count and wakes all waiting threads.
    public void signal() {
        try (var _ = HeldLock.lock(lock)) {
            count++;
            changed.signalAll();
        }
    }

    /// Waits until the number of signals exceeds `seen`.
    ///
    /// @param timeout the longest wait; a negative value means no wait
    /// @return false on timeout
    public boolean await(long seen, Duration timeout) throws InterruptedException {
        long left = timeout.toNanos();
        try (var _ = HeldLock.lock(lock)) {
            while (count <= seen && left > 0) {
                left = changed.awaitNanos(left);
            }
            return count > seen;
        }
    }
}
