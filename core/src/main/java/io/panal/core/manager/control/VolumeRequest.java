package io.panal.core.manager.control;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.codec.Since;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What a user asks of a pinned volume.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface VolumeRequest {
    /// Moves it, and all volumes that share a task with it.
    ///
    /// @param id the id of the transfer
    /// @param leavesBinds whether its services may leave writable bind mounts behind
    record Move(String id, Id<Node> target, boolean leavesBinds) implements VolumeRequest {}

    /// Replaces it by a backup. The volume need not exist.
    ///
    /// @param id the id of the transfer
    /// @param target if empty, its owner or the best other node
    /// @param repository the secret's name; if empty, that in the volume's labels
    /// @param source the name under which the backup was saved
    /// @param snapshot its id
    /// @param companions the snapshots of the same moment, by the volumes that are restored with it
    /// @param isAlone as in [io.panal.core.model.Volume.RestoreSource]
    /// @param others restores of further volumes, each into its source; all succeed together, or none does
    record Restore(
            String id,
            Optional<Id<Node>> target,
            String repository,
            String source,
            String snapshot,
            Map<String, String> companions,
            boolean isAlone,
            List<Restore> others)
            implements VolumeRequest {
        public Restore {
            others = List.copyOf(others);
        }

        public Restore withOthers(List<Restore> next) {
            return new Restore(id, target, repository, source, snapshot, companions, isAlone, next);
        }

        /// The names under which its snapshots were saved, without those of the others.
        public Stream<String> sources() {
            return Stream.concat(Stream.of(source), companions.keySet().stream());
        }
    }

    /// Replaces it by a copy that a node has. The volume need not exist.
    ///
    /// @param id the id of the transfer
    /// @param copies the names of local volumes, by the volumes that they replace
    record Adopt(String id, Id<Node> node, Map<String, String> copies) implements VolumeRequest {}

    /// Checks its last good backup.
    ///
    /// @param command if empty, that in the volume's labels
    record Verify(String id, String repository, String command) implements VolumeRequest {}

    /// @param id the id of the backup
    /// @param repository the secret's name; if empty, that in the volume's labels
    /// @param acceptsSize as in [io.panal.core.model.Volume.Run]
    record BackUp(String id, String repository, boolean acceptsSize) implements VolumeRequest {}

    /// Ends its move, restore or backup.
    record Cancel() implements VolumeRequest {}

    /// Gives its data up, so that its tasks can start on another node.
    ///
    /// @param epoch the epoch that the user has seen
    record Forget(long epoch) implements VolumeRequest {}

    /// Makes its standby the volume, and so for all volumes that share a task with it.
    ///
    /// @param id the id of its outcome
    /// @param epoch the epoch that the user has seen
    @Since("0.3.0")
    record TakeOver(String id, long epoch) implements VolumeRequest {}

    /// Changes nothing, and succeeds once the leader knows that a node has taken it from Docker, or handed it back.
    @Since("0.3.0")
    record Carried(Id<Node> node, boolean isBack) implements VolumeRequest {}

    /// Deletes it with its files.
    record Remove() implements VolumeRequest {}
}
