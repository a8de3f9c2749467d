package io.panal.manager.runtime;

import io.panal.kernel.system.HeldLock;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Wakes threads that wait for something to change.
///
/// Read the count, then check the state, then wait: a signal in between is not lost.
public final class ChangeSignal {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private long count;

    /// How many signals there have been.
    public long count() {
        try (var _ = HeldLock.lock(lock)) {
            return count;
        }
    }

    public void signal() {
        try (var _ = HeldLock.lock(lock)) {
            count++;
            changed.signalAll();
        }
    }

    /// Waits until there have been more signals than `seen`.
    ///
    /// @param timeout does not wait if negative
    /// @return whether there was a signal in time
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
