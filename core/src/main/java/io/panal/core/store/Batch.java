package io.panal.core.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.core.codec.Release;
import io.panal.core.codec.Since;
import io.panal.core.decision.DecisionEntry;
import java.time.Instant;
import java.util.List;

/// All changes of one turn: one entry of the log.
///
/// @param at the leader's time; becomes the time stamp of all changed objects
/// @param needs the oldest release that can read it; empty if all can
/// @param decisions the entries for the history of decisions. They do not count for `needs`: an older manager
///     skips them, and still has the same objects and versions
public record Batch(
        Instant at,
        List<Change> changes,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String needs,

        @Since("0.3.1") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<DecisionEntry> decisions) {
    public Batch {
        changes = List.copyOf(changes);
        decisions = List.copyOf(decisions);
    }

    public Batch(Instant at, List<Change> changes) {
        this(at, changes, Release.neededBy(changes).orElse(""), List.of());
    }

    public Batch withDecisions(List<DecisionEntry> entries) {
        return new Batch(at, changes, needs, entries);
    }
}
