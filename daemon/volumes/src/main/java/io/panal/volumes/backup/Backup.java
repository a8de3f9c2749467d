package io.panal.volumes.backup;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The metadata of a snapshot in a restic repository.
///
/// @param id restic's snapshot ID, 64 hexadecimal digits
/// @param host the name of the host that made the snapshot
/// @param tags the snapshot's tags, mostly as `name=value`
public record Backup(String id, Instant time, String host, List<String> tags) {
    /// The prefix of the restic tag with the consistency method, such as `dump` or `pause`.
    static final String METHOD_TAG = "method=";
    /// The prefix of the restic tag with the total size of the saved files.
    static final String BYTES_TAG = "bytes=";
    /// The prefix of the restic tag that identifies the swarm behind a snapshot.
    static final String AUTHOR_TAG = "swarm=";
    /// The prefix of the restic tag that the snapshots of one backup run share.
    static final String RUN_TAG = "run=";
    /// The prefix of the restic tags that name other volumes saved at the same moment.
    static final String COMPANION_TAG = "with=";
    /// The prefix of the tag with the [Verdict], which only a listing has, and no stored snapshot.
    private static final String VERDICT_TAG = "verdict=";

    /// What the checks of a volume's backups say about a snapshot.
    public enum Verdict {
        /// The snapshot has no check, and follows no failed one.
        UNCHECKED,
        /// The snapshot has passed its last check.
        PROVEN,
        /// The snapshot has failed its last check.
        FAILED,
        /// The snapshot has no check, and the last checked snapshot before it has failed.
        SUSPECT
    }

    public Backup {
        Objects.requireNonNull(id, "a snapshot needs an id");
        Objects.requireNonNull(time, "a snapshot needs a time");
        Objects.requireNonNull(host, "a snapshot needs a host");
        tags = List.copyOf(tags);
    }

    /// Returns the first eight digits of the snapshot's ID, as restic prints them.
    public String shortId() {
        return "%.8s".formatted(id);
    }

    /// Returns how the backup was made consistent: `dump`, `pause`, `snapshot` or `live`; empty without such a
    /// tag.
    public String method() {
        return tagValue(METHOD_TAG).orElse("");
    }

    /// Returns the apparent size of the snapshot's files, including the holes of sparse files, or empty if
    /// unknown. The size comes from a tag, because restic 0.14 stores none.
    public Optional<Long> sizeBytes() {
        return tagValue(BYTES_TAG).filter(text -> text.matches("\\d{1,18}")).map(Long::valueOf);
    }

    /// Returns the identity of the swarm that made the snapshot (see [io.panal.api.volume.Repositories#author]),
    /// or an empty string without such a tag.
    public String author() {
        return tagValue(AUTHOR_TAG).orElse("");
    }

    /// Returns what the checks say about the snapshot.
    public Verdict verdict() {
        return Stream.of(Verdict.values())
                .filter(verdict -> tags.contains(VERDICT_TAG + verdict))
                .findFirst()
                .orElse(Verdict.UNCHECKED);
    }

    /// Returns a copy with another verdict.
    public Backup withVerdict(Verdict next) {
        return new Backup(
                id,
                time,
                host,
                Stream.concat(
                                tags.stream().filter(tag -> !tag.startsWith(VERDICT_TAG)),
                                next == Verdict.UNCHECKED ? Stream.empty() : Stream.of(VERDICT_TAG + next))
                        .toList());
    }

    /// Returns the names of the other volumes that were saved at the same moment as this snapshot.
    public List<String> companions() {
        return tagValues(COMPANION_TAG).toList();
    }

    /// Returns whether both snapshots come from the same backup run. Returns false if the tag of the run is
    /// missing.
    public boolean isFromSameRun(Backup other) {
        return tagValue(RUN_TAG).isPresent() && tagValue(RUN_TAG).equals(other.tagValue(RUN_TAG));
    }

    /// Returns the text after `prefix` in the snapshot's first matching tag, if any.
    Optional<String> tagValue(String prefix) {
        return tagValues(prefix).findFirst();
    }

    /// Returns the text after `prefix` in each matching tag of the snapshot.
    Stream<String> tagValues(String prefix) {
        return tags.stream().filter(tag -> tag.startsWith(prefix)).map(tag -> tag.substring(prefix.length()));
    }

    /// Finds the only snapshot whose ID starts with a prefix.
    ///
    /// @param requested the first eight or more digits of an ID
    /// @return empty if no snapshot or several snapshots match
    public static Optional<Backup> findByIdPrefix(List<Backup> backups, String requested) {
        List<Backup> found = backups.stream()
                .filter(backup -> requested.length() >= 8 && backup.id().startsWith(requested))
                .toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    /// Returns the newest snapshot, or empty if there is none or the snapshots come from several swarms.
    public static Optional<Backup> newest(List<Backup> backups) {
        return backups.stream()
                                .map(Backup::author)
                                .filter(name -> !name.isEmpty())
                                .distinct()
                                .count()
                        > 1
                ? Optional.empty()
                : backups.stream().max(Comparator.comparing(Backup::time));
    }
}
