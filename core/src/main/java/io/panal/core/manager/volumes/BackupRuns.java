package io.panal.core.manager.volumes;

import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeSettings;
import io.panal.core.volume.VolumeWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Starts the backups of a volume at their times, and ends those that its owner cannot finish.
///
/// A backup that falls due while the volume moves or its node is down is made up for, once.
public final class BackupRuns {
    /// As for jobs: if the clock is set back by more than this, it was wrong, and the new time counts.
    private static final Duration CORRECTION = Duration.ofHours(3);

    private BackupRuns() {}

    /// Why no backup can begin now; empty if one can.
    public static Optional<String> obstacle(Volume volume, View view) {
        return VolumeWaits.unreachable(volume, view)
                .or(() -> Transfers.unfinished(volume))
                .or(() -> volume.transfer().map(_ -> VolumeWaits.underWay(volume, view) + ": try again afterwards"))
                .or(() -> volume.backups()
                        .current()
                        .map(_ -> "a backup of volume %s is running: wait for its end".formatted(volume.name())));
    }

    public static String lacking(String secret) {
        return "secret %1$s, the repository for backups, does not exist: create it with `docker secret create %1$s FILE`"
                .formatted(secret);
    }

    static Volume.Backups next(Volume volume, Turn turn) {
        Volume.Backups backups = volume.backups();
        if (backups.current().isPresent()) {
            String run = backups.current().get().id();
            return VolumeWaits.unreachable(volume, turn.view())
                    .map(why -> backups.ended(new Volume.Outcome(run, turn.now(), why, "")))
                    .orElse(backups);
        }
        VolumeSettings settings = VolumeSettings.of(volume);
        if (settings.schedule().isEmpty()
                || turn.view().servicesMounting(volume.name()).isEmpty()) {
            return backups.settled(Optional.empty());
        }
        Instant shown = turn.shown();
        Instant settled = backups.settledUntil()
                .filter(until -> !until.isAfter(shown.plus(CORRECTION)))
                .orElse(shown);
        boolean isDue = settings.schedule()
                .get()
                .next(settled)
                .filter(time -> !time.isAfter(shown))
                .isPresent();
        if (!isDue || obstacle(volume, turn.view()).isPresent()) {
            return backups.settled(Optional.of(settled));
        }
        String id = turn.newId().value();
        return VolumeSettings.secret(settings.repository(), volume.labels(), turn.view())
                .map(secret -> backups.running(new Volume.Run(id, secret.id(), turn.now())))
                .orElseGet(() -> backups.ended(new Volume.Outcome(id, turn.now(), lacking(settings.repository()), "")))
                .settled(Optional.of(shown));
    }
}
