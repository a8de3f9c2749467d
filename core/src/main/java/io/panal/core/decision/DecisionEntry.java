package io.panal.core.decision;

import io.panal.core.text.Printable;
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

    /// Creates the history entry for a single decision, which begins a new series.
    public static DecisionEntry of(Decision decision, Instant at) {
        long count = decision instanceof Decision.Replacement replacement ? replacement.tasks() : 1;
        return new DecisionEntry(DecisionTexts.summarize(decision), at, at, count, DecisionTexts.findError(decision));
    }

    /// Returns this series extended by a later equal decision, with the counts added and the later time and error.
    public DecisionEntry continuedBy(DecisionEntry next) {
        return new DecisionEntry(summary, firstAt, next.lastAt, count + next.count, next.error);
    }

    /// Returns a copy without the task's error, which may quote a command that the reader must not see.
    public DecisionEntry withoutError() {
        return new DecisionEntry(summary, firstAt, lastAt, count, "");
    }

    boolean isSameSeries(DecisionEntry other) {
        return firstAt.equals(other.firstAt) && summary.equals(other.summary);
    }
}
