package io.panal.node.work;

import io.panal.kernel.system.HeldLock;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Limits how many pieces of work run at once. Work that completes a task's start goes before work that begins one,
/// so that tasks become ready one after the other instead of all at the end.
final class PrioritySemaphore {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition priorityQueue = lock.newCondition();
    private final Condition normalQueue = lock.newCondition();
    private int freePermits;
    private int priorityWaiters;

    /// @param permits how many may run at once, at least 1
    PrioritySemaphore(int permits) {
        freePermits = permits;
    }

    /// Waits for permission, before all callers of [#acquire]; return it with [#release].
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

    /// Waits for permission; return it with [#release].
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

    /// A thread that was woken but did not take the permission must wake the next one.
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
