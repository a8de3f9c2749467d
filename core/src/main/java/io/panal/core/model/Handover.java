package io.panal.core.model;

import io.panal.core.codec.Since;
import java.time.Instant;

/// The state of moving a volume to a node that already has a copy: a standby replica, or a previous owner's files.
///
/// @param since the start of the current phase
/// @param rounds the number of replication rounds that the current phase has started
@Since("0.3.1")
public record Handover(Cause cause, Instant since, int rounds) {
    /// The reason for a volume handover, which decides what happens if the handover fails.
    public enum Cause {
        /// The volume's node is drained. If the handover fails, the volume stays.
        DRAIN,
        /// The tasks cannot run on the volume's node, but the data is intact. If the handover fails, the
        /// volume stays.
        IMPAIRMENT,
        /// The disk of the volume's node rejects writes. If the handover fails, the volume fails over to the
        /// standby, provided that the data loss is accepted.
        DISK,
        /// A user has requested a failover from a disk that rejects writes. If the handover fails, the volume
        /// fails over to the standby.
        USER,
        /// The previous owner node has returned after a failover, and gets the volume back if the volume is
        /// unchanged.
        FAILBACK
    }

    /// Creates a handover that starts at `now`, with no replication rounds yet.
    public static Handover start(Cause cause, Instant now) {
        return new Handover(cause, now, 0);
    }

    /// Returns a copy that counts another started replication round.
    public Handover withNextRound() {
        return new Handover(cause, since, rounds + 1);
    }

    /// Returns whether the volume's node is faulty, so that the last replication round must not write to that
    /// node's disk.
    public boolean isRescue() {
        return cause != Cause.DRAIN && cause != Cause.FAILBACK;
    }
}
