package io.panal.simulator;

import java.util.List;
import java.util.Optional;

/// A leader's message to another member: the entries after the last common one, or none.
///
/// @param after the number of entries before these
/// @param snapshot the snapshot of all entries before these, if the leader no longer has some that the member
///     needs
/// @param committed the number of entries that the leader knows to be committed
record AppendRequest(
        long term,
        int after,
        long termBefore,
        List<RaftEntry> entries,
        int committed,
        Optional<LogEncryption.Snapshot> snapshot) {

    private static final int ENTRIES_MAX = 50;

    /// The message for a member with this many entries.
    ///
    /// @param snapshot replaces missing entries that the leader no longer has
    static AppendRequest forFollower(int length, Optional<LogEncryption.Snapshot> snapshot, Replica leader) {
        ReplicaLog copy = leader.log();
        int after = snapshot.map(LogEncryption.Snapshot::length).orElse(length);
        List<RaftEntry> next = copy.between(after, Math.min(copy.length(), after + ENTRIES_MAX));
        return new AppendRequest(leader.term(), after, copy.termOf(after), next, copy.committed(), snapshot);
    }

    /// Where to look for the last common entry, if it is not the one before these.
    int backtrackIndex() {
        return Math.max(0, after - ENTRIES_MAX);
    }

    /// @param matched the number of common entries; an estimate if `isSuccess` is false
    /// @param committed the number of entries that the answering member knows to be committed
    record Response(long term, boolean isSuccess, int matched, int committed) {}
}
