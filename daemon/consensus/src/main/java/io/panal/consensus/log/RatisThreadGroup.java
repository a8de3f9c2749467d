package io.panal.consensus.log;

import java.util.Optional;
import org.apache.ratis.util.Daemon;

/// Groups Ratis's threads for one opening of the log, and records their uncaught exceptions.
///
/// Some threads outlive the closed log and then fail. Such a failure must not affect the next opening, which has
/// the same member ID.
final class RatisThreadGroup extends ThreadGroup {
    private static final System.Logger LOG = System.getLogger(RatisThreadGroup.class.getName());

    /// The description of an exception that has ended a Ratis thread, if any.
    private volatile Optional<String> failure = Optional.empty();

    RatisThreadGroup() {
        super("ratis");
    }

    /// Returns the description of an exception that has ended a Ratis thread, after which this member cannot
    /// continue; otherwise empty.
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
