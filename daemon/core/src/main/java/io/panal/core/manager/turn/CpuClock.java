package io.panal.core.manager.turn;

import java.time.Duration;

/// Reads the CPU time that the leader's thread has used. The readings affect only when work is done, never the
/// resulting decisions.
@FunctionalInterface
public interface CpuClock {
    /// A clock for simulations, in which work takes no time.
    CpuClock STOPPED = () -> Duration.ZERO;

    /// Returns the CPU time used so far. Only the difference between two readings is meaningful.
    Duration read();

    /// Runs `work`, and returns the CPU time consumed.
    default Duration measure(Runnable work) {
        Duration begin = read();
        work.run();
        return read().minus(begin);
    }
}
