package io.panal.core.volume;

import io.panal.core.model.Cluster;
import io.panal.core.model.SwarmBackupState;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.schedule.Cron;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides when the swarm's state is backed up.
public final class StateBackupSchedule {
    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);
    /// The most that the last backup's time may lie in the future. A later time comes from a wrong clock, and must
    /// not block the schedule.
    private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(3);

    private StateBackupSchedule() {}

    /// Returns the time since which a backup of the swarm's state has been due; empty if none is due.
    ///
    /// A restore uses the snapshots that the state records, so a state backup is also due after each volume
    /// backup.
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
