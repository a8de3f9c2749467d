package io.panal.consensus.log;

import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/// Briefly delays the leader's commit record, so that followers receive the record together with the next entry.
///
/// After each commit, Ratis appends a metadata entry that shows followers which entries to apply, also after a
/// restart. Sent alone, that record costs each follower a second message and a second fsync for each write.
final class CommitPiggybacking {
    /// The longest delay of a commit notification that waits to be piggybacked on the next Raft entry. Long enough
    /// for a client on the leader's host to send the next request.
    private static final Duration HOLD_DURATION = Duration.ofMillis(10);

    /// The leader's running log appenders, one for each follower.
    private final Set<LogAppender> senders = ConcurrentHashMap.newKeySet();
    /// The index up to which commits are announced to followers without delay.
    private final AtomicLong urgentCommitIndex = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    /// Creates the leader's log appender, which replicates entries to one follower.
    LogAppender createSender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
        return new Sender(leader, state, follower);
    }

    /// Returns the running log appenders, including the appenders for nodes that are being added.
    Stream<LogAppender> senders() {
        return senders.stream();
    }

    /// Tells the followers at once that the log is committed up to this index, without waiting to piggyback on the
    /// next entry.
    void flushUpTo(long committed) {
        urgentCommitIndex.accumulateAndGet(committed, Math::max);
        senders.forEach(LogAppender::notifyLogAppender);
    }

    /// Replicates the log to one follower, and briefly holds back a commit record that is the last entry. Only the
    /// sender's own thread accesses the fields.
    private final class Sender extends CheckedSender {
        /// The commit index in the last batch of entries sent to the follower.
        private long sentCommitIndex = RaftLog.INVALID_LOG_INDEX;
        /// The log index of the delayed commit record, the entry that announces the leader's commit index. The
        /// record is sent together with the next entry.
        private long heldRecordIndex = RaftLog.INVALID_LOG_INDEX;
        /// The time at which the delayed commit record is sent even without a further entry.
        private Deadline heldUntil = Deadline.after(Duration.ZERO);

        Sender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
            super(leader, state, follower);
        }

        @Override
        public void run() throws IOException {
            senders.add(this);
            try {
                super.run();
            } finally {
                senders.remove(this);
            }
        }

        @Override
        public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long call, boolean isHeartbeat)
                throws RaftLogIOException {
            boolean isDue = isHeartbeat || getHeartbeatWaitTimeMs() <= 0;
            if (!isDue && isOnlyNewCommitRecordPending()) {
                heldRecordIndex = getFollower().getNextIndex();
                heldUntil = Deadline.after(HOLD_DURATION);
            }
            if (!isDue && isHoldingCommitRecord()) {
                return null;
            }
            AppendEntriesRequestProto request = super.newAppendEntriesRequest(call, isHeartbeat);
            if (request != null && request.getEntriesCount() > 0) {
                sentCommitIndex = request.getLeaderCommit();
            }
            return request;
        }

        @Override
        public long getWaitTimeMs() {
            return isHoldingCommitRecord()
                    ? Math.min(heldUntil.remaining().toMillis() + 1, getHeartbeatWaitTimeMs())
                    : super.getWaitTimeMs();
        }

        /// Returns whether replication to the follower may wait for the next entry. That is the case if the
        /// only unsent entry is Ratis's record of the commit index, and that record was not delayed before.
        private boolean isOnlyNewCommitRecordPending() throws RaftLogIOException {
            long next = getFollower().getNextIndex();
            LogEntryProto entry =
                    next != heldRecordIndex && isLast(next) ? getRaftLog().get(next) : null;
            return entry != null && entry.hasMetadataEntry();
        }

        /// Returns whether the leader is still delaying Ratis's record of the commit index, to send that
        /// record to the follower together with the next entry.
        private boolean isHoldingCommitRecord() {
            return heldRecordIndex == getFollower().getNextIndex()
                    && urgentCommitIndex.get() <= sentCommitIndex
                    && !heldUntil.isOver()
                    && isLast(heldRecordIndex);
        }

        /// Returns whether `index` is the newest entry of the leader's log.
        private boolean isLast(long index) {
            return index == getRaftLog().getNextIndex() - 1;
        }
    }
}
