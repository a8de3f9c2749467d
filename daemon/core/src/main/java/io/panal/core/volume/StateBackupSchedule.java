package io.panal.core.volume;

import io.panal.api.model.Cluster;
import io.panal.api.model.SwarmBackupState;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.schedule.Cron;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides when the swarm's state is backed up.
public final class StateBackupSchedule {
    /// The time from the start of a failed backup of the swarm's state to the next attempt.
    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);
    /// Limits how far in the future the last backup's timestamp may be. A later timestamp comes from a wrong
    /// clock, and must not block the schedule.
    private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(3);

    private StateBackupSchedule() {}

    /// Returns the time at which a backup of the cluster state became due; empty if none is due.
    ///
    /// Besides the schedule, each volume backup makes a state backup due, because a restore uses the volume
    /// snapshots that the saved state lists.
    public static Optional<Instant> dueSince(View view, Instant now) {
        Optional<Cron> schedule = new VolumeSettings(view.settings()).schedule();
        if (schedule.isEmpty()) {
            return Optional.empty();
        }
        Cluster cluster = view.cluster().orElseThrow();
        Optional<SwarmBackupState.Attempt> last = cluster.backups().last();
        if (last.isEmpty() || last.get().startedAt().isAfter(now.plus(CLOCK_SKEW_MAX))) {
            return Stream.of(cluster.meta().updatedAt(), now).min(Comparator.naturalOrder());
        }
        Instant startedAt = last.get().startedAt();
        Stream<Instant> others = last.get().error().isEmpty()
                ? view.volumes().all().stream()
                        .flatMap(volume -> volume.backups().lastGood().stream())
                        .map(Volume.Outcome::at)
                        .filter(startedAt::isBefore)
                : Stream.of(startedAt.plus(RETRY_DELAY));
        return Stream.concat(schedule.get().next(startedAt).stream(), others)
                .filter(now::isAfter)
                .min(Comparator.naturalOrder());
    }
}
