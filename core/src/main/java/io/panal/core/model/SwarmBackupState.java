package io.panal.core.model;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// What a swarm remembers of its backups.
///
/// @param author the name under which a restored swarm signs its snapshots; empty if it was never restored
/// @param last the last backup of its state
public record SwarmBackupState(String author, Optional<Attempt> last) {
    static final SwarmBackupState NONE = new SwarmBackupState("", Optional.empty());
    private static final String AUTHOR = "io.panal.backup.author";

    /// @param error why nothing was saved; empty if the state was
    /// @param warning what is wrong although the state was saved; empty if nothing
    public record Attempt(Instant startedAt, String error, String warning) {}

    public SwarmBackupState withAuthor(String next) {
        return new SwarmBackupState(next, last);
    }

    public SwarmBackupState withLast(Attempt next) {
        return new SwarmBackupState(author, Optional.of(next));
    }

    /// Adds the author's label to a spec that a manager of release 0.2.0 may read. Without it, that manager would
    /// take a restored swarm for the original, and delete the original's snapshots.
    public Cluster.ClusterSpec addAuthorLabel(Cluster.ClusterSpec spec) {
        Map<String, String> labels = new TreeMap<>(spec.labels());
        labels.put(AUTHOR, author);
        return author.isEmpty() ? spec : spec.withLabels(labels);
    }

    /// Removes the state of release 0.2.0 from these labels, and adds it to this one.
    SwarmBackupState extractLegacyLabels(Map<String, String> labels) {
        SwarmBackupState named = withAuthor(Objects.toString(labels.remove(AUTHOR), author));
        String error = Objects.toString(labels.remove("io.panal.backup.error"), "");
        String time = labels.remove("io.panal.backup.last");
        try {
            return time == null ? named : named.withLast(new Attempt(Instant.parse(time), error, ""));
        } catch (DateTimeParseException _) {
            return named.withLast(new Attempt(Instant.EPOCH, error, ""));
        }
    }
}
