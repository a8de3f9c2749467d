package io.panal.consensus.log;

import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Tells a new leader how long ago, at least, the previous leaders proposed their last committed entry.
/// Thread-safe.
///
/// Measures the time since this member's log last grew as a follower, by this host's monotonic clock. This
/// suffices because a new leader has every committed entry.
final class LastAppend {
    /// The term and index of the Raft log's last entry at the latest check.
    private Optional<TermIndex> last = Optional.empty();
    /// The time since the Raft log's last entry was first observed.
    private Stopwatch age = Stopwatch.start();

    /// Updates the time at which this follower's Raft log last grew. Call this method periodically while this
    /// member is not the leader.
    synchronized void observe(RaftLog log) {
        Optional<TermIndex> end = Optional.ofNullable(log.getLastEntryTermIndex());
        if (!end.equals(last)) {
            last = end;
            age = Stopwatch.start();
        }
    }

    /// Returns how much time has certainly passed since the last Raft entry from before `term` was appended.
    /// Returns zero if such an entry arrived after the last call of [#observe].
    synchronized Duration ageBefore(long term, RaftLog log) {
        boolean precedesTerm = last.filter(
                        entry -> entry.getTerm() < term && entry.equals(log.getTermIndex(entry.getIndex())))
                .map(entry -> log.getTermIndex(entry.getIndex() + 1))
                .filter(next -> next.getTerm() == term)
                .isPresent();
        return precedesTerm ? age.elapsed() : Duration.ZERO;
    }
}
