package io.panal.core.manager.orchestrator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Caches the state of each slot during one rolling update, so that a step of the [Updater] need not read all
/// slots again.
///
/// The cache never changes a decision. Each slot is either in the cache, or taken out by the current step, which
/// adds the slot again afterwards.
final class Rollout {
    /// The outdated slots that the update has not started yet.
    private final NavigableSet<Slot.Key> pending = new TreeSet<>();

    /// The slots that every step must examine, even if no task has changed.
    private final NavigableSet<Slot.Key> watched = new TreeSet<>();

    /// The start time of the new task, for each slot whose new task has started and whose update delay has
    /// elapsed.
    private final NavigableMap<Slot.Key, Instant> updated = new TreeMap<>();

    /// The updated slots that had no running task before the update.
    private final NavigableSet<Slot.Key> previouslyDown = new TreeSet<>();

    /// The number of updated slots for each start time.
    private final NavigableMap<Instant, Integer> slotCountByStart = new TreeMap<>();

    /// Removes a slot from the cache, because the slot's tasks or node have changed.
    void remove(Slot.Key slot) {
        pending.remove(slot);
        watched.remove(slot);
        Optional.ofNullable(updated.remove(slot))
                .ifPresent(
                        since -> slotCountByStart.computeIfPresent(since, (_, count) -> count == 1 ? null : count - 1));
        previouslyDown.remove(slot);
    }

    /// Removes and returns all watched slots, and up to `pendingMax` slots that the update has not started yet.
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

    /// Records a slot whose update is finished.
    ///
    /// @param wasServed whether the slot had a running task before the update
    /// @param since the time at which the new task began to run
    void addUpdated(Slot.Key slot, boolean wasServed, Instant since) {
        updated.put(slot, since);
        if (!wasServed) {
            previouslyDown.add(slot);
        }
        slotCountByStart.merge(since, 1, Integer::sum);
    }

    /// Returns the number of cached slots that are pending or updated, excluding watched slots.
    int size() {
        return pending.size() + updated.size();
    }

    /// Returns how many updated slots had no running task before the update.
    int countPreviouslyDown() {
        return previouslyDown.size();
    }

    /// Returns the latest start of a new task among the updated slots; the epoch if there is none.
    Instant lastUpdatedAt() {
        return slotCountByStart.isEmpty() ? Instant.EPOCH : slotCountByStart.lastKey();
    }
}
