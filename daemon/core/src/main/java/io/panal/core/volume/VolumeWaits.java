package io.panal.core.volume;

import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.VolumeWaitText;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Builds the messages that explain why a pinned volume cannot be used, each with a remedy.
public final class VolumeWaits {
    private VolumeWaits() {}

    /// Returns a message on why the volume's data is unavailable; empty if the owner has the current data.
    public static Optional<String> explainUnreachable(Volume volume, View view) {
        if (volume.owner().isEmpty()) {
            return Optional.of(VolumeWaitText.VOLUME_ON_NO_NODE.format(volume.name()));
        }
        Optional<Node> owner = volume.owner().flatMap(view.nodes()::find);
        if (owner.isEmpty()) {
            return Optional.of(formatLossMessage(volume, view, VolumeWaitText.LOST_WITH_REMOVED_NODE));
        }
        if (owner.get().isDown()
                && owner.get().isInPlannedStop()
                && volume.standby().isPresent()) {
            return Optional.of(VolumeWaitText.VOLUME_AFTER_PLANNED_STOP.format(
                    volume.name(), volume.home().hostname()));
        }
        if (owner.get().status().state() != Node.State.READY) {
            return Optional.of(formatLossMessage(volume, view, VolumeWaitText.LOST_WITH_DOWN_NODE));
        }
        Optional<String> doubt = AwaitedNodes.explain(volume, view);
        if (doubt.isPresent()) {
            return Optional.of(
                    VolumeWaitText.VOLUME_WAITS.format(volume.name(), doubt.get(), AwaitedNodes.remedy(volume)));
        }
        return switch (volume.condition().state()) {
            case MISSING -> Optional.of(formatLossMessage(volume, view, VolumeWaitText.LOST_WITH_FILES));
            case REMOVING -> Optional.of(VolumeWaitText.VOLUME_BEING_REMOVED.format(volume.name()));
            case EXPECTED, PRESENT -> Optional.empty();
        };
    }

    /// Returns how writes fail on a volume's file system or on the owner node's data root.
    ///
    /// @return empty if both accept writes, or if the owner is down or removed
    public static Optional<Volume.DiskFault> findDiskFault(Volume volume, View view) {
        Optional<Node> owner = volume.owner().flatMap(view.nodes()::find).filter(node -> !node.isDown());
        if (owner.isEmpty()) {
            return Optional.empty();
        }
        return volume.condition().diskFault().or(() -> switch (owner.get()
                .diskFault()
                .map(Condition::subject)
                .orElse("")) {
            case Condition.UNWRITABLE -> Optional.of(Volume.DiskFault.FAILED);
            case Condition.STALL -> Optional.of(Volume.DiskFault.STALLED);
            default -> Optional.empty();
        });
    }

    /// Returns the message for tasks that wait for a failover because the volume's disk rejects writes; empty
    /// without such a fault or a replica on another node.
    public static Optional<String> explainFailedDisk(Volume volume, View view) {
        if (volume.standby().isEmpty() || !findDiskFault(volume, view).equals(Optional.of(Volume.DiskFault.FAILED))) {
            return Optional.empty();
        }
        return Optional.of(formatLossMessage(volume, view, VolumeWaitText.LOST_WITH_DISK));
    }

    /// Builds the message for a lost volume, with the best available remedy: fail over, restore, or abandon the
    /// data.
    ///
    /// @param fault a kind that takes the volume, its node and the advice
    private static String formatLossMessage(Volume volume, View view, ReasonKind fault) {
        String name = volume.name();
        Reason advice = volume.standby().flatMap(Standby::copy).isPresent()
                ? VolumeWaitText.START_STANDBY.with(name)
                : adviseEarlierCopy(volume, view)
                        .or(() -> BackupDependency.obstacleToRestore(volume, view)
                                .map(obstacle ->
                                        VolumeWaitText.GIVE_DATA_UP.with(name).and(obstacle)))
                        .orElse(VolumeWaitText.RESTORE_OR_GIVE_UP.with(name));
        return fault.format(name, volume.home().hostname(), advice);
    }

    /// Returns the advice to use the copy that a previous owner has of a lost volume; empty if the volume has never
    /// left a node, as far as the state shows.
    public static Optional<Reason> adviseEarlierCopy(Volume volume, View view) {
        Reason adopt = VolumeWaitText.ADOPT_EARLIER_COPY.with(volume.name());
        Optional<Node> holder =
                volume.fallback().flatMap(fallback -> view.nodes().find(fallback.node()));
        if (holder.filter(Node::isDown).isPresent()) {
            return Optional.of(
                    VolumeWaitText.START_EARLIER_HOLDER.with(holder.get().hostname()));
        }
        if (holder.isPresent() || volume.standbys().takeover().isPresent()) {
            return Optional.of(adopt.and(VolumeWaitText.RESTORE_IF_NEWER.with(volume.name())));
        }
        return Optional.empty();
    }

    /// Returns a message on where a volume is being moved or restored. The volume must have a transfer in
    /// progress.
    public static String describeTransfer(Volume volume, View view) {
        Volume.Transfer transfer = volume.transfer().orElseThrow();
        ReasonKind activity =
                transfer.backup().isEmpty() ? VolumeWaitText.VOLUME_MOVING : VolumeWaitText.VOLUME_RESTORING;
        return activity.format(volume.name(), hostname(transfer.target(), view));
    }

    /// Returns the message for a task that cannot run on the volume's owner node, although that node is up.
    ///
    /// @param reason a clause about the node, such as `is drained`
    public static String explainUnsuitableOwner(Volume volume, String reason, View view) {
        String where = VolumeWaitText.OWNER_UNSUITABLE.format(
                volume.name(), volume.home().hostname(), reason);
        if (volume.transfer().isPresent()) {
            return describeTransfer(volume, view);
        }
        String fault = volume.transfers()
                .last()
                .filter(last -> !last.isGood())
                .map(last -> VolumeWaitText.COULD_NOT_MOVE.format(where, last.error()))
                .orElse(where);
        boolean isActive = volume.owner().flatMap(view.nodes()::find).stream()
                .allMatch(node -> node.spec().availability() == Node.Availability.ACTIVE);
        return (isActive ? VolumeWaitText.MOVE_IT : VolumeWaitText.ACTIVATE_OR_MOVE_IT).format(fault, volume.name());
    }

    /// Returns the message for a task that mounts two volumes on different nodes.
    public static String explainDifferentOwners(Volume one, Volume other) {
        return VolumeWaitText.VOLUMES_APART.format(
                one.name(), one.home().hostname(), other.name(), other.home().hostname());
    }

    /// Returns the message for a volume that has no owner node yet, but has files on several nodes.
    public static String explainAmbiguousCopies(String name, List<Node> holders) {
        return VolumeWaitText.COPIES_AMBIGUOUS.format(name, holders.size(), Label.VOLUME_PIN);
    }

    /// Returns a node's host name, or the node's id if the node is not in the swarm.
    public static String hostname(Id<Node> node, View view) {
        return view.nodes().find(node).map(Node::hostname).orElse(node.value());
    }
}
