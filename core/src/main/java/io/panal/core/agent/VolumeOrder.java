package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The desired state of a pinned volume on a node, as sent by the leader.
///
/// A node leaves a volume without an order untouched, so a leader with outdated state destroys nothing.
///
/// @param epoch the volume's current ownership epoch
public record VolumeOrder(Id<Volume> volume, String name, Map<String, String> labels, long epoch, Role role) {
    public VolumeOrder {
        // Nodes build file paths from the name.
        if (!VolumeUse.isValidName(name)) {
            throw new IllegalArgumentException("no name for a volume: " + name);
        }
    }

    /// Returns the sort key of this order, which is unique among a node's volume orders.
    public String key() {
        return volume
                + switch (role) {
                    case Receive _ -> "+";
                    case KeepStandby _ -> "=";
                    case DeleteStandby(String standby) -> "-" + standby;
                    case Own _, Hold _, Release _ -> "";
                };
    }

    /// The node's role for a pinned volume: owner, transfer target, standby or previous owner.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Role {}

    /// Makes the node the volume's owner, optionally with a transfer, backup, verification or standby to serve.
    ///
    /// @param arrival the ID of the transfer or standby whose copy provides the data; empty if the node creates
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
    /// @param isFailback whether nothing is sent, and the owner only reports whether the files still match the
    ///     standby's last round
    public record Send(String transfer, Id<Node> to, boolean isLast, boolean isFailback) {}

    /// Authorizes the standby's node to fetch replication rounds of the volume. Volumes with the same standby are
    /// captured at the same instant.
    ///
    /// @param round the number of the round for which the tasks may be paused; 0 if no round is running or a
    ///     disruption budget forbids a pause. May change during a round
    /// @param handover the round's purpose in a handover; empty for a regular round
    public record ServeStandby(String standby, Id<Node> to, long round, Optional<HandoverRound> handover) {
        /// Returns whether this is a handover's final round: all tasks have exited, so the round copies every
        /// write.
        public boolean isLast() {
            return handover.filter(kind -> kind != HandoverRound.CATCH_UP).isPresent();
        }
    }

    /// The kinds of replication round during the handover of a volume to its standby.
    public enum HandoverRound {
        /// A round while the tasks are still running, shortly before the tasks are stopped.
        CATCH_UP,
        LAST,
        /// A final round that writes nothing to the owner's disk.
        RESCUE
    }

    /// Makes the node keep a standby (replica) of the volume, stored where a transfer with the same ID would put
    /// its copy.
    ///
    /// All orders with the same standby have the same round and source, and a round updates all these copies
    /// atomically.
    ///
    /// @param round the number of the replication round to run; 0 between rounds. Numbers increase, and the node
    ///     never runs a round at or below the last completed round
    /// @param source the owner's address; empty between rounds
    /// @param images the images of the volume's services, which the node needs for a failover
    /// @param isLast whether the round ends a handover; the source then waits for the same order
    public record KeepStandby(
            String standby, long round, Optional<FromNode> source, List<TaskImage> images, boolean isLast)
            implements Role {
        public KeepStandby {
            images = List.copyOf(images);
        }
    }

    /// Makes the node delete a standby copy that will never be used.
    public record DeleteStandby(String standby) implements Role {}

    /// A backup that the volume's owner must take. Volumes with the same run ID are frozen together.
    ///
    /// @param repository the volume's repository in Base64, see [io.panal.core.volume.Repositories]; empty if the
    ///     repository's secret was removed
    /// @param author the name that identifies the swarm in snapshots
    /// @param keep the numbers of backups to retain, as in [io.panal.core.model.VolumeSettings]
    /// @param plausibleBytes the expected size; if a volume has shrunk from this size, the run deletes no snapshot
    ///     of any volume
    /// @param tags the snapshot's tags; see [io.panal.core.volume.SecretTags]
    /// @param awaitsBudget whether a disruption budget currently forbids pausing the tasks; may change during the
    ///     backup
    public record Backup(
            String run,
            String repository,
            String author,
            Map<String, Integer> keep,
            long plausibleBytes,
            List<String> tags,
            boolean awaitsBudget) {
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
    public record Check(
            String run, FromBackup source, String command, Trial trial, List<Partner> partners, List<String> gaps) {
        public Check {
            partners = List.copyOf(partners);
            gaps = List.copyOf(gaps);
        }
    }

    /// A supporting service that the services under backup verification depend on. Runs only the commands that
    /// belong to its own mounts.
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
    public record FromCopy(String volume) implements Source {}

    /// Makes the previous owner keep its copy unchanged until the new owner has confirmed the data, or while a
    /// failback is possible.
    public record Hold() implements Role {}

    /// Makes the previous owner rename its copy out of the way.
    ///
    /// @param isMoved whether the node may delete the copy later
    public record Release(boolean isMoved) implements Role {}
}
