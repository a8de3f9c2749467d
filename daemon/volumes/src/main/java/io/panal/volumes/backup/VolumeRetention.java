package io.panal.volumes.backup;

import io.panal.core.agent.VolumeOrder;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Deletes this swarm's snapshots of a volume that no retention rule keeps, but never the last proven snapshot.
///
/// @param isVerified whether the volume has a schedule of checks
record VolumeRetention(Restic restic, String volume, VolumeOrder.Backup order, boolean isVerified) {
    /// The tag of the snapshots whose checks are recorded in the repository. Release 0.4.0 recorded none.
    static final String RECORDS_CHECKS_TAG = "checks=recorded";

    /// Deletes the expired snapshots and the records of their checks. Deletes nothing, and throws, while a
    /// snapshot cannot be read.
    void apply() throws IOException, InterruptedException {
        String tags = VolumeBackups.tag(volume) + "," + Backup.AUTHOR_TAG + order.author();
        BackupListing listing = restic.list(tags);
        List<Backup> backups = listing.requireComplete();
        List<CheckRecord> records = new ArrayList<>(listing.checks());
        recordIfMissing(order.proven(), true, backups, records);
        recordIfMissing(order.failed(), false, backups, records);
        if (order.keep().isEmpty()) {
            return;
        }
        Set<String> expired = new HashSet<>(restic.findExpired(tags, order.keep()));
        findProtected(backups, records).forEach(backup -> expired.remove(backup.id()));
        Set<String> remaining = backups.stream()
                .map(Backup::id)
                .filter(id -> !expired.contains(id))
                .collect(Collectors.toSet());
        // The newest record stays, because a failure makes all later snapshots suspect.
        records.stream()
                .sorted(CheckRecord.OLDEST_FIRST.reversed())
                .skip(1)
                .filter(check ->
                        !remaining.contains(check.snapshot()) && !check.id().isEmpty())
                .forEach(check -> expired.add(check.id()));
        restic.forgetIds(List.copyOf(expired));
    }

    /// Stores a check's result that only the leader knows, and adds it to `records`.
    ///
    /// @param snapshot the ID of the checked snapshot; may be empty
    private void recordIfMissing(String snapshot, boolean hasPassed, List<Backup> backups, List<CheckRecord> records)
            throws IOException, InterruptedException {
        Optional<Backup> checked = Backup.findByIdPrefix(backups, snapshot)
                .filter(backup -> records.stream()
                        .noneMatch(check -> check.snapshot().equals(backup.id()) && check.hasPassed() == hasPassed));
        if (checked.isPresent()) {
            // A failure that the leader still knows is the last result; a success may have been overruled since.
            var check = CheckRecord.of(checked.get(), hasPassed ? Instant.EPOCH : Instant.now(), hasPassed);
            restic.saveRecord(check.toTags(volume, order.author()));
            records.add(check);
        }
    }

    /// Returns the snapshots that stay whatever the rules say: the newest that is proven, and the newest that was
    /// ever proven, because a later check may fail for a cause outside the data.
    private List<Backup> findProtected(List<Backup> backups, List<CheckRecord> records) {
        Set<String> passed = records.stream()
                .filter(CheckRecord::hasPassed)
                .map(CheckRecord::snapshot)
                .collect(Collectors.toSet());
        List<Backup> onceProven = CheckRecord.applyTo(backups, records).reversed().stream()
                .filter(backup -> passed.contains(backup.id()))
                .toList();
        if (onceProven.isEmpty()) {
            // Any snapshot of release 0.4.0 may be the proven one, if the leader has forgotten which.
            return backups.stream()
                    .filter(backup -> isVerified && !backup.tags().contains(RECORDS_CHECKS_TAG))
                    .toList();
        }
        return List.of(
                onceProven.getFirst(),
                onceProven.stream()
                        .filter(backup -> backup.verdict() == Backup.Verdict.PROVEN)
                        .findFirst()
                        .orElse(onceProven.getFirst()));
    }
}
