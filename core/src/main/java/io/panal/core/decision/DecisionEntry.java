package io.panal.core.decision;

import io.panal.core.text.Printable;
import java.time.Instant;

/// An entry of the [DecisionHistory] is one decision, or a series of equal ones.
///
/// @param firstAt is the leader's time of day at the first decision of the series
/// @param count is the number of decisions; for replacements, the number of tasks
/// @param error is the error of the last failed task, or empty. It may quote the task's command
public record DecisionEntry(DecisionSummary summary, Instant firstAt, Instant lastAt, long count, String error) {
    public DecisionEntry {
        error = Printable.line(error, DecisionSummary.CHARACTERS_MAX);
    }

    /// Creates the entry that begins a series.
    public static DecisionEntry of(Decision decision, Instant at) {
        long count = decision instanceof Decision.Replacement replacement ? replacement.tasks() : 1;
        return new DecisionEntry(DecisionTexts.summarize(decision), at, at, count, DecisionTexts.findError(decision));
    }

    /// Returns this series with one more decision.
    public DecisionEntry continuedBy(DecisionEntry next) {
        return new DecisionEntry(summary, firstAt, next.lastAt, count + next.count, next.error);
    }

    public DecisionEntry withoutError() {
        return new DecisionEntry(summary, firstAt, lastAt, count, "");
    }

    boolean isSameSeries(DecisionEntry other) {
        return firstAt.equals(other.firstAt) && summary.equals(other.summary);
    }
}
