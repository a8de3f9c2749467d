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

/// Sends the leader's note of a commit to the followers together with the next entry, if that comes soon.
///
/// After each commit Ratis appends an entry that records it. From that note a follower learns what it may apply, also
/// after a restart. Sent alone, the note costs each follower a second message and a second flush for each write.
final class CommitPiggybacking {
    /// Longer than a client on the leader's host needs for its next request.
    private static final Duration HOLD_DURATION = Duration.ofMillis(10);

    private final Set<LogAppender> senders = ConcurrentHashMap.newKeySet();
    /// Followers learn without a wait that the log is committed up to this index.
    private final AtomicLong urgentCommitIndex = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    /// Creates the leader's sender of entries for one follower.
    LogAppender createSender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
        return new Sender(leader, state, follower);
    }

    /// The senders that run, also for nodes that are being added.
    Stream<LogAppender> senders() {
        return senders.stream();
    }

    /// Ends the wait for notes of commits up to this index.
    void flushUpTo(long committed) {
        urgentCommitIndex.accumulateAndGet(committed, Math::max);
        senders.forEach(LogAppender::notifyLogAppender);
    }

    /// Only the sender's own thread uses its fields.
    private final class Sender extends CheckedSender {
        private long sentCommitIndex = RaftLog.INVALID_LOG_INDEX;
        private long heldRecordIndex = RaftLog.INVALID_LOG_INDEX;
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

        private boolean isOnlyNewCommitRecordPending() throws RaftLogIOException {
            long next = getFollower().getNextIndex();
            LogEntryProto entry =
                    next != heldRecordIndex && isLast(next) ? getRaftLog().get(next) : null;
            return entry != null && entry.hasMetadataEntry();
        }

        private boolean isHoldingCommitRecord() {
            return heldRecordIndex == getFollower().getNextIndex()
                    && urgentCommitIndex.get() <= sentCommitIndex
                    && !heldUntil.isOver()
                    && isLast(heldRecordIndex);
        }

        private boolean isLast(long index) {
            return index == getRaftLog().getNextIndex() - 1;
        }
    }
}
