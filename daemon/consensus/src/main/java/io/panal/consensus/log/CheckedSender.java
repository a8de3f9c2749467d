package io.panal.consensus.log;

import static java.lang.System.Logger.Level.INFO;

import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/// Replicates the leader's log to one follower, but sends nothing from a damaged file, and only heartbeats during
/// the backoff after a failure. Ratis 3.3.0 would resend the same file at once, forever.
///
/// Only the sender's own thread accesses the fields.
class CheckedSender extends GrpcLogAppender {
    private static final System.Logger LOG = System.getLogger(CheckedSender.class.getName());
    /// The first pause in replication to a follower after a failure.
    private static final Duration BACKOFF_MIN = Duration.ofMillis(500);
    /// The longest pause in replication to a follower after repeated failures.
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(8);
    /// The interval at which paused replication checks whether to resume.
    private static final long PAUSED_POLL_MILLIS = 100;

    /// Receives reports of damaged log and snapshot files.
    private final MemberEvents events;
    /// The length of the next pause in replication after a failure.
    private Duration backoff = BACKOFF_MIN;
    /// The end of the backoff after a replication failure. Until then, the follower gets only heartbeats.
    private Deadline pausedUntil = Deadline.after(Duration.ZERO);
    /// Indicates that a snapshot was just sent. If the follower still needs a snapshot, the transfer has failed.
    private boolean hasSentSnapshot;
    /// Indicates that the follower needs a snapshot that this sender currently holds back.
    private boolean isWithholdingSnapshot;

    CheckedSender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
        super(leader, state, follower);
        events = ((RatisStateMachine) leader.getStateMachine()).events();
    }

    /// Replicates to the follower until stopped. If replication to a joining member fails, aborts the addition at
    /// once, because Ratis would count a joiner without a sender as caught up.
    @Override
    public void run() throws IOException {
        try {
            super.run();
        } catch (IOException | RuntimeException failed) {
            if (isRunning() && getLeaderState().isFollowerBootstrapping(getFollower())) {
                LOG.log(INFO, () -> "could not send the log to a joining member reason=" + failed);
                synchronized (getServer()) {
                    getLeaderState().restart(this);
                    RatisInternals.reconcileSenders(getServer());
                }
            }
            throw failed;
        }
    }

    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        SnapshotInfo needed = super.shouldInstallSnapshot();
        if (hasSentSnapshot && needed != null) {
            backOff();
        }
        // Reading a large snapshot takes seconds, which are wasted on a follower that is down.
        hasSentSnapshot = needed != null && pausedUntil.isOver() && isFollowerResponding() && verifyChecksum(needed);
        isWithholdingSnapshot = needed != null && !hasSentSnapshot;
        return hasSentSnapshot ? needed : null;
    }

    /// Returns whether the follower has responded within the minimum election timeout.
    private boolean isFollowerResponding() {
        return getFollower().getLastRpcResponseTime().elapsedTimeMs() < RatisSettings.ELECTION_MILLIS_MIN;
    }

    /// Returns whether the snapshot file matches its checksum. Otherwise reports the damage and backs off.
    private boolean verifyChecksum(SnapshotInfo snapshot) {
        FileInfo file = snapshot.getFiles().getFirst();
        try {
            if (MD5FileUtil.computeMd5ForFile(file.getPath().toFile()).equals(file.getFileDigest())) {
                return true;
            }
            events.onFileDamaged(file.getPath() + " has a wrong checksum");
        } catch (IOException unreadable) {
            events.onFileDamaged(file.getPath() + " cannot be read: " + unreadable);
        }
        backOff();
        return false;
    }

    /// Pauses replication to the follower, and doubles the next pause, up to 8 s.
    private void backOff() {
        pausedUntil = Deadline.after(backoff);
        backoff = backoff.compareTo(BACKOFF_MAX) < 0 ? backoff.multipliedBy(2) : backoff;
    }

    /// Returns whether log replication to the follower is suspended, so that only heartbeats are sent. This
    /// happens during the backoff after a failure, or while a snapshot is withheld.
    private boolean isPaused() {
        return isWithholdingSnapshot || !pausedUntil.isOver();
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long call, boolean isHeartbeat)
            throws RaftLogIOException {
        if (isHeartbeat || isPaused()) {
            return isHeartbeat || getHeartbeatWaitTimeMs() <= 0 ? super.newAppendEntriesRequest(call, true) : null;
        }
        if (!canReadBatch()) {
            backOff();
            return null;
        }
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(call, false);
        if (request != null && request.getEntriesCount() > 0) {
            backoff = BACKOFF_MIN;
        }
        return request;
    }

    /// Checks that the next Raft log entries for the follower can be read from disk. Otherwise reports a damaged
    /// file, and returns false.
    ///
    /// Without this check, Ratis would stop replicating at the read failure, and a joining member would wrongly
    /// count as caught up.
    private boolean canReadBatch() throws RaftLogIOException {
        long index = getFollower().getNextIndex();
        try {
            for (long bytes = 0; bytes <= RatisSettings.BATCH_BYTES; index++) {
                LogEntryProto entry = getRaftLog().get(index);
                if (entry == null) {
                    break;
                }
                bytes += entry.getSerializedSize();
            }
            return true;
        } catch (RaftLogIOException unreadable) {
            // An interrupt fails the read too.
            if (!isRunning()) {
                throw unreadable;
            }
            events.onFileDamaged("the file with entry %d cannot be read: %s".formatted(index, unreadable.getCause()));
            return false;
        }
    }

    @Override
    public long getWaitTimeMs() {
        return isPaused() ? PAUSED_POLL_MILLIS : super.getWaitTimeMs();
    }
}
