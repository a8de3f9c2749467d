package io.panal.core.manager.turn;

import io.panal.api.model.Id;
import io.panal.api.model.Stored;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The state changes that one step of the leader's turn has decided on.
///
/// @param askAgain the time at which to run the step again if nothing else happens; empty if only state changes
///     matter
public record Plan(List<Change> changes, Optional<Instant> askAgain) {
    /// The empty plan, which changes no cluster state and schedules no later reconciliation.
    public static final Plan NOTHING = new Plan(List.of(), Optional.empty());

    public Plan {
        changes = List.copyOf(changes);
    }

    /// Collects the changes of a [Plan], within the remaining capacity of the current Raft batch.
    ///
    /// When the batch is full, the caller must stop, and continue in the next turn.
    public static final class Builder {
        /// The number of changes for which the current Raft batch has room.
        private final int changesMax;
        /// The time of the current turn, used to request an immediate rerun when the batch is full.
        private final Instant now;
        /// The writes and deletions of cluster objects planned so far.
        private final List<Change> changes = new ArrayList<>();
        /// The earliest requested time for running the reconciliation step again; empty if no rerun was
        /// requested.
        private Optional<Instant> askAgain = Optional.empty();
        /// The number of times that this plan has requested a later reconciliation through [#recheckAt].
        private int recheckCount;

        Builder(int changesMax, Instant now) {
            this.changesMax = changesMax;
            this.now = now;
        }

        /// Returns true if the current Raft batch has room for more changes. Otherwise also schedules the calling
        /// step to run again in the next turn.
        public boolean hasRoom() {
            if (changes.size() >= changesMax) {
                recheckAt(now);
                return false;
            }
            return true;
        }

        /// Plans creating or replacing an object in the cluster state. Does not check [#hasRoom].
        public void put(Stored<?> object) {
            changes.add(new Change.Put(object));
        }

        /// Plans deleting an object from the cluster state. Does not check [#hasRoom].
        public <T extends Stored<T>> void delete(Kind<T> kind, Id<T> id) {
            changes.add(new Change.Delete(kind.name(), id.value()));
        }

        /// Requests that the calling reconciliation step runs again at a given time. The earliest requested
        /// time wins.
        public void recheckAt(Instant when) {
            recheckCount++;
            if (askAgain.filter(known -> !known.isAfter(when)).isEmpty()) {
                askAgain = Optional.of(when);
            }
        }

        /// Returns how often [#recheckAt] was called, so that a caller can detect which part of a step has
        /// requested a recheck.
        public int recheckCount() {
            return recheckCount;
        }

        /// Returns an immutable plan with the collected changes and the earliest recheck time.
        public Plan build() {
            return new Plan(changes, askAgain);
        }
    }
}
