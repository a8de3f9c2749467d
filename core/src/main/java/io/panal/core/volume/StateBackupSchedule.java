package io.panal.core.volume;

import io.panal.core.model.Cluster;
import io.panal.core.model.SwarmBackupState;
import io.panal.core.model.Volume;
import io.panal.core.schedule.Cron;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Decides when the swarm's state is backed up.
public final class StateBackupSchedule {
    /// The last words of the labels that the swarm shares with volumes.
    public static final List<String> SETTINGS = List.of("to", "schedule", "timezone", "keep");

    private static final Duration RETRY = Duration.ofMinutes(5);
    /// A time so far ahead is from a wrong clock, and must not hold the schedule.
    private static final Duration CORRECTION = Duration.ofHours(3);

    private StateBackupSchedule() {}

    /// A copy of the swarm's labels about backups.
    public static Map<String, String> labels(View view) {
        Map<String, String> labels = new TreeMap<>();
        view.cluster().ifPresent(cluster -> labels.putAll(cluster.spec().labels()));
        labels.keySet()
                .retainAll(SETTINGS.stream().map(VolumeSettings.BACKUP::concat).toList());
        return labels;
    }

    /// Since when a backup is due; empty if none is.
    ///
    /// A restore takes the snapshots that the state records, so the state also follows each backup of a volume.
    public static Optional<Instant> dueSince(View view, Instant now) {
        Optional<Cron> schedule = VolumeSettings.orNone(labels(view)).schedule();
        if (schedule.isEmpty()) {
            return Optional.empty();
        }
        Cluster cluster = view.cluster().orElseThrow();
        Optional<SwarmBackupState.Attempt> last = cluster.backups().last();
        if (last.isEmpty() || last.get().startedAt().isAfter(now.plus(CORRECTION))) {
            return Stream.of(cluster.meta().updatedAt(), now).min(Comparator.naturalOrder());
        }
        Instant startedAt = last.get().startedAt();
        Stream<Instant> others = last.get().error().isEmpty()
                ? view.volumes().all().stream()
                        .flatMap(volume -> volume.backups().lastGood().stream())
                        .map(Volume.Outcome::at)
                        .filter(startedAt::isBefore)
                : Stream.of(startedAt.plus(RETRY));
        return Stream.concat(schedule.get().next(startedAt).stream(), others)
                .filter(now::isAfter)
                .min(Comparator.naturalOrder());
    }
}
