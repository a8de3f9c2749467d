package io.panal.consensus.log;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;

/// Takes Raft snapshots and purges the replaced log entries. Ratis's own snapshot settings are fixed at startup,
/// but the cluster's settings may change at any time.
final class Snapshots {
    private static final System.Logger LOG = System.getLogger(Snapshots.class.getName());
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;

    /// The local Ratis server, whose log is compacted.
    private final RaftServer server;
    /// This member's ID in Ratis.
    private final RaftPeerId self;
    /// The ID of the swarm's Raft group.
    private final RaftGroupId group;
    /// The state machine whose content the snapshots capture.
    private final RatisStateMachine state;
    /// The ID under which snapshot requests are sent to the local Ratis server.
    private final ClientId client = ClientId.randomId();
    /// Allows one snapshot at a time.
    private final Semaphore snapshotPermit = new Semaphore(1);
    /// Indicates that the next snapshot must replace all older snapshots and entries, regardless of the retention
    /// settings.
    private volatile boolean isFullPurgePending;

    Snapshots(RaftServer server, RaftPeerId self, RaftGroupId group, RatisStateMachine state) {
        this.state = state;
        this.server = server;
        this.self = self;
        this.group = group;
    }

    /// Returns whether a full purge of old Raft data is pending. The purge ignores the retention settings, and
    /// deletes all older snapshots and all log entries that the newest snapshot covers.
    boolean isFullPurgePending() {
        return isFullPurgePending;
    }

    /// Takes a snapshot in the background, and deletes all earlier snapshots and log entries.
    void takeAndPurgeAll() {
        isFullPurgePending = true;
        Thread _ = Thread.ofVirtual().name("snapshot-only").start(() -> {
            // A snapshot that is being written may contain an earlier state.
            snapshotPermit.acquireUninterruptibly();
            try {
                snapshotAndPurge(0);
                isFullPurgePending = false;
            } catch (IOException | RuntimeException failed) {
                LOG.log(
                        WARNING,
                        () -> "could not purge the log; trying again at the next snapshot reason="
                                + failed.getMessage());
            } finally {
                snapshotPermit.release();
            }
        });
    }

    /// Takes a snapshot on another thread, unless a snapshot is already in progress.
    void take(Retention retention) {
        if (!snapshotPermit.tryAcquire()) {
            return;
        }
        try {
            SnapshotDraft draft = state.beginSnapshot();
            // Seconds of computation would occupy one of the few carrier threads of all virtual threads.
            Thread _ = Thread.ofPlatform().name("snapshot").daemon().start(() -> writeAndPublish(draft, retention));
        } catch (IOException failed) {
            snapshotPermit.release();
            LOG.log(WARNING, () -> "could not begin a snapshot reason=" + failed);
        }
    }

    /// Repairs a corrupt log or snapshot file in the background: writes a new snapshot from memory, and deletes
    /// the replaced files.
    ///
    /// @param damage the description of the damaged file, for the daemon's log
    void replaceDamaged(String damage) {
        if (!snapshotPermit.tryAcquire()) {
            return;
        }
        LOG.log(
                WARNING,
                () -> "a file of the swarm's log is damaged; replacing it by a new snapshot from memory."
                        + " Check this disk reason=" + damage);
        Thread _ = Thread.ofPlatform().name("snapshot").daemon().start(() -> {
            try (SnapshotDraft draft = state.beginSnapshot()) {
                draft.write();
                state.rewriteIfUnchanged(draft);
                snapshotAndPurge(0);
            } catch (IOException | RuntimeException failed) {
                LOG.log(WARNING, () -> "could not take a snapshot reason=" + failed);
            } finally {
                snapshotPermit.release();
            }
        });
    }

    /// Writes a captured snapshot to disk, hands the snapshot to Ratis, and purges old log entries. Only logs a
    /// failure.
    private void writeAndPublish(SnapshotDraft draft, Retention retention) {
        try (draft) {
            boolean purgesAll = isFullPurgePending;
            draft.write();
            snapshotAndPurge(purgesAll ? 0 : retention.entriesForSlowFollowers());
            if (purgesAll) {
                isFullPurgePending = false;
            }
        } catch (IOException | RuntimeException failed) {
            LOG.log(WARNING, () -> "could not take a snapshot reason=" + failed);
        } finally {
            snapshotPermit.release();
        }
    }

    /// Makes Ratis take a snapshot, and deletes the covered log entries except the last `entriesToKeep`.
    private void snapshotAndPurge(long entriesToKeep) throws IOException {
        RaftClientReply reply = server.snapshotManagement(SnapshotManagementRequest.newCreate(
                client, self, group, CallId.getAndIncrement(), SNAPSHOT_TIMEOUT_MILLIS, 1));
        if (!reply.isSuccess()) {
            throw new IOException(String.valueOf(reply.getException()));
        }
        var _ = server.getDivision(group).getRaftLog().purge(reply.getLogIndex() - entriesToKeep);
    }
}
