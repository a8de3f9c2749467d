package io.panal.gate;

import io.panal.kernel.system.HeldLock;
import java.util.Iterator;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Restricts all non-admin users together to one CPU for parsing requests and building responses.
///
/// Java does not preempt virtual threads, so a few busy users would otherwise occupy all carrier threads, and an
/// administrator's request would be delayed at every step.
public final class UserCpuLimiter {
    /// The fair lock under which non-admin users run CPU-heavy work, a single thread at a time.
    private final ReentrantLock lock = new ReentrantLock(true);

    /// Runs `work` so that all non-admin users together use at most one CPU. These users share one lock, which
    /// administrators bypass. The work must not block.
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
