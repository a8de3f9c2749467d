package io.panal.core.volume;

import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Standby;
import io.panal.api.model.Volume;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Builds the messages that explain why a pinned volume cannot be used, each with a remedy.
public final class VolumeWaits {
    private VolumeWaits() {}

    /// Returns a message on why the volume's data is unavailable; empty if the owner has the current data.
    public static Optional<String> explainUnreachable(Volume volume, View view) {
        if (volume.owner().isEmpty()) {
            return Optional.of("volume %s is on no node: its data was given up or removed".formatted(volume.name()));
        }
        Optional<Node> owner = volume.owner().flatMap(view.nodes()::find);
        if (owner.isEmpty()) {
            return Optional.of(formatLossMessage(volume, view, "is on %s, which was removed from the swarm:"));
        }
        if (owner.get().isDown()
                && owner.get().isInPlannedStop()
                && volume.standby().isPresent()) {
            return Optional.of(
                    "volume %s is on %s, which is down after a planned stop: wait for the node, which has all writes"
                            .formatted(volume.name(), volume.home().hostname()));
        }
        if (owner.get().status().state() != Node.State.READY) {
            return Optional.of(formatLossMessage(volume, view, "is on %s, which is down: wait for the node, or"));
        }
        Optional<String> doubt = AwaitedNodes.explain(volume, view);
        if (doubt.isPresent()) {
            return Optional.of("volume %s waits, because %s: %s"
                    .formatted(volume.name(), doubt.get(), AwaitedNodes.remedy(volume)));
        }
        return switch (volume.condition().state()) {
            case MISSING ->
                Optional.of(formatLossMessage(
                        volume,
                        view,
                        "is missing on %s, or has become empty: mount its disk or bring its directory back, or"));
            case REMOVING -> Optional.of("volume %s is being removed".formatted(volume.name()));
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
        return Optional.of(formatLossMessage(volume, view, "is on %s, whose disk takes no writes: repair it, or"));
    }

    /// Builds the message for a lost volume, with the best available remedy: fail over, restore, or abandon the
    /// data.
    ///
    /// @param faultFormat the description of the fault, with `%s` for the owner's host name
    private static String formatLossMessage(Volume volume, View view, String faultFormat) {
        if (volume.standby().flatMap(Standby::copy).isPresent()) {
            return "volume %1$s %2$s start its standby with `panal volume takeover %1$s`"
                    .formatted(
                            volume.name(), faultFormat.formatted(volume.home().hostname()));
        }
        Optional<String> earlierCopy = adviseEarlierCopy(volume, view);
        if (earlierCopy.isPresent()) {
            return "volume %s %s %s"
                    .formatted(
                            volume.name(), faultFormat.formatted(volume.home().hostname()), earlierCopy.get());
        }
        Optional<String> obstacle = BackupDependency.obstacleToRestore(volume, view);
        if (obstacle.isPresent()) {
            return "volume %1$s %2$s give the data up with `panal volume forget %1$s`; %3$s"
                    .formatted(
                            volume.name(), faultFormat.formatted(volume.home().hostname()), obstacle.get());
        }
        return "volume %1$s %2$s restore a backup with `panal volume restore %1$s`, or give the data up with `panal volume forget %1$s`"
                .formatted(volume.name(), faultFormat.formatted(volume.home().hostname()));
    }

    /// Returns the advice to use the copy that a previous owner has of a lost volume; empty if the volume has never
    /// left a node, as far as the state shows.
    public static Optional<String> adviseEarlierCopy(Volume volume, View view) {
        String adopt =
                "find an earlier copy with `panal volume copies %1$s`, and use it with `panal volume adopt %1$s NODE COPY`"
                        .formatted(volume.name());
        Optional<Node> holder =
                volume.fallback().flatMap(fallback -> view.nodes().find(fallback.node()));
        if (holder.filter(Node::isDown).isPresent()) {
            return Optional.of("start %s, whose earlier copy then becomes the standby"
                    .formatted(holder.get().hostname()));
        }
        if (holder.isPresent() || volume.standbys().takeover().isPresent()) {
            return Optional.of(
                    adopt + "; `panal volume restore %s` is better only if a backup is newer".formatted(volume.name()));
        }
        return Optional.empty();
    }

    /// Returns a message on where a volume is being moved or restored. The volume must have a transfer in
    /// progress.
    public static String describeTransfer(Volume volume, View view) {
        Volume.Transfer transfer = volume.transfer().orElseThrow();
        String activity = transfer.backup().isEmpty() ? "moving to" : "being restored on";
        return "volume %s is %s %s".formatted(volume.name(), activity, hostname(transfer.target(), view));
    }

    /// Returns the message for a task that cannot run on the volume's owner node, although that node is up.
    ///
    /// @param reason a clause about the node, such as `is drained`
    public static String explainUnsuitableOwner(Volume volume, String reason, View view) {
        String where = "volume %s is on %s, which %s"
                .formatted(volume.name(), volume.home().hostname(), reason);
        if (volume.transfer().isPresent()) {
            return describeTransfer(volume, view);
        }
        String failed = volume.transfers()
                .last()
                .filter(last -> !last.isGood())
                .map(last -> " (it could not move: %s)".formatted(last.error()))
                .orElse("");
        boolean isActive = volume.owner().flatMap(view.nodes()::find).stream()
                .allMatch(node -> node.spec().availability() == Node.Availability.ACTIVE);
        return "%1$s%2$s: %4$s with `panal volume move %3$s NODE`"
                .formatted(
                        where,
                        failed,
                        volume.name(),
                        isActive ? "move it" : "make the node active, or move the volume");
    }

    /// Returns the message for a task that mounts two volumes on different nodes.
    public static String explainDifferentOwners(Volume one, Volume other) {
        return "volume %1$s is on %2$s, but volume %3$s is on %4$s: bring them together with `panal volume move %1$s %4$s`"
                .formatted(
                        one.name(),
                        one.home().hostname(),
                        other.name(),
                        other.home().hostname());
    }

    /// Returns the message for a volume that has no owner node yet, but has files on several nodes.
    public static String explainAmbiguousCopies(String name, List<Node> holders) {
        return "volume %1$s has files on %2$d nodes: see them with `panal volume copies %1$s`, and choose one with `panal volume adopt %1$s NODE`; or give it the label %3$s=false"
                .formatted(name, holders.size(), Label.VOLUME_PIN);
    }

    /// Returns a node's host name, or the node's id if the node is not in the swarm.
    public static String hostname(Id<Node> node, View view) {
        return view.nodes().find(node).map(Node::hostname).orElse(node.value());
    }
}
