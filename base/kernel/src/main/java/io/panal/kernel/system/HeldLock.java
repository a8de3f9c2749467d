package io.panal.kernel.system;

import java.util.concurrent.locks.Lock;

/// Holds a lock until the end of a block: `try (var _ = HeldLock.lock(lock))`.
///
/// The statement's `catch` and `finally` clauses run without the lock.
public final class HeldLock implements AutoCloseable {
    private final Lock lock;

    private HeldLock(Lock lock) {
        this.lock = lock;
    }

    /// Acquires a lock, and returns a resource whose `close` releases the lock.
    public static HeldLock lock(Lock lock) {
        var held = new HeldLock(lock);
        lock.lock();
        return held;
    }

    /// Acquires a lock unless the thread is interrupted, and returns a resource whose `close` releases the lock.
    public static HeldLock lockInterruptibly(Lock lock) throws InterruptedException {
        var held = new HeldLock(lock);
        lock.lockInterruptibly();
        return held;
    }

    @Override
    public void close() {
        lock.unlock();
    }
}
