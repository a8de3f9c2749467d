package io.panal.volumes.backup;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// One snapshot in a repository.
///
/// @param id the first eight digits of restic's id
/// @param tags `name=value`
public record Backup(String id, Instant time, String host, List<String> tags) {
    static final String METHOD = "method=";
    static final String BYTES = "bytes=";

    public Backup {
        Objects.requireNonNull(id, "a snapshot needs an id");
        Objects.requireNonNull(time, "a snapshot needs a time");
        Objects.requireNonNull(host, "a snapshot needs a host");
        tags = List.copyOf(tags);
    }

    /// How it was made consistent: `dump`, `pause`, `snapshot` or `live`.
    public String method() {
        return tag(METHOD).orElse("");
    }

    /// The size of its files, with their holes. It is in a tag, because restic 0.14 does not store it.
    public Optional<Long> sizeBytes() {
        return tag(BYTES).filter(text -> text.matches("\\d{1,18}")).map(Long::valueOf);
    }

    Optional<String> tag(String prefix) {
        return tags.stream()
                .filter(tag -> tag.startsWith(prefix))
                .map(tag -> tag.substring(prefix.length()))
                .findFirst();
    }

    /// @param wanted an id, which may be longer than eight digits; empty or `latest` for the newest
    public static Optional<Backup> among(List<Backup> backups, String wanted) {
        return backups.stream()
                .filter(backup -> wanted.isEmpty() || wanted.equals("latest") || wanted.startsWith(backup.id()))
                .max(Comparator.comparing(Backup::time));
    }
}
