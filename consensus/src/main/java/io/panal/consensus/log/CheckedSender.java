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
    private static final Duration BACKOFF_MIN = Duration.ofMillis(500);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(8);
    private static final long PAUSED_POLL_MILLIS = 100;

    private final MemberEvents events;
    private Duration backoff = BACKOFF_MIN;
    private Deadline pausedUntil = Deadline.after(Duration.ZERO);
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

    private void backOff() {
        pausedUntil = Deadline.after(backoff);
        backoff = backoff.compareTo(BACKOFF_MAX) < 0 ? backoff.multipliedBy(2) : backoff;
    }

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

    /// Returns whether the follower's next batch of entries is readable, and reports a damaged file otherwise.
    ///
    /// A read failure inside Ratis would end the sender, and a joining member would then count as caught up.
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
