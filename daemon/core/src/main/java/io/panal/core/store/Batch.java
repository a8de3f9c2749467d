package io.panal.core.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Release;
import io.panal.core.decision.DecisionEntry;
import java.time.Instant;
import java.util.List;

/// All changes of a turn (a pass of the leader's reconciliation loop), committed as a single Raft log entry.
///
/// @param at the leader's time, which becomes the timestamp of all changed objects
/// @param needs the oldest Panal release that can read the batch; empty if all can
/// @param decisions the entries for the decision history, which do not affect `needs`: an older manager skips the
///     entries, and still has the same objects and versions
public record Batch(
        Instant at,
        List<Change> changes,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String needs,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<DecisionEntry> decisions) {
    public Batch {
        changes = List.copyOf(changes);
        decisions = List.copyOf(decisions);
    }

    /// Creates a batch without decisions, and computes the oldest release that can read the changes.
    public Batch(Instant at, List<Change> changes) {
        this(at, changes, Release.neededBy(changes).orElse(Release.OLDEST_SUPPORTED), List.of());
    }

    /// Returns a copy with the entries to add to the leader's decision history.
    public Batch withDecisions(List<DecisionEntry> entries) {
        return new Batch(at, changes, needs, entries);
    }
}
