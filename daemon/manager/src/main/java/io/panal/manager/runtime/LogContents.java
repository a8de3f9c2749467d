package io.panal.manager.runtime;

import io.panal.api.model.Cluster;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Retention;
import io.panal.consensus.log.Submission;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import java.io.IOException;

/// Converts between the cluster's state and its Raft log: how much of the log is kept, and a restored state.
final class LogContents {

    private LogContents() {}

    /// Converts the swarm's Raft settings to the log's retention rules. Zero means "not set", as in Docker; the
    /// API's numbers are unsigned.
    static Retention retention(Cluster.Raft desired) {
        return new Retention(
                orDefault(desired.snapshotInterval(), Retention.DEFAULT.snapshotEntries()),
                Math.max(0, desired.keepOldSnapshots().orElse(Retention.DEFAULT.oldSnapshots())),
                orDefault(desired.logEntriesForSlowFollowers(), Retention.DEFAULT.entriesForSlowFollowers()));
    }

    /// Returns a Raft setting, or `otherwise` for zero. A negative value is a large unsigned number, and becomes
    /// `Long.MAX_VALUE`.
    private static long orDefault(long desired, long otherwise) {
        return desired == 0 ? otherwise : desired < 0 ? Long.MAX_VALUE : desired;
    }

    /// Writes a saved state into a new log, in parts that fit its entries.
    static void write(View saved, Consensus log, long term) throws IOException, InterruptedException {
        byte[] whole = Snapshot.write(saved);
        for (int from = 0; from < whole.length; from += ClusterState.PART_BYTES) {
            Submission outcome = log.submit(term, ClusterState.partOf(whole, from));
            if (!(outcome instanceof Submission.Committed)) {
                throw new IOException("could not write the state into the log: " + outcome);
            }
        }
    }
}
