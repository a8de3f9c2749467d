package io.panal.core.manager;

import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.util.List;

/// A batch that is proposed but not yet committed, with the responses that wait for the commit.
///
/// @param changes the proposed changes, which `view` does not contain yet
record InFlightBatch(long number, Batch changes, TurnSummary turn) {
    List<PendingResponse> responses() {
        return turn.responses();
    }

    /// What the leader must know of a turn once the outcome of its batch is known.
    ///
    /// @param requested the changes that the turn's requests have made
    /// @param wasFull whether the turn has reached its limit of changes
    record TurnSummary(List<PendingResponse> responses, List<Change> requested, boolean wasFull) {
        /// The summary for the empty batch that follows an unknown outcome.
        static final TurnSummary NONE = new TurnSummary(List.of(), List.of(), false);
    }
}
