package io.panal.core.manager.orchestrator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the [Updater] has seen of the slots of one update, so that a step need not read them all again.
///
/// It only saves time: a step decides the same with it as with all slots. Each slot is either here or in the step's
/// hands, which takes it out and files it again.
final class Rollout {
    /// Outdated slots that wait for their turn.
    private final NavigableSet<Slot.Key> left = new TreeSet<>();

    /// Slots that may matter in each step, even without a change of their tasks.
    private final NavigableSet<Slot.Key> watched = new TreeSet<>();

    /// Slots whose new tasks have started, and whose delay is over, with the time of that start.
    private final NavigableMap<Slot.Key, Instant> settled = new TreeMap<>();

    /// The settled slots that had no running task before the update.
    private final NavigableSet<Slot.Key> unserved = new TreeSet<>();

    /// How many of the settled slots have each time.
    private final NavigableMap<Instant, Integer> starts = new TreeMap<>();

    /// Takes a slot out, because its tasks or its node have changed.
    void remove(Slot.Key slot) {
        left.remove(slot);
        watched.remove(slot);
        Optional.ofNullable(settled.remove(slot))
                .ifPresent(since -> starts.computeIfPresent(since, (_, count) -> count == 1 ? null : count - 1));
        unserved.remove(slot);
    }

    /// Takes out the watched slots, and the first of those that wait.
    List<Slot.Key> takeNext(long waiting) {
        List<Slot.Key> next = new ArrayList<>(watched);
        watched.clear();
        for (long i = 0; i < waiting && !left.isEmpty(); i++) {
            next.add(left.removeFirst());
        }
        return next;
    }

    void addPending(Slot.Key slot) {
        left.add(slot);
    }

    void addWatched(Slot.Key slot) {
        watched.add(slot);
    }

    /// @param since when its new task began to run
    void addUpdated(Slot.Key slot, boolean wasServed, Instant since) {
        settled.put(slot, since);
        if (!wasServed) {
            unserved.add(slot);
        }
        starts.merge(since, 1, Integer::sum);
    }

    /// How many slots here have been or will be tried.
    int size() {
        return left.size() + settled.size();
    }

    int countPreviouslyDown() {
        return unserved.size();
    }

    Instant lastUpdatedAt() {
        return starts.isEmpty() ? Instant.EPOCH : starts.lastKey();
    }
}
