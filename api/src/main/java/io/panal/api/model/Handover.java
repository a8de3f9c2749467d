package io.panal.api.model;

import java.time.Instant;

/// The state of moving a volume to a node that already has a copy: a standby replica, or a previous owner's files.
///
/// @param since the start of the current phase
/// @param rounds the number of replication rounds that the current phase has started
public record Handover(Cause cause, Instant since, int rounds) {
    /// The reason for switching a volume to an existing copy on another node. The reason decides what happens if
    /// the switch fails.
    public enum Cause {
        /// The volume's node is drained. If the handover fails, the volume stays.
        DRAIN,
        /// The tasks cannot run on the volume's node, but the data is intact. If the handover fails, the
        /// volume stays.
        IMPAIRMENT,
        /// The disk of the volume's node rejects writes. If the lossless switch fails, the volume fails over
        /// to the standby replica, provided that the data loss is accepted.
        DISK,
        /// A user has requested a failover from a disk that rejects writes. If the lossless switch fails, the
        /// volume fails over to the standby replica anyway.
        USER,
        /// The previous owner node has returned after a failover, and gets the volume back if the volume is
        /// unchanged.
        FAILBACK
    }

    /// Creates the initial state of a volume's switch to a copy on another node, with no replication rounds yet.
    public static Handover start(Cause cause, Instant now) {
        return new Handover(cause, now, 0);
    }

    /// Returns a copy of this volume move's state, updated for the start of another replication round.
    public Handover withNextRound() {
        return new Handover(cause, since, rounds + 1);
    }

    /// Returns whether the volume is being moved because the source node is faulty. The final replication pass
    /// must then not write to that node's disk.
    public boolean isRescue() {
        return cause != Cause.DRAIN && cause != Cause.FAILBACK;
    }
}
