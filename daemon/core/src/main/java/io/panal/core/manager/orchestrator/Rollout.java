package io.panal.core.manager.orchestrator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Caches the state of each slot during one rolling update, so that the [Updater] need not read all slots on every
/// run.
///
/// The cache is only an optimization, and never changes a decision. The updater removes a slot from the cache
/// while examining the slot, and adds the slot again afterwards.
final class Rollout {
    /// The outdated slots that the update has not started yet.
    private final NavigableSet<Slot.Key> pending = new TreeSet<>();

    /// The slots that every step of the rolling update must examine, even if no task has changed.
    private final NavigableSet<Slot.Key> watched = new TreeSet<>();

    /// The replica slots that the rolling update has finished, each with the new task's start time. A slot is
    /// finished once the new task has started and the update delay has elapsed.
    private final NavigableMap<Slot.Key, Instant> updated = new TreeMap<>();

    /// The updated slots that had no running task before the update.
    private final NavigableSet<Slot.Key> previouslyDown = new TreeSet<>();

    /// An index for quickly finding the latest task start of the rolling update. Maps each start time to the
    /// number of updated replicas that started then.
    private final NavigableMap<Instant, Integer> slotCountByStart = new TreeMap<>();

    /// Invalidates the cached rolling update progress of one replica slot, after the slot's tasks or node have
    /// changed.
    void remove(Slot.Key slot) {
        pending.remove(slot);
        watched.remove(slot);
        Optional.ofNullable(updated.remove(slot))
                .ifPresent(
                        since -> slotCountByStart.computeIfPresent(since, (_, count) -> count == 1 ? null : count - 1));
        previouslyDown.remove(slot);
    }

    /// Dequeues the replica slots that the next step of a rolling update must examine. Returns all slots that are
    /// being watched, and up to `pendingMax` slots whose update has not begun.
    List<Slot.Key> takeNext(long pendingMax) {
        List<Slot.Key> next = new ArrayList<>(watched);
        watched.clear();
        for (long i = 0; i < pendingMax && !pending.isEmpty(); i++) {
            next.add(pending.removeFirst());
        }
        return next;
    }

    /// Records an outdated slot that the rolling update has not started yet.
    void addPending(Slot.Key slot) {
        pending.add(slot);
    }

    /// Records a slot that the next update step must examine, even if no task changes.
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

    /// Returns the number of slots whose state in the rolling update is cached, as either waiting or finished.
    /// Excludes the slots that the updater rereads at every step.
    int size() {
        return pending.size() + updated.size();
    }

    /// Returns how many updated slots had no running task before the update.
    int countPreviouslyDown() {
        return previouslyDown.size();
    }

    /// Returns when the rolling update most recently started a new task; `Instant.EPOCH` if no task has started
    /// yet.
    Instant lastUpdatedAt() {
        return slotCountByStart.isEmpty() ? Instant.EPOCH : slotCountByStart.lastKey();
    }
}
