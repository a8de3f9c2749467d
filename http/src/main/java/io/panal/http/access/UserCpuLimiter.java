package io.panal.http.access;

import io.panal.kernel.system.HeldLock;
import java.util.Iterator;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Lets the users who are no administrators parse requests and build responses on one CPU at a time.
///
/// Java does not preempt virtual threads, so a few busy users would otherwise hold all carriers, and an
/// administrator's request would wait behind them at each of its steps.
public final class UserCpuLimiter {
    private final ReentrantLock lock = new ReentrantLock(true);

    /// Runs some work for the present caller. The work must not wait for anything.
    public <T> T run(Supplier<T> work) {
        if (!Caller.isLimited()) {
            return work.get();
        }
        try (var _ = HeldLock.lock(lock)) {
            return work.get();
        }
    }

    /// Returns an iterator that computes each element of a list through [#run].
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
