package io.panal.consensus.log;

import io.panal.kernel.time.Stopwatch;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Remembers since when a follower's log has not grown, by this host's monotonic clock. Thread-safe.
///
/// A new leader has every committed entry, so all commits of its predecessors were proposed before that time.
final class LastAppend {
    private Optional<TermIndex> last = Optional.empty();
    private Stopwatch age = Stopwatch.start();

    /// Looks at the end of the log. Call it regularly while this member does not lead.
    synchronized void observe(RaftLog log) {
        Optional<TermIndex> end = Optional.ofNullable(log.getLastEntryTermIndex());
        if (!end.equals(last)) {
            last = end;
            age = Stopwatch.start();
        }
    }

    /// Returns a lower bound for the age of all entries before a term; zero if one came after the last look.
    synchronized Duration ageBefore(long term, RaftLog log) {
        boolean precedesTerm = last.filter(
                        entry -> entry.getTerm() < term && entry.equals(log.getTermIndex(entry.getIndex())))
                .map(entry -> log.getTermIndex(entry.getIndex() + 1))
                .filter(next -> next.getTerm() == term)
                .isPresent();
        return precedesTerm ? age.elapsed() : Duration.ZERO;
    }
}
