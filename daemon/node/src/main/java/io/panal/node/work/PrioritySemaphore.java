package io.panal.node.work;

import io.panal.kernel.system.HeldLock;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A semaphore with two priorities that limits concurrent container operations.
///
/// Work that completes a task's start has priority over work that begins a start, so that tasks become ready one
/// after another instead of all at the end.
final class PrioritySemaphore {
    /// Guards the permit and waiter counts.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the threads waiting in [#acquireWithPriority].
    private final Condition priorityQueue = lock.newCondition();
    /// Wakes the threads waiting in [#acquire].
    private final Condition normalQueue = lock.newCondition();
    private int freePermits;
    /// The number of threads waiting with priority, which block normal callers.
    private int priorityWaiters;

    /// Creates a semaphore with all permits free.
    ///
    /// @param permits the number of operations that may run at once, at least 1
    PrioritySemaphore(int permits) {
        freePermits = permits;
    }

    /// Acquires a permit ahead of all callers of [#acquire]. Return the permit with [#release].
    void acquireWithPriority() throws InterruptedException {
        lock.lockInterruptibly();
        priorityWaiters++;
        try {
            while (freePermits == 0) {
                priorityQueue.await();
            }
            freePermits--;
        } finally {
            priorityWaiters--;
            signalNext();
            lock.unlock();
        }
    }

    /// Acquires a permit, after all waiters with priority. Return the permit with [#release].
    void acquire() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (freePermits == 0 || priorityWaiters > 0) {
                normalQueue.await();
            }
            freePermits--;
        } finally {
            signalNext();
            lock.unlock();
        }
    }

    void release() {
        try (var _ = HeldLock.lock(lock)) {
            freePermits++;
            signalNext();
        }
    }

    /// Wakes the next waiter if a permit is free. A thread that was woken but did not take the permit must call
    /// this method too.
    private void signalNext() {
        if (freePermits > 0) {
            if (priorityWaiters > 0) {
                priorityQueue.signal();
            } else {
                normalQueue.signal();
            }
        }
    }
}
