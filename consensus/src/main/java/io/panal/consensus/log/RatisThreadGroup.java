package io.panal.consensus.log;

import java.util.Optional;
import org.apache.ratis.util.Daemon;

/// Ratis's threads for one opening of the log. Some of them outlive it and then fail, which must not concern the next
/// opening, although that has the same member's name.
final class RatisThreadGroup extends ThreadGroup {
    private static final System.Logger LOG = System.getLogger(RatisThreadGroup.class.getName());

    private volatile Optional<String> failure = Optional.empty();

    RatisThreadGroup() {
        super("ratis");
    }

    /// Why this member cannot continue; empty while no exception has ended one of its threads.
    Optional<String> failure() {
        return failure;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable problem) {
        if (thread instanceof Daemon) {
            LOG.log(System.Logger.Level.ERROR, "a thread of Ratis ended name=" + thread.getName(), problem);
            failure = Optional.of("Ratis has lost its thread %s: %s".formatted(thread.getName(), problem));
        } else {
            super.uncaughtException(thread, problem);
        }
    }
}
