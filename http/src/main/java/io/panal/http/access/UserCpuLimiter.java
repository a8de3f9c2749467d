package io.panal.http.access;

import io.panal.kernel.system.HeldLock;
import java.util.Iterator;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Restricts all non-admin users together to one CPU for parsing requests and building responses.
///
/// Java does not preempt virtual threads, so a few busy users would otherwise occupy all carrier threads, and an
/// administrator's request would be delayed at every step.
public final class UserCpuLimiter {
    private final ReentrantLock lock = new ReentrantLock(true);

    /// Runs `work` under the lock that all non-admin users share, or directly for an administrator. The work must
    /// not block.
    public <T> T run(Supplier<T> work) {
        if (!Caller.isLimited()) {
            return work.get();
        }
        try (var _ = HeldLock.lock(lock)) {
            return work.get();
        }
    }

    /// Wraps a lazy iterator, so that each element is computed under the CPU limit of [#run].
    public <T> Iterator<T> iterate(Iterator<T> elements) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return run(elements::hasNext);
            }

            @Override
            public T next() {
                return elements.next();
            }
        };
    }
}
