package io.panal.volumes.backup;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The result of a snapshot's check, as stored in the repository, where it outlasts the swarm's state.
///
/// A record is a tiny snapshot of its own, because `restic tag` would change the ID of the checked snapshot.
///
/// @param id the ID of the snapshot that stores this record; empty before it is stored
/// @param snapshot the ID of the checked snapshot
/// @param snapshotTime the time of the checked snapshot, which retention may have deleted since
public record CheckRecord(String id, String snapshot, Instant snapshotTime, Instant checkedAt, boolean hasPassed) {
    /// Turns a tag that selects snapshots into the tag that selects the records of their checks.
    static final String TAG_PREFIX = "check-of-";

    /// Sorts records by the age of their snapshots, and then by their own age.
    static final Comparator<CheckRecord> OLDEST_FIRST =
            Comparator.comparing(CheckRecord::snapshotTime).thenComparing(CheckRecord::checkedAt);

    private static final String SNAPSHOT_TAG = "snapshot=";
    private static final String SNAPSHOT_TIME_TAG = "made=";
    private static final String CHECKED_AT_TAG = "checked=";
    private static final String PASSED_TAG = "result=passed";

    /// Creates a record that is not stored yet.
    static CheckRecord of(Backup checked, Instant checkedAt, boolean hasPassed) {
        return new CheckRecord("", checked.id(), checked.time(), checkedAt, hasPassed);
    }

    /// Returns whether a snapshot stores a record in place of data.
    static boolean isRecord(Backup stored) {
        return stored.tagValue(TAG_PREFIX).isPresent();
    }

    /// Reads a record from the tags of its snapshot.
    static CheckRecord parse(Backup stored) {
        return new CheckRecord(
                stored.id(),
                stored.tagValue(SNAPSHOT_TAG).orElse(""),
                parseTime(stored, SNAPSHOT_TIME_TAG),
                parseTime(stored, CHECKED_AT_TAG),
                stored.tags().contains(PASSED_TAG));
    }

    private static Instant parseTime(Backup stored, String tag) {
        return Instant.ofEpochMilli(stored.tagValue(tag)
                .filter(text -> text.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .orElse(0L));
    }

    /// Returns the tags that store this record.
    ///
    /// @param author the swarm that has made the checked snapshot
    List<String> toTags(String volume, String author) {
        return List.of(
                TAG_PREFIX + VolumeBackups.tag(volume),
                Backup.AUTHOR_TAG + author,
                SNAPSHOT_TAG + snapshot,
                SNAPSHOT_TIME_TAG + snapshotTime.toEpochMilli(),
                CHECKED_AT_TAG + checkedAt.toEpochMilli(),
                hasPassed ? PASSED_TAG : "result=failed");
    }

    /// Returns the snapshots, each with the verdict that follows from the records.
    static List<Backup> applyTo(List<Backup> backups, List<CheckRecord> records) {
        Map<String, Boolean> passedBySnapshot = new HashMap<>();
        NavigableMap<Instant, Boolean> passedByTime = new TreeMap<>();
        for (CheckRecord check : records.stream().sorted(OLDEST_FIRST).toList()) {
            passedBySnapshot.put(check.snapshot(), check.hasPassed());
            passedByTime.put(check.snapshotTime(), check.hasPassed());
        }
        return backups.stream()
                .map(backup -> backup.withVerdict(Optional.ofNullable(passedBySnapshot.get(backup.id()))
                        .map(hasPassed -> hasPassed ? Backup.Verdict.PROVEN : Backup.Verdict.FAILED)
                        .or(() -> Optional.ofNullable(passedByTime.floorEntry(backup.time()))
                                .filter(previous -> !previous.getValue())
                                .map(_ -> Backup.Verdict.SUSPECT))
                        .orElse(Backup.Verdict.UNCHECKED)))
                .toList();
    }
}
