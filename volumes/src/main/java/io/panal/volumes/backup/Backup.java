package io.panal.volumes.backup;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// One snapshot in a repository.
///
/// @param id restic's id, 64 hexadecimal digits
/// @param tags `name=value`
public record Backup(String id, Instant time, String host, List<String> tags) {
    static final String METHOD_TAG = "method=";
    static final String BYTES_TAG = "bytes=";
    static final String AUTHOR_TAG = "swarm=";
    static final String RUN_TAG = "run=";
    static final String COMPANION_TAG = "with=";

    public Backup {
        Objects.requireNonNull(id, "a snapshot needs an id");
        Objects.requireNonNull(time, "a snapshot needs a time");
        Objects.requireNonNull(host, "a snapshot needs a host");
        tags = List.copyOf(tags);
    }

    /// The id as restic shows it.
    public String shortId() {
        return "%.8s".formatted(id);
    }

    /// How it was made consistent: `dump`, `pause`, `snapshot` or `live`.
    public String method() {
        return tagValue(METHOD_TAG).orElse("");
    }

    /// The size of its files, with their holes. It is in a tag, because restic 0.14 does not store it.
    public Optional<Long> sizeBytes() {
        return tagValue(BYTES_TAG).filter(text -> text.matches("\\d{1,18}")).map(Long::valueOf);
    }

    /// See [io.panal.core.volume.Repositories#author]; empty if the snapshot names none.
    public String author() {
        return tagValue(AUTHOR_TAG).orElse("");
    }

    /// The other volumes that were saved at the same moment.
    public List<String> companions() {
        return tagValues(COMPANION_TAG).toList();
    }

    public boolean isFromSameRun(Backup other) {
        return tagValue(RUN_TAG).isPresent() && tagValue(RUN_TAG).equals(other.tagValue(RUN_TAG));
    }

    Optional<String> tagValue(String prefix) {
        return tagValues(prefix).findFirst();
    }

    Stream<String> tagValues(String prefix) {
        return tags.stream().filter(tag -> tag.startsWith(prefix)).map(tag -> tag.substring(prefix.length()));
    }

    /// @param requested at least eight digits of an id
    /// @return empty also if several begin so
    public static Optional<Backup> findByIdPrefix(List<Backup> backups, String requested) {
        List<Backup> found = backups.stream()
                .filter(backup -> requested.length() >= 8 && backup.id().startsWith(requested))
                .toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    /// The newest, unless they come from several swarms.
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
