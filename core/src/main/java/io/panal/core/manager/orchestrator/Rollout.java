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
    private final NavigableSet<Slot.Key> pending = new TreeSet<>();

    /// Slots that may matter in each step, even without a change of their tasks.
    private final NavigableSet<Slot.Key> watched = new TreeSet<>();

    /// Slots whose new tasks have started, and whose delay is over, with the time of that start.
    private final NavigableMap<Slot.Key, Instant> updated = new TreeMap<>();

    /// The settled slots that had no running task before the update.
    private final NavigableSet<Slot.Key> previouslyDown = new TreeSet<>();

    /// How many of the settled slots have each time.
    private final NavigableMap<Instant, Integer> slotCountByStart = new TreeMap<>();

    /// Takes a slot out, because its tasks or its node have changed.
    void remove(Slot.Key slot) {
        pending.remove(slot);
        watched.remove(slot);
        Optional.ofNullable(updated.remove(slot))
                .ifPresent(since -> slotCountByStart.computeIfPresent(since, (_, count) -> count == 1 ? null : count - 1));
        previouslyDown.remove(slot);
    }

    /// Takes out the watched slots, and the first of those that wait.
    List<Slot.Key> takeNext(long pendingMax) {
        List<Slot.Key> next = new ArrayList<>(watched);
        watched.clear();
        for (long i = 0; i < pendingMax && !pending.isEmpty(); i++) {
            next.add(pending.removeFirst());
        }
        return next;
    }

    void addPending(Slot.Key slot) {
        pending.add(slot);
    }

    void addWatched(Slot.Key slot) {
        watched.add(slot);
    }

    /// @param since when its new task began to run
    void addUpdated(Slot.Key slot, boolean wasServed, Instant since) {
        updated.put(slot, since);
        if (!wasServed) {
            previouslyDown.add(slot);
        }
        slotCountByStart.merge(since, 1, Integer::sum);
    }

    /// How many slots here have been or will be tried.
    int size() {
        return pending.size() + updated.size();
    }

    int countPreviouslyDown() {
        return previouslyDown.size();
    }

    Instant lastUpdatedAt() {
        return slotCountByStart.isEmpty() ? Instant.EPOCH : slotCountByStart.lastKey();
    }
}
