package io.panal.core.manager.turn;

import io.panal.core.model.Id;
import io.panal.core.model.Stored;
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
    public static final Plan NOTHING = new Plan(List.of(), Optional.empty());

    public Plan {
        changes = List.copyOf(changes);
    }

    /// Collects the changes of a [Plan], within the remaining capacity of the turn's batch.
    ///
    /// When the batch is full, the step must stop, and continues in the next turn.
    public static final class Builder {
        private final int changesMax;
        private final Instant now;
        private final List<Change> changes = new ArrayList<>();
        private Optional<Instant> askAgain = Optional.empty();
        private int recheckCount;

        Builder(int changesMax, Instant now) {
            this.changesMax = changesMax;
            this.now = now;
        }

        /// Returns true if the turn's batch has room for more changes. Otherwise also schedules the step to
        /// run again in the next turn.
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

        /// Requests that the step runs again at a given time. The earliest requested time wins.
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
