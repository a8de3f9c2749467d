package io.panal.client.deploy;

import io.panal.api.model.Node;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PlacementText;
import io.panal.api.reason.PreflightText;
import io.panal.api.request.Constraint;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.view.MountView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.VolumeView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The effects of a deployment on pinned (node-bound) volumes, as messages for the user.
///
/// @param facts the locations of the volumes of changed services
/// @param warnings the warnings about services that will wait for a volume
/// @param refusals the changes that the manager would reject
record VolumeNotes(Set<String> facts, Set<String> warnings, Set<String> refusals) {
    /// Returns an empty, mutable collector for the messages that tell the user how a deployment affects volumes.
    static VolumeNotes none() {
        return new VolumeNotes(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    /// The swarm's nodes and pinned (node-bound) volumes, fetched for a deployment's volume checks.
    ///
    /// @param volumes the volumes, by name
    private record Swarm(Map<String, VolumeView> volumes, List<Node> nodes) {}

    /// Checks how a deployment affects node-bound volumes, and returns the volumes' locations, warnings and
    /// errors.
    static VolumeNotes of(ParallelRequests requests, TargetStack target, Changes changes) throws IOException {
        List<DeploymentStep> steps = new ArrayList<>(changes.services());
        steps.removeIf(step -> SwarmVolumes.mountedVolumeNames(step.spec()).isEmpty());
        VolumeNotes notes = none();
        for (DeploymentStep step : changes.services()) {
            VolumeUse.changedOptionsWarnings(
                            step.spec().name(),
                            driverOptionsByVolume(previousSpec(step)),
                            driverOptionsByVolume(step.spec()))
                    .forEach(notes::warn);
        }
        if (steps.isEmpty()) {
            return notes;
        }
        ParallelRequests.EngineCall<Optional<Swarm>> reading = VolumeNotes::read;
        requests.runAll(List.of(reading)).getFirst().ifPresent(swarm -> {
            for (DeploymentStep step : steps) {
                List<VolumeUse> uses = target.volumeUses(step.spec().name());
                notes.checkMultipleWriters(step, target, swarm);
                uses.forEach(use -> notes.checkMount(step, use, swarm));
                notes.checkColocation(step, uses, swarm);
            }
        });
        return notes;
    }

    /// Fetches the swarm's node-bound volumes and the nodes; empty for a daemon without such volumes, like Docker.
    private static Optional<Swarm> read(EngineClient engine) throws IOException {
        Optional<List<VolumeView>> listed = SwarmVolumes.list(engine);
        if (listed.isEmpty()) {
            return Optional.empty();
        }
        Map<String, VolumeView> volumes = new TreeMap<>();
        listed.get().forEach(volume -> volumes.put(volume.name(), volume));
        return Optional.of(new Swarm(volumes, volumes.isEmpty() ? List.of() : SwarmNodes.list(engine)));
    }

    private static Map<String, Map<String, String>> driverOptionsByVolume(ServiceSpecView spec) {
        Map<String, Map<String, String>> options = new TreeMap<>();
        for (MountView mount : spec.mounts()) {
            options.put(mount.source(), mount.driverOptions());
        }
        return options;
    }

    /// Returns the current spec of the service that a step updates; an empty object for other steps.
    private static ServiceSpecView previousSpec(DeploymentStep step) {
        return step instanceof DeploymentStep.Update update ? update.service().spec() : ServiceSpecView.none();
    }

    /// Rejects a service whose tasks would use a node-bound volume from several nodes. The check runs before the
    /// deployment changes anything. Otherwise `--prune` could remove an old service before the service that
    /// replaces it is rejected.
    private void checkMultipleWriters(DeploymentStep step, TargetStack target, Swarm swarm) {
        String service = step.spec().name();
        boolean isNewAndAlone = step instanceof DeploymentStep.Create
                && target.servicesSharingVolume(service, true).isEmpty()
                && target.servicesSharingVolume(service, false).isEmpty();
        for (VolumeUse use : target.volumeUses(service)) {
            VolumeView volume = swarm.volumes().get(use.name());
            if (volume != null
                    && use.isScattered()
                    && (isNewAndAlone || volume.pinnedServices().contains(service))) {
                refusals.add(VolumeUse.multiTaskMessage(service, use.name(), volume.hostname()));
            }
        }
    }

    /// Records where a mounted volume is, and warns if the service will wait for the volume or start without the
    /// data.
    private void checkMount(DeploymentStep step, VolumeUse use, Swarm swarm) {
        VolumeView volume = swarm.volumes().get(use.name());
        if (use.isExclusive() && step.spec().updateConfig().order().equals("start-first")) {
            warn(PreflightText.STOP_FIRST_FOR_VOLUME.format(step.subject(), use.name()));
        }
        if (volume == null) {
            boolean isNew = !SwarmVolumes.mountedVolumeNames(previousSpec(step)).contains(use.name())
                    && !use.name().contains(StackPlan.UNKNOWN_ID);
            if (use.isPinned() && isNew && use.labels().containsKey("com.docker.stack.namespace")) {
                facts.add(PreflightText.VOLUME_IS_NEW.format(use.name()));
            }
        } else if (use.isPinned() || use.mayFollow()) {
            facts.add(SwarmVolumes.describeLocation(volume));
            findWaitReason(step.spec(), volume, swarm)
                    .ifPresent(reason -> warn(PreflightText.WILL_WAIT.format(step.subject(), reason)));
        } else if (VolumeUse.allowsPinning(use.labels())
                || volume.pinnedServices().contains(step.spec().name())) {
            warn(PreflightText.NOT_PINNED_TO_DATA.format(step.subject(), SwarmVolumes.describeLocation(volume)));
        }
    }

    /// Returns why a service could not start on the node that stores the volume, if there is a reason.
    private static Optional<String> findWaitReason(ServiceSpecView spec, VolumeView volume, Swarm swarm) {
        if (!volume.problem().isEmpty()) {
            return Optional.of(volume.problem());
        }
        return swarm.nodes().stream()
                .filter(node -> node.id().value().equals(volume.nodeId()) && !volume.hasTransfer())
                .findFirst()
                .flatMap(owner -> findPlacementConflict(spec, owner))
                .map(lack -> PreflightText.VOLUME_ON_UNFIT_NODE.format(volume.name(), volume.hostname(), lack));
    }

    /// Returns the unmet constraint or the availability that keeps a service off a volume's node, if any.
    private static Optional<String> findPlacementConflict(ServiceSpecView spec, Node owner) {
        for (String constraint : spec.constraints()) {
            try {
                if (!Constraint.parse(constraint).isMetBy(owner)) {
                    return Optional.of(PlacementText.CONSTRAINT_UNMET.format(constraint));
                }
            } catch (Constraint.Malformed malformed) {
                throw new IllegalStateException("the plan has the constraint " + constraint, malformed);
            }
        }
        return Optional.of(owner.spec().availability())
                .filter(availability -> availability != Node.Availability.ACTIVE)
                .map(availability -> PreflightText.HAS_AVAILABILITY.format(availability.word()));
    }

    /// Warns if a service's node-bound volumes are on different nodes, so that no task can mount all. Per-replica
    /// volumes, with a slot in the name, are exempt.
    private void checkColocation(DeploymentStep step, List<VolumeUse> uses, Swarm swarm) {
        List<VolumeView> volumes = uses.stream()
                .filter(use -> use.isPinned() && !use.isOfSlot())
                .flatMap(use -> Optional.ofNullable(swarm.volumes().get(use.name())).stream())
                .toList();
        for (VolumeView other : volumes) {
            VolumeView first = volumes.getFirst();
            if (!other.nodeId().equals(first.nodeId())) {
                warn(PreflightText.WILL_WAIT_FOR_VOLUMES.format(
                        step.subject(),
                        SwarmVolumes.describeLocation(first),
                        SwarmVolumes.describeLocation(other),
                        other.name(),
                        first.hostname()));
            }
        }
    }

    /// Records a warning about a service.
    private void warn(String message) {
        warnings.add(PreflightText.WARNING_LINE.format(message));
    }
}
