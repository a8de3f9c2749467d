package io.panal.core.agent;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeUse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a node must do about a pinned volume. A node that gets no order about a volume leaves it as it is, so the
/// orders of a leader with an old state destroy nothing.
///
/// @param epoch the volume's present one
public record VolumeOrder(Id<Volume> volume, String name, Map<String, String> labels, long epoch, Role role) {
    public VolumeOrder {
        // Nodes make paths of it.
        if (!VolumeUse.isValidName(name)) {
            throw new IllegalArgumentException("no name for a volume: " + name);
        }
    }

    /// Unique among a node's orders, which are sorted by it.
    public String key() {
        return volume
                + switch (role) {
                    case Receive _ -> "+";
                    case KeepStandby _ -> "=";
                    case DeleteStandby(String standby) -> "-" + standby;
                    case Own _, Hold _, Release _ -> "";
                };
    }

    /// The node's part.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Role {}

    /// The node is the owner.
    ///
    /// @param arrival the transfer or the standby whose copy is the data; empty if the node creates it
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

    /// Another node may fetch the volume.
    ///
    /// @param isLast whether nothing may use the volume any more
    /// @param isFailback whether nothing is sent: the node only reports whether its files are still those of the
    ///     standby's last round
    public record Send(String transfer, Id<Node> to, boolean isLast, boolean isFailback) {}

    /// Another node may fetch rounds of the volume. Volumes with the same standby are captured at one moment.
    ///
    /// @param round the number of the round for which the tasks may be paused; 0 while they must not be,
    ///     because no round runs or a disruption budget forbids it. May change during a round
    /// @param handover the part that the round plays in a handover; empty for a regular round
    public record ServeStandby(String standby, Id<Node> to, long round, Optional<HandoverRound> handover) {
        /// Returns whether all tasks have ended, so that the round copies every write.
        public boolean isLast() {
            return handover.filter(kind -> kind != HandoverRound.CATCH_UP).isPresent();
        }
    }

    /// The kinds of round that a handover makes.
    public enum HandoverRound {
        /// The tasks still run, and will stop soon.
        CATCH_UP,
        LAST,
        /// A last round that writes nothing to the owner's disk.
        RESCUE
    }

    /// The node keeps a standby copy, in the place of a transfer's copy with the same id. All orders with the same
    /// standby have the same round and source, and a round changes all their copies or none.
    ///
    /// @param round the number of the round to make; 0 between rounds. Numbers grow, and the node never makes a
    ///     round that is not above its last whole one
    /// @param source empty between rounds
    /// @param images the images of the volume's services, which the node needs at a take-over
    /// @param isLast whether the round ends a handover; the source then waits for the same order
    public record KeepStandby(
            String standby, long round, Optional<FromNode> source, List<TaskImage> images, boolean isLast)
            implements Role {
        public KeepStandby {
            images = List.copyOf(images);
        }
    }

    /// The node deletes a standby copy that will never be used.
    public record DeleteStandby(String standby) implements Role {}

    /// A backup to make. Volumes with the same run are frozen together.
    ///
    /// @param repository the volume's own repository, in base 64: see [io.panal.core.volume.Repositories]; empty
    ///     if its secret was removed
    /// @param author the swarm's name in its snapshots
    /// @param keep the numbers of backups to keep, as in [io.panal.core.model.VolumeSettings]
    /// @param plausibleBytes if a volume has shrunk from this size, the run deletes no snapshot of any volume
    /// @param tags see [io.panal.core.volume.SecretTags]
    /// @param awaitsBudget whether the tasks must not be paused at present; may change while the backup runs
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

    /// A backup to restore beside the volume, and to try. Volumes with the same run are tried together.
    ///
    /// @param command the command for `sh -c`; empty for the health checks
    /// @param partners in the order of their start
    /// @param gaps what the trial must do without, each with its cure
    public record Check(
            String run, FromBackup source, String command, Trial trial, List<Partner> partners, List<String> gaps) {
        public Check {
            partners = List.copyOf(partners);
            gaps = List.copyOf(gaps);
        }
    }

    /// A service that those of a trial need. It runs no command but those of its own mounts.
    public record Partner(Assignment service, List<Copy> copies) {
        public Partner {
            copies = List.copyOf(copies);
        }
    }

    /// @param load the command that reads a dump; empty if there is none
    public record Copy(FromBackup source, String load) {}

    /// Services to run apart from the swarm, on data from a backup.
    ///
    /// @param volume the name under which they mount that data
    /// @param load the command that reads a dump; empty if there is none
    /// @param isAlone whether they may write to other volumes, whose stand-ins are thrown away
    public record Trial(List<Assignment> services, String volume, String load, boolean isAlone) {
        public Trial {
            services = List.copyOf(services);
        }
    }

    /// The node is the target of a transfer.
    ///
    /// @param images the images of the volume's services, to pull before they stop
    /// @param trial the trial for a backup that may be a dump
    public record Receive(
            String transfer, Volume.Phase phase, Source source, List<TaskImage> images, Optional<Trial> trial)
            implements Role {
        public Receive {
            images = List.copyOf(images);
        }
    }

    /// Where a copy comes from.
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    public sealed interface Source {}

    /// @param address the address without port
    /// @param port the node's [Node#transferPort]
    public record FromNode(Id<Node> node, String address, int port) implements Source {}

    /// @param repository the repository, as in [Backup]
    /// @param volume the name under which it was saved
    /// @param snapshot its id, or `latest`
    public record FromBackup(String repository, String volume, String snapshot) implements Source {}

    /// @param volume another one of the target, which stays as it is
    public record FromCopy(String volume) implements Source {}

    /// The node was the owner. It keeps its copy unchanged until the new owner has confirmed its own, or while a
    /// failback is possible.
    public record Hold() implements Role {}

    /// The node was the owner, and sets its copy aside.
    ///
    /// @param isMoved whether it may delete the copy later
    public record Release(boolean isMoved) implements Role {}
}
