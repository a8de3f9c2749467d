package io.panal.node.engine.cluster;

import io.panal.api.model.Volume;
import io.panal.volumes.backup.Backup;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// Tells which snapshots a restore may take without being given their ID.
final class CheckVerdicts {
    private CheckVerdicts() {}

    /// Adds the results of the checks that the swarm has recorded to the verdicts from the repository. The
    /// repository lacks those of release 0.4.0, and those that it could not store.
    static List<Backup> addRecorded(List<Backup> backups, Volume.Backups recorded) {
        Optional<Backup> proven = recorded.provenSnapshot().flatMap(id -> Backup.findByIdPrefix(backups, id));
        Optional<Backup> failed = recorded.failedSnapshot().flatMap(id -> Backup.findByIdPrefix(backups, id));
        // If the failed snapshot is unknown or deleted, it is at least not older than the proven one.
        Instant suspectAfter = recorded.failedSnapshot().isEmpty()
                ? Instant.MAX
                : failed.or(() -> proven).map(Backup::time).orElse(Instant.MIN);
        return backups.stream()
                .map(backup -> {
                    if (failed.equals(Optional.of(backup)) || backup.verdict() == Backup.Verdict.FAILED) {
                        return backup.withVerdict(Backup.Verdict.FAILED);
                    }
                    if (proven.equals(Optional.of(backup)) || backup.verdict() == Backup.Verdict.PROVEN) {
                        return backup.withVerdict(Backup.Verdict.PROVEN);
                    }
                    return backup.time().isAfter(suspectAfter) ? backup.withVerdict(Backup.Verdict.SUSPECT) : backup;
                })
                .toList();
    }

    /// Returns why a restore must not take a snapshot unless the user names it; empty if it may.
    ///
    /// @param all the volume's snapshots, oldest first
    static Optional<String> explainRefusal(String volume, Backup chosen, List<Backup> all) {
        Optional<String> doubt = switch (chosen.verdict()) {
            case UNCHECKED, PROVEN -> Optional.empty();
            case FAILED -> Optional.of("has failed its check");
            case SUSPECT -> Optional.of("is not checked, and an earlier one has failed its check");
        };
        String alternative = all.reversed().stream()
                .filter(backup -> backup.verdict() == Backup.Verdict.PROVEN)
                .findFirst()
                .map(proven -> "The last proven one is %s of %s"
                        .formatted(proven.shortId(), proven.time().truncatedTo(ChronoUnit.SECONDS)))
                .orElse("None is proven");
        return doubt.map(reason ->
                "snapshot %1$s of volume %2$s %3$s, so a restore needs a snapshot's id. %4$s; `panal volume snapshots %2$s` lists all"
                        .formatted(chosen.shortId(), volume, reason, alternative));
    }
}
