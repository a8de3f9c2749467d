package io.panal.core.manager.turn;

import java.time.Duration;

/// Reads the CPU time that the leader's thread has used. It decides only when work is done, never what is decided.
@FunctionalInterface
public interface CpuClock {
    /// A clock for simulations, in which work takes no time.
    CpuClock STOPPED = () -> Duration.ZERO;

    Duration read();

    /// Runs some work, and returns the CPU time that it took.
    default Duration measure(Runnable work) {
        Duration begin = read();
        work.run();
        return read().minus(begin);
    }
}
