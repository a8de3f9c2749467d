package io.panal.core.model;

import io.panal.core.codec.Since;
import java.time.Instant;

/// A handover is a transfer to a copy that the target has already: a standby, or a previous owner's files.
///
/// @param since when the present phase began
/// @param rounds how many rounds of the standby the present phase has started
@Since("0.3.1")
public record Handover(Cause cause, Instant since, int rounds) {
    /// The cause decides what happens when a handover fails.
    public enum Cause {
        /// The owner is drained. After a failure, the volume stays.
        DRAIN,
        /// The tasks cannot work on the owner, whose data is intact. After a failure, the volume stays.
        IMPAIRMENT,
        /// The owner's disk takes no writes. After a failure, the standby takes over if its loss is accepted.
        DISK,
        /// A user wants a failover from such a disk. After a failure, the standby takes over.
        USER,
        /// The previous owner has returned after a failover. It gets the volume back if nothing has changed that.
        FAILBACK
    }

    public static Handover start(Cause cause, Instant now) {
        return new Handover(cause, now, 0);
    }

    public Handover withNextRound() {
        return new Handover(cause, since, rounds + 1);
    }

    /// Returns whether the owner is faulty, so that the last round must not write to its disk.
    public boolean isRescue() {
        return cause != Cause.DRAIN && cause != Cause.FAILBACK;
    }
}
