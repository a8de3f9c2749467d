package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.codec.Since;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The status of the swarm-state backups, as stored in the cluster state.
///
/// @param author the name that distinguishes a restored swarm's new snapshots from the original swarm's snapshots;
///     empty if the swarm was never restored
/// @param last the last attempt to back up the state
/// @param awaitedNodes the nodes that have not reported their volumes since the state was recovered
public record SwarmBackupState(
        String author,
        Optional<Attempt> last,

        @Since("0.5.0") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Id<Node>> awaitedNodes) {
    /// The state of a swarm that was never backed up or restored.
    static final SwarmBackupState NONE = new SwarmBackupState("", Optional.empty(), List.of());
    /// The key of the swarm label in which releases before 0.4.0 store and send the backup author.
    private static final String AUTHOR = "io.panal.backup.author";

    public SwarmBackupState {
        awaitedNodes = List.copyOf(awaitedNodes);
    }

    /// The result of an attempt to back up the swarm's state.
    ///
    /// @param error the reason why nothing was saved; empty on success
    /// @param warning a fault that did not prevent the backup; empty if there is none
    public record Attempt(Instant startedAt, String error, String warning) {}

    /// Returns a copy with another name for tagging this swarm's backups. The name distinguishes a restored
    /// swarm's snapshots from the original swarm's snapshots.
    public SwarmBackupState withAuthor(String next) {
        return new SwarmBackupState(next, last, awaitedNodes);
    }

    /// Returns a copy with the result of the latest backup attempt.
    public SwarmBackupState withLast(Attempt next) {
        return new SwarmBackupState(author, Optional.of(next), awaitedNodes);
    }

    /// Returns a copy with other nodes whose reports are awaited.
    public SwarmBackupState withAwaitedNodes(List<Id<Node>> next) {
        return new SwarmBackupState(author, last, next);
    }

    /// Removes the labels in which release 0.2.0 stored the backup state, and returns this state with the values
    /// merged in.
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
