package io.panal.kernel.system;

import java.util.concurrent.locks.Lock;

/// Holds a lock until the end of a block: `try (var _ = Held.lock(lock))`.
///
/// The statement's `catch` and `finally` clauses run without the lock.
public final class Held implements AutoCloseable {
    private final Lock lock;

    private Held(Lock lock) {
        this.lock = lock;
    }

    public static Held lock(Lock lock) {
        var held = new Held(lock);
        lock.lock();
        return held;
    }

    public static Held lockInterruptibly(Lock lock) throws InterruptedException {
        var held = new Held(lock);
        lock.lockInterruptibly();
        return held;
    }

    @Override
    public void close() {
        lock.unlock();
    }
}
