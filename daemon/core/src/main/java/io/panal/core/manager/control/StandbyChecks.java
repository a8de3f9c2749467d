package io.panal.core.manager.control;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Standby;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.VolumeCheckText;
import io.panal.api.request.Constraint;
import io.panal.api.text.Sizes;
import io.panal.core.manager.scheduler.CopyNodes;
import io.panal.core.manager.scheduler.VolumeDestinations;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.Transfers;
import io.panal.core.store.View;
import io.panal.core.volume.StandbyGroup;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Rejects a request for a standby (a volume's replica on another node) that the swarm could not maintain.
///
/// Only the changes of a request are validated, because a service must accept a new image even while the standby's
/// node is down.
final class StandbyChecks {
    /// The number of managers that automatic volume failover needs, so that a quorum survives the loss of a
    /// manager.
    private static final int AUTO_FAILOVER_MANAGERS_MIN = 3;

    private StandbyChecks() {}

    /// Returns an error message if a volume's standby replica has too short a replication interval or no suitable
    /// node, or if the swarm has too few managers for automatic failover.
    ///
    /// @param revision the service's revision, if the request creates a new revision
    static Optional<String> validate(Service service, Optional<Revision> revision, Turn turn, UnclaimedVolumes disks) {
        if (!hasStandby(service.spec())) {
            return Optional.empty();
        }
        Optional<Service> previous = turn.view().services().find(service.id());
        boolean placementChanged =
                !previous.map(StandbyChecks::placementRequirements).equals(Optional.of(placementRequirements(service)));
        Turn trial = turn.trial();
        revision.ifPresent(trial::put);
        trial.put(service);
        View view = trial.view();
        // The volumes of one task form one group, so the results for the first volume hold for all.
        List<VolumeUse> uses = mountsWithStandby(service);
        boolean isLost = uses.stream()
                .flatMap(use -> view.volumeNamed(use.name()).flatMap(volume -> StandbyGroup.of(volume, view)).stream())
                .limit(1)
                .anyMatch(group -> group.isLost(view));
        boolean hasPlace = false;
        for (VolumeUse use : uses) {
            VolumeSettings requested = VolumeSettings.of(use.labels());
            VolumeSettings stored = VolumeSettings.of(view.volumeNamed(use.name())
                    .map(Volume::labels)
                    .orElseGet(() -> VolumeClaims.labels(use.name(), turn.view())));
            boolean needsPlace = !hasPlace && (stored.standbyInterval().isEmpty() || (placementChanged && !isLost));
            hasPlace |= needsPlace;
            Optional<String> reason = validateInterval(use.name(), requested, stored, view)
                    .or(() -> needsPlace ? checkStandbyNodeExists(use.name(), view, disks) : Optional.empty())
                    .or(() -> requested.hasAutomaticFailover() && !stored.hasAutomaticFailover()
                            ? checkManagersForFailover(view)
                            : Optional.empty());
            if (reason.isPresent()) {
                return Optional.of(VolumeCheckText.OF_VOLUME.format(use.name(), reason.get()));
            }
        }
        return Optional.empty();
    }

    /// Returns true if a mount's labels request a standby (a replica of the volume on another node).
    private static boolean hasStandby(ServiceSpec spec) {
        return spec.mounts().stream().anyMatch(mount -> mount.volumeLabels().containsKey(Label.VOLUME_STANDBY.key()));
    }

    /// Returns the service's mounts of node-pinned volumes that request a standby replica on another node. Only
    /// the mounts of task slot 1 are examined, as a sample for all slots.
    private static List<VolumeUse> mountsWithStandby(Service service) {
        return VolumeUse.of(service, service.spec().taskTemplate(), 1).stream()
                .filter(use -> use.isPinned()
                        && VolumeSettings.of(use.labels()).standbyInterval().isPresent())
                .toList();
    }

    /// Returns the service's constraints and resource reservations, for comparing two versions of the service.
    private static List<Object> placementRequirements(Service service) {
        TaskSpec spec = service.spec().taskTemplate();
        return List.of(
                Constraint.of(spec),
                spec.resources()
                        .flatMap(TaskSpec.ResourceRequirements::reservations)
                        .orElse(TaskSpec.Resources.NONE));
    }

    /// Returns an error message if the request shortens the standby interval although the rounds do not keep up
    /// with the present one. A round's length alone says little, because it follows the changes of its interval.
    private static Optional<String> validateInterval(
            String name, VolumeSettings requested, VolumeSettings stored, View view) {
        Duration interval = requested.standbyInterval().orElseThrow();
        if (stored.standbyInterval()
                .filter(before -> before.compareTo(interval) <= 0)
                .isPresent()) {
            return Optional.empty();
        }
        return view.volumeNamed(name)
                .flatMap(Volume::standby)
                .flatMap(Standby::copy)
                .filter(copy -> copy.took().compareTo(stored.standbyInterval().orElse(interval)) > 0)
                .map(copy -> VolumeCheckText.INTERVAL_SHORTER_THAN_ROUND.format(
                        copy.took().toSeconds() + 1, interval.toSeconds()));
    }

    /// Returns an error message if no second node suits the volume's services and has enough disk space for the
    /// volume's standby replica.
    private static Optional<String> checkStandbyNodeExists(String name, View view, UnclaimedVolumes disks) {
        VolumeClaims.Group group = VolumeClaims.group(name, view);
        List<Volume> volumes = group.volumes(view);
        Optional<Id<Node>> first = volumes.stream()
                .flatMap(volume -> volume.owner().stream())
                .findFirst()
                .or(() -> VolumeDestinations.forGroup(group, "", view).map(Node::id));
        Predicate<Id<Node>> isSecond = node -> !first.equals(Optional.of(node));
        if (VolumeDestinations.forStandby(group, isSecond, view).isEmpty()) {
            String example = view.nodes().all().stream()
                    .filter(node -> isSecond.test(node.id()))
                    .flatMap(node -> VolumeDestinations.obstacle(group, node, view).stream())
                    .findFirst()
                    .orElse(VolumeCheckText.SWARM_HAS_ONE_NODE.format());
            return Optional.of(VolumeCheckText.STANDBY_NEEDS_SECOND_NODE.format(example, Label.VOLUME_STANDBY));
        }
        long bytes = volumes.stream()
                .filter(volume -> volume.standby().isEmpty())
                .mapToLong(volume -> volume.condition().sizeBytes())
                .sum();
        return VolumeDestinations.forStandby(group, isSecond.and(node -> disks.hasRoom(node, bytes)), view)
                        .isPresent()
                ? Optional.empty()
                : Optional.of(VolumeCheckText.STANDBY_NEEDS_ROOM.format(Sizes.decimal(bytes), Label.VOLUME_STANDBY));
    }

    /// Returns an error message if the swarm has fewer than the three managers that automatic volume failover
    /// needs.
    private static Optional<String> checkManagersForFailover(View view) {
        long managers = view.nodes().all().stream().filter(Node::isManager).count();
        ReasonKind refusal = view.nodes().size() < AUTO_FAILOVER_MANAGERS_MIN
                ? VolumeCheckText.FAILOVER_NEEDS_NODES
                : VolumeCheckText.FAILOVER_NEEDS_MANAGERS;
        return managers >= AUTO_FAILOVER_MANAGERS_MIN
                ? Optional.empty()
                : Optional.of(refusal.format(Label.VOLUME_FAILOVER, managers));
    }

    /// Returns a warning if [Label#VOLUME_COPY_NODES] allows no second node, so that the service's volumes get no
    /// standby replica.
    static Optional<String> warnOfCopyNodes(Service service, View view) {
        List<VolumeUse> uses = mountsWithStandby(service);
        if (uses.isEmpty()) {
            return Optional.empty();
        }
        CopyNodes allowed = CopyNodes.ofLabels(uses.stream().map(VolumeUse::labels), view);
        String name = uses.getFirst().name();
        Optional<Id<Node>> owner = view.volumeNamed(name).flatMap(Volume::owner);
        boolean hasNode = view.nodes().all().stream()
                .anyMatch(node -> allowed.allows(node) && !owner.equals(Optional.of(node.id())));
        return hasNode || allowed.constraints().isEmpty()
                ? Optional.empty()
                : Optional.of(VolumeCheckText.STANDBY_AWAITS_PERMISSION.format(name, Label.VOLUME_COPY_NODES));
    }

    /// Returns warnings about the replication of a service's volumes: a data loss limit that would block automatic
    /// failover, and writable host paths that are not replicated.
    static List<String> warnings(Service service) {
        List<String> warnings = new ArrayList<>();
        List<VolumeUse> uses = mountsWithStandby(service);
        for (VolumeUse use : uses) {
            VolumeSettings settings = VolumeSettings.of(use.labels());
            Duration expectedLoss = settings.standbyInterval().orElseThrow().plusMinutes(1);
            settings.settings()
                    .find(Label.VOLUME_FAILOVER_LOSS)
                    .filter(loss -> loss.compareTo(expectedLoss) < 0)
                    .ifPresent(_ -> warnings.add(VolumeCheckText.STANDBY_MAY_LACK_TOO_MUCH.format(
                            use.name(), expectedLoss.toSeconds(), Label.VOLUME_FAILOVER_LOSS)));
        }
        if (!uses.isEmpty()) {
            Transfers.writtenPaths(service)
                    .forEach(path -> warnings.add(VolumeCheckText.STANDBY_LACKS_BIND.format(
                            service.spec().name(), path)));
        }
        return warnings;
    }
}
