package io.panal.core.decision;

import io.panal.api.text.Printable;
import java.time.Instant;

/// An entry of the [DecisionHistory]: a single decision, or a series of equal decisions.
///
/// @param firstAt the leader's wall clock time at the first decision of the series
/// @param count the number of decisions; for replacements, the number of tasks
/// @param error the error of the last failed task, which may quote the task's command; empty if none
public record DecisionEntry(DecisionSummary summary, Instant firstAt, Instant lastAt, long count, String error) {
    public DecisionEntry {
        error = Printable.line(error, DecisionSummary.CHARACTERS_MAX);
    }

    /// Creates the history entry for a decision of the leader. Later repeats of the same decision can extend the
    /// entry.
    public static DecisionEntry of(Decision decision, Instant at) {
        long count = decision instanceof Decision.Replacement replacement ? replacement.tasks() : 1;
        return new DecisionEntry(DecisionTexts.summarize(decision), at, at, count, DecisionTexts.findError(decision));
    }

    /// Merges a repetition of the same leader decision into this history entry. The result has the sum of the
    /// counts, and the time and error of `next`.
    public DecisionEntry continuedBy(DecisionEntry next) {
        return new DecisionEntry(summary, firstAt, next.lastAt, count + next.count, next.error);
    }

    /// Returns a copy without the task's error, which may quote a command that the reader must not see.
    public DecisionEntry withoutError() {
        return new DecisionEntry(summary, firstAt, lastAt, count, "");
    }

    /// Returns whether both history entries describe the same run of repeated decisions: equal summary and start
    /// time.
    boolean isSameSeries(DecisionEntry other) {
        return firstAt.equals(other.firstAt) && summary.equals(other.summary);
    }
}
