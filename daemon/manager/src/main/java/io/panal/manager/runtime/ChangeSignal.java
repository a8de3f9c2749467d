package io.panal.manager.runtime;

import io.panal.kernel.system.HeldLock;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A counter of notifications on which threads can wait for a state change.
///
/// Read the count, then check the state, then wait: a signal in between is not lost.
public final class ChangeSignal {
    /// Guards the number of signals.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the waiting threads at each signal.
    private final Condition changed = lock.newCondition();
    /// The number of signals so far, by which a waiting thread detects a new signal.
    private long count;

    /// Returns the number of signals so far, to pass to [#await].
    public long count() {
        try (var _ = HeldLock.lock(lock)) {
            return count;
        }
    }

    /// Announces a state change: wakes all waiting threads, and increments the notification counter.
    public void signal() {
        try (var _ = HeldLock.lock(lock)) {
            count++;
            changed.signalAll();
        }
    }

    /// Waits for a change notification that the caller has not seen yet.
    ///
    /// @param seen the number of notifications already seen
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
