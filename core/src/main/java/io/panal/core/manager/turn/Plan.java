package io.panal.core.manager.turn;

import io.panal.core.model.Id;
import io.panal.core.model.Stored;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The decisions of one step of a turn.
///
/// @param askAgain when to run the step again if nothing else happens; empty if only changes matter
public record Plan(List<Change> changes, Optional<Instant> askAgain) {
    public static final Plan NOTHING = new Plan(List.of(), Optional.empty());

    public Plan {
        changes = List.copyOf(changes);
    }

    /// Collects the changes of a plan.
    ///
    /// If the turn has no room for more changes, the step must stop, and continues in the next turn.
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

        /// Whether the turn has room for more changes. If not, the step runs again in the next turn.
        public boolean hasRoom() {
            if (changes.size() >= changesMax) {
                recheckAt(now);
                return false;
            }
            return true;
        }

        public void put(Stored<?> object) {
            changes.add(new Change.Put(object));
        }

        public <T extends Stored<T>> void delete(Kind<T> kind, Id<T> id) {
            changes.add(new Change.Delete(kind.name(), id.value()));
        }

        /// Of several times, the earliest counts.
        public void recheckAt(Instant when) {
            recheckCount++;
            if (askAgain.filter(known -> !known.isAfter(when)).isEmpty()) {
                askAgain = Optional.of(when);
            }
        }

        /// How often [#recheckAt] was called.
        public int recheckCount() {
            return recheckCount;
        }

        public Plan build() {
            return new Plan(changes, askAgain);
        }
    }
}
