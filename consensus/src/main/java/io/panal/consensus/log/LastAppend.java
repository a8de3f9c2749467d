package io.panal.consensus.log;

import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Tracks the time since a follower's log last grew, by this host's monotonic clock. Thread-safe.
///
/// A new leader has every committed entry, so all commits of previous leaders were proposed before that moment.
final class LastAppend {
    private Optional<TermIndex> last = Optional.empty();
    private Stopwatch age = Stopwatch.start();

    /// Restarts the idle timer if the log's last entry has changed. Call this periodically while this member is
    /// not the leader.
    synchronized void observe(RaftLog log) {
        Optional<TermIndex> end = Optional.ofNullable(log.getLastEntryTermIndex());
        if (!end.equals(last)) {
            last = end;
            age = Stopwatch.start();
        }
    }

    /// Returns a lower bound for the age of all entries before a term; zero if such an entry arrived after the
    /// last call of [#observe].
    synchronized Duration ageBefore(long term, RaftLog log) {
        boolean precedesTerm = last.filter(
                        entry -> entry.getTerm() < term && entry.equals(log.getTermIndex(entry.getIndex())))
                .map(entry -> log.getTermIndex(entry.getIndex() + 1))
                .filter(next -> next.getTerm() == term)
                .isPresent();
        return precedesTerm ? age.elapsed() : Duration.ZERO;
    }
}
