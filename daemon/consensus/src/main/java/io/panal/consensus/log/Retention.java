package io.panal.consensus.log;

/// The Raft snapshot interval, and the retention of old snapshots and entries.
///
/// @param snapshotEntries the number of entries between two snapshots, at least 1
/// @param oldSnapshots the number of snapshots to keep beside the newest
/// @param entriesForSlowFollowers the number of entries before a snapshot to keep for lagging members; a member
///     that lags further receives the snapshot
public record Retention(long snapshotEntries, long oldSnapshots, long entriesForSlowFollowers) {
    /// The defaults of swarmkit: a snapshot every 10,000 entries, no old snapshots, and 500 entries for slow
    /// followers.
    public static final Retention DEFAULT = new Retention(10_000, 0, 500);

    public Retention {
        if (snapshotEntries < 1 || oldSnapshots < 0 || entriesForSlowFollowers < 0) {
            throw new IllegalArgumentException(
                    "no retention: %d, %d, %d".formatted(snapshotEntries, oldSnapshots, entriesForSlowFollowers));
        }
    }
}
