package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Since;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The desired state of a node-bound (pinned) volume on one node, as sent by the leader.
///
/// A node leaves all unmentioned volumes untouched, so a leader with outdated state destroys nothing.
///
/// @param epoch the volume's current ownership epoch
public record VolumeOrder(Id<Volume> volume, String name, Map<String, String> labels, long epoch, Role role) {
    public VolumeOrder {
        // Nodes build file paths from the name.
        if (!VolumeUse.isValidName(name)) {
            throw new IllegalArgumentException("no name for a volume: " + name);
        }
    }

    /// Returns the key that identifies and sorts this volume instruction within a node's desired state. The key is
    /// the volume's ID, with a suffix for an incoming transfer or a standby replica.
    public String key() {
        return volume
                + switch (role) {
                    case Receive _ -> "+";
                    case KeepStandby _ -> "=";
                    case DeleteStandby(String standby) -> "-" + standby;
                    case Own _, Hold _, Release _ -> "";
                };
    }

    /// Returns whether `next` orders the deletion of a standby, and `previous` did not. The node must then send its
    /// reports even if they are unchanged, because a standby without a copy has been reported as absent before.
    public static boolean hasNewDeletion(List<VolumeOrder> previous, List<VolumeOrder> next) {
        return !deletions(previous).containsAll(deletions(next));
    }

    /// Returns the keys of the orders that delete a standby.
    private static Set<String> deletions(List<VolumeOrder> orders) {
        return orders.stream()
                .filter(order -> order.role() instanceof DeleteStandby)
                .map(VolumeOrder::key)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// A node's role for a volume: owner, transfer target, host of the standby replica, or previous owner.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Role {}

    /// Makes the node the volume's owner, which may also have to send, back up, verify or replicate the volume.
    ///
    /// @param arrival the ID of the transfer or standby replica that provides the data; empty if the node creates
    ///     the volume
    /// @param users the names of the services that mount the volume
    public record Own(
            Volume.State state,
            String arrival,
            List<String> users,
            Optional<Send> send,
            Optional<Backup> backup,
            Optional<Check> check,
            Optional<ServeStandby> standby)
            implements Role {
        public Own {
            users = List.copyOf(users);
        }
    }

    /// Authorizes another node to fetch the volume from the owner during a transfer.
    ///
    /// @param isLast whether this is the final pass, during which nothing may use the volume
    /// @param isFailback whether nothing is sent, and the owner only reports whether the files are unchanged since
    ///     the last replication
    public record Send(String transfer, Id<Node> to, boolean isLast, boolean isFailback) {}

    /// Makes a volume's owner serve changes to the node with the volume's standby replica. Volumes with the same
    /// standby ID are captured at the same instant.
    ///
    /// @param round the number of the replication pass for which the tasks may be paused; 0 if no pass is running
    ///     or a disruption budget forbids a pause. May change during a pass
    /// @param handover the pass's purpose in a switchover to the replica; empty for a regular pass
    public record ServeStandby(String standby, Id<Node> to, long round, Optional<HandoverRound> handover) {
        /// Returns whether this is the final replication pass before a volume switches to its replica. All
        /// tasks have exited, so the pass copies every write.
        public boolean isLast() {
            return handover.filter(kind -> kind != HandoverRound.CATCH_UP).isPresent();
        }
    }

    /// The kinds of replication pass during a volume's switchover to its standby replica on another node.
    public enum HandoverRound {
        /// A replication pass shortly before the tasks are stopped for a volume's switchover.
        CATCH_UP,
        /// The final replication pass of a volume's switchover, after all tasks have exited.
        LAST,
        /// A final replication pass that writes nothing to the source node's disk.
        RESCUE
    }

    /// Makes the node keep a standby replica of another node's volume.
    ///
    /// The replica is stored where a transfer with the same ID would put its copy. All volumes with the same
    /// standby ID share the source, and each replication pass updates these volumes atomically.
    ///
    /// @param round the number of the replication pass to run, the same for all these volumes; 0 between passes.
    ///     Numbers increase, and the node skips any number up to the last completed pass
    /// @param source the owner's address; empty between passes
    /// @param images the images of the volume's services, which the node needs for a failover
    /// @param isLast whether the pass ends a switchover; the source then waits for the same instruction
    public record KeepStandby(
            String standby, long round, Optional<FromNode> source, List<TaskImage> images, boolean isLast)
            implements Role {
        public KeepStandby {
            images = List.copyOf(images);
        }
    }

    /// Makes the node delete an obsolete standby replica of a volume.
    public record DeleteStandby(String standby) implements Role {}

    /// A backup that the volume's owner must take. Volumes with the same run ID are frozen together.
    ///
    /// @param repository the volume's repository in Base64, see [io.panal.api.volume.Repositories]; empty if the
    ///     repository's secret was removed
    /// @param author the name that identifies the swarm in snapshots
    /// @param keep the numbers of backups to retain, as in [io.panal.api.model.VolumeSettings]
    /// @param plausibleBytes the expected size; if a volume has shrunk from this size, the run deletes no snapshot
    ///     of any volume
    /// @param tags the snapshot's tags; see [io.panal.core.volume.SecretTags] and [io.panal.core.volume.StackTags]
    /// @param awaitsBudget whether a disruption budget currently forbids pausing the tasks; may change during the
    ///     backup
    /// @param proven the ID of the snapshot that has last passed a check, which must stay; empty if unknown
    /// @param failed the ID of the snapshot that has failed the last check; empty if none has, or if unknown
    public record Backup(
            String run,
            String repository,
            String author,
            Map<String, Integer> keep,
            long plausibleBytes,
            List<String> tags,
            boolean awaitsBudget,
            @Since("0.5.0") String proven,
            @Since("0.5.0") String failed) {
        public Backup {
            tags = List.copyOf(tags);
        }
    }

    /// A backup verification: restores a backup next to the volume, and runs services on the restored data.
    /// Volumes with the same run ID are verified together.
    ///
    /// @param command the test command for `sh -c`; empty to use the health checks
    /// @param partners the supporting services, in start order
    /// @param gaps descriptions of the things that the verification lacks, each with a remedy
    /// @param author the name that identifies the swarm in snapshots
    public record Check(
            String run,
            FromBackup source,
            String command,
            Trial trial,
            List<Partner> partners,
            List<String> gaps,
            @Since("0.5.0") String author) {
        public Check {
            partners = List.copyOf(partners);
            gaps = List.copyOf(gaps);
        }
    }

    /// A dependency that is started alongside the tested services during a backup verification. Only the commands
    /// configured on the dependency's own volume mounts run in the dependency.
    public record Partner(Assignment service, List<Copy> copies) {
        public Partner {
            copies = List.copyOf(copies);
        }
    }

    /// A backup to restore for a supporting service during a backup verification.
    ///
    /// @param load the command that imports a database dump; empty if none
    public record Copy(FromBackup source, String load) {}

    /// A set of services to run in isolation from the swarm, on data from a backup.
    ///
    /// @param volume the volume name under which the services mount that data
    /// @param load the command that imports a database dump; empty if none
    /// @param isAlone whether the services may write to other volumes, whose temporary substitutes are discarded
    public record Trial(List<Assignment> services, String volume, String load, boolean isAlone) {
        public Trial {
            services = List.copyOf(services);
        }
    }

    /// Makes the node the target of a volume transfer.
    ///
    /// @param images the images of the volume's services, to pull before the services stop
    /// @param trial the isolated run for restoring a backup that may be a database dump
    public record Receive(
            String transfer, Volume.Phase phase, Source source, List<TaskImage> images, Optional<Trial> trial)
            implements Role {
        public Receive {
            images = List.copyOf(images);
        }
    }

    /// The origin of a transfer's data: another node, a backup, or a local volume.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Source {}

    /// A transfer source that streams the volume from another node.
    ///
    /// @param address the node's address without port
    /// @param port the node's [Node#transferPort]
    public record FromNode(Id<Node> node, String address, int port) implements Source {}

    /// A transfer source that restores a snapshot from a backup repository.
    ///
    /// @param repository the repository, as in [Backup]
    /// @param volume the name under which the volume was backed up
    /// @param snapshot the snapshot's ID, or `latest`
    public record FromBackup(String repository, String volume, String snapshot) implements Source {}

    /// A transfer source that copies another volume on the target node.
    ///
    /// @param volume the name of the source volume, which stays unchanged
    /// @param isInUse whether its containers may run, and are paused for the last changes
    public record FromCopy(String volume, @Since("0.5.0") boolean isInUse) implements Source {}

    /// Makes a volume's previous node keep its copy unchanged until the new node has confirmed the data, or while
    /// a failback is possible.
    ///
    /// @param isSpare whether the copy is only a fallback until a standby is whole, so that a user may remove it
    public record Hold(@Since("0.5.0") boolean isSpare) implements Role {}

    /// Tells a volume's previous owner node to free the volume's name, by renaming the outdated local copy.
    ///
    /// @param isMoved whether the node may delete the copy later
    /// @param standby the ID of the standby that inherits the copy; empty to set the copy aside
    public record Release(boolean isMoved, @Since("0.5.0") String standby) implements Role {}
}
