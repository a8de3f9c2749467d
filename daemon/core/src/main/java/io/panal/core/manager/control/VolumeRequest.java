package io.panal.core.manager.control;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Since;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// An operation that a user requests on a pinned volume, which is a volume bound to one node.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface VolumeRequest {
    /// Moves the volume to another node, together with all volumes that share a task with the volume.
    ///
    /// @param id the ID of the transfer
    /// @param leavesBinds whether the volume's services may leave writable bind mounts behind
    record Move(String id, Id<Node> target, boolean leavesBinds) implements VolumeRequest {}

    /// Replaces the volume's data with a backup. The volume need not exist.
    ///
    /// @param id the ID of the transfer
    /// @param target the node to restore on; if empty, the volume's owner or the best other node
    /// @param repository the name of the repository's secret; if empty, the secret in the volume's labels
    /// @param source the name under which the backup was saved
    /// @param snapshot the ID of the snapshot
    /// @param companions the snapshots from the same moment, by the name of each volume that is restored as well
    /// @param isAlone whether the user has accepted that the service's other volumes stay unchanged; see
    ///     [io.panal.api.model.Volume.RestoreSource]
    /// @param others the restores of further volumes, each into the volume named by `source`; either all succeed
    ///     or none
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

        /// Returns a copy that restores these further volumes in the same all-or-nothing operation.
        public Restore withOthers(List<Restore> next) {
            return new Restore(id, target, repository, source, snapshot, companions, isAlone, next);
        }

        /// Returns the names under which the volumes to restore were backed up. Covers this volume and the
        /// volumes restored to the same point in time, but not the restores in `others`.
        public Stream<String> sources() {
            return Stream.concat(Stream.of(source), companions.keySet().stream());
        }
    }

    /// Replaces the volume's data with a local copy on a node. The volume need not exist.
    ///
    /// @param id the ID of the transfer
    /// @param copies the name of the local copy, for each volume to replace
    record Adopt(String id, Id<Node> node, Map<String, String> copies) implements VolumeRequest {}

    /// Creates the volume as a copy of another one on that one's node. The tasks of the source pause for the
    /// last changes.
    ///
    /// @param id the ID of the transfer
    /// @param stack the stack of the new volume
    @Since("0.5.0")
    record Copy(String id, String source, String stack) implements VolumeRequest {}

    /// Checks the volume's last successful backup.
    ///
    /// @param command the check command; if empty, the command in the volume's labels
    record Verify(String id, String repository, String command) implements VolumeRequest {}

    /// Starts a backup of the volume.
    ///
    /// @param id the ID of the backup
    /// @param repository the name of the repository's secret; if empty, the secret in the volume's labels
    /// @param acceptsSize whether the user accepts the backup's size, however small; see
    ///     [io.panal.api.model.Volume.Run]
    record BackUp(String id, String repository, boolean acceptsSize) implements VolumeRequest {}

    /// Cancels the volume's running move, restore or backup.
    record Cancel() implements VolumeRequest {}

    /// Abandons the volume's data, so that the volume's tasks can start on another node.
    ///
    /// @param epoch the ownership epoch that the user has seen; the request fails if the volume has changed nodes
    ///     since
    record Forget(long epoch) implements VolumeRequest {}

    /// Requests a failover: promotes the standby replicas of the volume and of all volumes that share a task with
    /// the volume.
    ///
    /// @param id the ID under which the outcome is recorded
    /// @param epoch the ownership epoch that the user has seen; the request fails if the volume has changed nodes
    ///     since
    record TakeOver(String id, long epoch) implements VolumeRequest {}

    /// Asks whether the leader knows of a volume's migration between Docker and Panal. The request changes
    /// nothing, and fails until the node has reported the migration.
    ///
    /// @param isBack whether the volume was handed back to Docker
    record Carried(Id<Node> node, boolean isBack) implements VolumeRequest {}

    /// Deletes the volume, including the files.
    record Remove() implements VolumeRequest {}
}
