package io.panal.core.manager;

import io.panal.core.decision.Decision;
import io.panal.core.decision.DecisionEntry;
import io.panal.core.decision.DecisionHistory;
import io.panal.core.decision.DecisionSummary.Category;
import io.panal.core.decision.DecisionSummary.Subject;
import io.panal.core.manager.turn.Turn;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Records the leader's decisions of a turn: as history entries in the Raft batch, and in the log after the
/// commit.
///
/// A repeat of a recent decision extends the existing entry (a series) and is not logged, so a crash loop logs one
/// line.
final class DecisionRecorder {
    /// Task replacements that are closer together than this gap share one history entry. The backoff of a crash
    /// loop is a minute at most.
    private static final Duration REPLACEMENT_GAP = Duration.ofMinutes(10);

    /// The interval within which repeated state changes of a node or moving address share one history entry. A
    /// worker could otherwise flood the history.
    private static final Duration FLAPPING_GAP = Duration.ofSeconds(10);

    /// Limits how long repeats of a decision share one history entry, so that each day's log mentions a persistent
    /// fault.
    private static final Duration SERIES_LENGTH_MAX = Duration.ofDays(1);

    /// The rate limit for recording postponed failovers in the leader's decision history. A separate limit is
    /// needed because a postponement changes no object, and so does not count towards the Raft batch size.
    private static final int POSTPONEMENTS_PER_MINUTE = 100;

    /// A new decision and the corresponding history entry, in a batch that is not yet committed.
    private record Proposal(Decision decision, DecisionEntry entry) {}

    /// The leader's new decisions from the last turn, to be logged once Raft has committed the turn.
    private final List<Proposal> proposals = new ArrayList<>();

    /// Returns the history entries for the decisions of a turn, and keeps the new decisions for logging. Must be
    /// called after all steps of the turn.
    List<DecisionEntry> record(Turn turn) {
        proposals.clear();
        List<Decision> decisions = new ArrayList<>(StateTransitions.find(turn));
        decisions.addAll(turn.decisions());
        DecisionHistory history = turn.draft().base().decisions();
        List<DecisionEntry> entries = new ArrayList<>();
        for (Decision decision : decisions) {
            DecisionEntry entry = DecisionEntry.of(decision, turn.wallTime());
            Optional<DecisionEntry> series = findOpenSeries(decision, entry, history);
            if (decision instanceof Decision.FailoverPostponed
                    && (series.isPresent() || !admitsPostponement(history, turn.wallTime()))) {
                continue;
            }
            if (series.isEmpty()) {
                proposals.add(new Proposal(decision, entry));
            }
            entries.add(series.map(open -> open.continuedBy(entry)).orElse(entry));
            history = history.withEntries(List.of(entries.getLast()));
        }
        return entries;
    }

    /// Discards the leader's pending decisions whose Raft batch was never committed. Such decisions are missing
    /// from `history`.
    void retainRecorded(DecisionHistory history) {
        proposals.removeIf(proposal -> history.findLatest(proposal.entry().summary())
                .filter(stored -> stored.firstAt().equals(proposal.entry().firstAt()))
                .isEmpty());
    }

    /// Requests a line in the daemon's log for each of the leader's decisions that Raft has just committed.
    void onCommitted(List<ManagerEffect> effects) {
        proposals.forEach(proposal -> effects.add(new ManagerEffect.Decided(proposal.decision())));
        proposals.clear();
    }

    /// Finds the recent history entry into which a repeated decision of the leader is merged, such as another
    /// replacement of a task. Returns empty if the decision needs a new entry.
    private static Optional<DecisionEntry> findOpenSeries(
            Decision decision, DecisionEntry next, DecisionHistory history) {
        Duration gap = switch (decision) {
            case Decision.Replacement _ -> REPLACEMENT_GAP;
            case Decision.FailoverPostponed _ -> SERIES_LENGTH_MAX;
            case Decision.NodeDown _, Decision.NodeBack _, Decision.AddressMove _ -> FLAPPING_GAP;
            case Decision _ -> Duration.ZERO;
        };
        return history.findLatest(next.summary())
                .filter(series -> isWithin(gap, series.lastAt(), next.lastAt())
                        && isWithin(SERIES_LENGTH_MAX, series.firstAt(), next.lastAt())
                        && !isOfEarlierOutage(series, history));
    }

    /// Returns whether a decision history entry belongs to an earlier outage of a node, because the node has gone
    /// down or recovered since the entry.
    private static boolean isOfEarlierOutage(DecisionEntry series, DecisionHistory history) {
        return Optional.ofNullable(series.summary().details().get("node"))
                .filter(node -> history.hasLater(Category.NODE, Subject.ofNode(node), series.summary()))
                .isPresent();
    }

    /// Returns true if the rate limit allows another history entry for a postponed failover.
    private static boolean admitsPostponement(DecisionHistory history, Instant now) {
        return history.count(Category.POSTPONEMENT, entry -> isWithin(Duration.ofMinutes(1), entry.lastAt(), now))
                < POSTPONEMENTS_PER_MINUTE;
    }

    /// Returns true if two instants are less than `limit` apart. The order is irrelevant, because the clock may
    /// have been set back.
    private static boolean isWithin(Duration limit, Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(limit) < 0;
    }
}
