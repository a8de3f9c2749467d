package io.panal.simulator;

import java.util.List;
import java.util.Optional;

/// A simulated Raft AppendEntries request: the leader's entries after the last common entry, or none for a
/// heartbeat.
///
/// @param after the number of entries that precede `entries`
/// @param termBefore the term of the preceding entry
/// @param snapshot the snapshot of all preceding entries, if the leader has purged entries that the follower needs
/// @param committed the number of entries that the leader has committed
record AppendRequest(
        long term,
        int after,
        long termBefore,
        List<RaftEntry> entries,
        int committed,
        Optional<LogEncryption.Snapshot> snapshot) {

    /// The maximum number of Raft entries in one request.
    private static final int ENTRIES_MAX = 50;

    /// Builds the next request for a follower that has `length` entries.
    ///
    /// @param snapshot the snapshot that replaces missing entries that the leader has purged
    static AppendRequest forFollower(int length, Optional<LogEncryption.Snapshot> snapshot, Replica leader) {
        ReplicaLog copy = leader.log();
        int after = snapshot.map(LogEncryption.Snapshot::length).orElse(length);
        List<RaftEntry> next = copy.between(after, Math.min(copy.length(), after + ENTRIES_MAX));
        return new AppendRequest(leader.term(), after, copy.termOf(after), next, copy.committed(), snapshot);
    }

    /// Returns the earlier log position from which the leader retries if the follower's log does not match this
    /// request.
    int backtrackIndex() {
        return Math.max(0, after - ENTRIES_MAX);
    }

    /// A follower's response to an AppendEntries request.
    ///
    /// @param matched the number of common entries; an estimate if `isSuccess` is false
    /// @param committed the number of entries that the follower has committed
    record Response(long term, boolean isSuccess, int matched, int committed) {}
}
