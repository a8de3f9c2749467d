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

/// Turns the decisions of a turn into entries for its batch, and into effects after the commit.
///
/// A decision that repeats a recent one continues that entry, and gets no effect, so a crash loop logs one line.
final class DecisionRecorder {
    /// Replacements form a series while their gaps are shorter. A crash loop waits a minute at most.
    private static final Duration REPLACEMENT_GAP = Duration.ofMinutes(10);

    /// Changes of a node or an address form a series while their gaps are shorter: a worker can cause them.
    private static final Duration FLAPPING_GAP = Duration.ofSeconds(10);

    /// A series ends after this time, so that each day's log names a lasting fault.
    private static final Duration SERIES_LENGTH_MAX = Duration.ofDays(1);

    /// Limits new postponements. They change no object, so the limit of a batch's changes does not bound them.
    private static final int POSTPONEMENTS_PER_MINUTE = 100;

    private record Proposal(Decision decision, DecisionEntry entry) {}

    /// Has the decisions of the last turn that begin a series, until the fate of its batch is known.
    private final List<Proposal> proposals = new ArrayList<>();

    /// Returns the entries for the batch of a turn whose steps have all run.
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

    /// Forgets the decisions of a batch that has turned out to be lost.
    void retainRecorded(DecisionHistory history) {
        proposals.removeIf(proposal -> history.findLatest(proposal.entry().summary())
                .filter(stored -> stored.firstAt().equals(proposal.entry().firstAt()))
                .isEmpty());
    }

    /// Adds an effect for each new decision of the committed batch.
    void onCommitted(List<ManagerEffect> effects) {
        proposals.forEach(proposal -> effects.add(new ManagerEffect.Decided(proposal.decision())));
        proposals.clear();
    }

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

    /// Returns true if the node that an entry names has gone down or come back since.
    private static boolean isOfEarlierOutage(DecisionEntry series, DecisionHistory history) {
        return Optional.ofNullable(series.summary().details().get("node"))
                .filter(node -> history.hasLater(Category.NODE, Subject.ofNode(node), series.summary()))
                .isPresent();
    }

    private static boolean admitsPostponement(DecisionHistory history, Instant now) {
        return history.count(Category.POSTPONEMENT, entry -> isWithin(Duration.ofMinutes(1), entry.lastAt(), now))
                < POSTPONEMENTS_PER_MINUTE;
    }

    /// Compares the distance of two times in either direction, because the clock may have been set back.
    private static boolean isWithin(Duration limit, Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(limit) < 0;
    }
}
