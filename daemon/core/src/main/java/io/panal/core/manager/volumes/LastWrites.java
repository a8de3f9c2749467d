package io.panal.core.manager.volumes;

import io.panal.api.model.Task;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/// Records when the last task stopped writing to a group of volumes, for computing the data loss of a failover.
///
/// The time is stored with the volumes, because ended tasks are deleted. The scheduler clears the time when
/// assigning the next task.
final class LastWrites {
    private LastWrites() {}

    /// Recomputes when tasks last wrote to the volumes ([StandbyGroup#lastWriteAt]), and returns the volumes with
    /// that time. The time shows how much data a failover would lose.
    static StandbyGroup update(StandbyGroup group, Turn turn) {
        Optional<Instant> lastWriteAt = findLastWrite(group, turn);
        return group.withVolumes(group.volumes().stream()
                .map(volume -> volume.withLastWriteAt(lastWriteAt))
                .toList());
    }

    /// Returns the latest time at which any task can have written to these volumes; empty while a task may still
    /// write. This is when the last writing task ended, or lost the lease (permission to run).
    private static Optional<Instant> findLastWrite(StandbyGroup group, Turn turn) {
        View view = turn.view();
        if (group.writers(view).stream().anyMatch(task -> leaseExpiryOf(task).isEmpty())) {
            return Optional.empty();
        }
        return group.writers(turn.draft().base()).stream()
                .map(task -> view.tasks()
                        .find(task.id())
                        .flatMap(LastWrites::leaseExpiryOf)
                        .orElse(turn.now()))
                .max(Comparator.naturalOrder())
                .or(group::lastWriteAt)
                .or(() -> Optional.of(turn.now()));
    }

    /// Returns when the task's lease (permission to run) expired; empty if no expiry is recorded.
    private static Optional<Instant> leaseExpiryOf(Task task) {
        return task.fence().flatMap(Task.Fence::expiredAt);
    }
}
