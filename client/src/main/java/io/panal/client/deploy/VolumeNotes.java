package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.json.JsonObject;
import io.panal.compose.stack.StackPlan;
import io.panal.core.manager.scheduler.Constraint;
import io.panal.core.model.Node;
import io.panal.core.model.VolumeUse;
import io.panal.core.volume.VolumeWriters;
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
/// @param warnings the warnings about services that will wait for a volume or leave data behind
/// @param refusals the changes that the manager would reject
record VolumeNotes(Set<String> facts, Set<String> warnings, Set<String> refusals) {
    /// Returns an empty, mutable collector for the messages that tell the user how a deployment affects volumes.
    static VolumeNotes none() {
        return new VolumeNotes(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    }

    /// The swarm's nodes and pinned (node-bound) volumes, fetched for a deployment's volume checks.
    ///
    /// @param volumes the volumes, by name
    private record Swarm(Map<String, JsonObject> volumes, List<Node> nodes) {}

    /// Checks how a deployment affects node-bound volumes, and returns the volumes' locations, warnings and
    /// errors.
    static VolumeNotes of(ParallelRequests requests, TargetStack target, Changes changes) throws IOException {
        List<DeploymentStep> steps = new ArrayList<>(changes.serviceRemovals());
        steps.addAll(changes.services());
        steps.removeIf(step -> SwarmVolumes.mountedVolumeNames(step.spec()).isEmpty()
                && SwarmVolumes.mountedVolumeNames(previousSpec(step)).isEmpty());
        VolumeNotes notes = none();
        for (DeploymentStep step : changes.services()) {
            VolumeUse.changedOptionsWarnings(
                            driverOptionsByVolume(previousSpec(step)), driverOptionsByVolume(step.spec()))
                    .forEach(what -> notes.warn(step, what));
        }
        if (steps.isEmpty()) {
            return notes;
        }
        ParallelRequests.EngineCall<Optional<Swarm>> reading = VolumeNotes::read;
        requests.runAll(List.of(reading)).getFirst().ifPresent(swarm -> {
            for (DeploymentStep step : steps) {
                List<VolumeUse> uses = target.volumeUses(step.spec().text("Name"));
                notes.checkMultipleWriters(step, target, swarm);
                uses.forEach(use -> notes.checkMount(step, use, swarm));
                notes.checkColocation(step, uses, swarm);
                // A renamed service finds the data under its new name.
                notes.checkAbandonedVolumes(
                        step,
                        step instanceof DeploymentStep.RemoveService
                                ? target.volumes().values().stream()
                                        .flatMap(List::stream)
                                        .toList()
                                : uses,
                        swarm);
                VolumeUse.movedMountWarnings(volumesByTarget(previousSpec(step)), volumesByTarget(step.spec()))
                        .forEach(what -> notes.warn(step, what));
            }
        });
        return notes;
    }

    /// Fetches the swarm's node-bound volumes and the nodes; empty for a daemon without such volumes, like Docker.
    private static Optional<Swarm> read(EngineClient engine) throws IOException {
        Optional<List<JsonObject>> listed = SwarmVolumes.list(engine);
        if (listed.isEmpty()) {
            return Optional.empty();
        }
        Map<String, JsonObject> volumes = new TreeMap<>();
        listed.get().forEach(volume -> volumes.put(volume.text("Name"), volume));
        return Optional.of(new Swarm(volumes, volumes.isEmpty() ? List.of() : SwarmNodes.list(engine)));
    }

    private static Map<String, Map<String, String>> driverOptionsByVolume(JsonObject spec) {
        Map<String, Map<String, String>> options = new TreeMap<>();
        for (JsonObject mount : spec.trees("TaskTemplate.ContainerSpec.Mounts")) {
            options.put(mount.text("Source"), mount.strings("VolumeOptions.DriverConfig.Options"));
        }
        return options;
    }

    /// Returns the names of a spec's volumes, by mount point in the container.
    private static Map<String, String> volumesByTarget(JsonObject spec) {
        Map<String, String> places = new TreeMap<>();
        spec.trees("TaskTemplate.ContainerSpec.Mounts").stream()
                .filter(mount -> mount.text("Type").equals("volume"))
                .forEach(mount -> places.put(mount.text("Target"), mount.text("Source")));
        return places;
    }

    /// Returns the current spec of the service that a step updates or removes; an empty object for other steps.
    private static JsonObject previousSpec(DeploymentStep step) {
        return switch (step) {
            case DeploymentStep.Update update -> update.service().tree("Spec");
            case DeploymentStep.RemoveService(JsonObject service) -> service.tree("Spec");
            case DeploymentStep.Create _,
                    DeploymentStep.CreateObject _,
                    DeploymentStep.Relabel _,
                    DeploymentStep.RemoveObject _ -> JsonObject.empty();
        };
    }

    /// Rejects a service whose tasks would use a node-bound volume from several nodes. The check runs before the
    /// deployment changes anything. Otherwise `--prune` could remove an old service before the service that
    /// replaces it is rejected.
    private void checkMultipleWriters(DeploymentStep step, TargetStack target, Swarm swarm) {
        String service = step.spec().text("Name");
        boolean isNewAndAlone = step instanceof DeploymentStep.Create
                && target.servicesSharingVolume(service, true).isEmpty()
                && target.servicesSharingVolume(service, false).isEmpty();
        for (VolumeUse use : target.volumeUses(service)) {
            JsonObject volume = swarm.volumes().get(use.name());
            if (volume != null
                    && use.isScattered()
                    && (isNewAndAlone || volume.texts("PinnedServices").contains(service))) {
                refusals.add(VolumeWriters.multiTaskMessage(service, use.name(), volume.text("Hostname")));
            }
        }
    }

    /// Records where a mounted volume is, and warns if the service will wait for the volume or start without the
    /// data.
    private void checkMount(DeploymentStep step, VolumeUse use, Swarm swarm) {
        JsonObject volume = swarm.volumes().get(use.name());
        if (use.isExclusive() && step.spec().text("UpdateConfig.Order").equals("start-first")) {
            warn(step, "is updated stop-first, not start-first: two tasks would write to volume " + use.name());
        }
        if (volume == null) {
            boolean isNew = !SwarmVolumes.mountedVolumeNames(previousSpec(step)).contains(use.name())
                    && !use.name().contains(StackPlan.UNKNOWN_ID);
            if (use.isPinned() && isNew && use.labels().containsKey("com.docker.stack.namespace")) {
                facts.add(
                        "volume %s is new: it starts empty, unless a node has one of this name".formatted(use.name()));
            }
        } else if (use.isPinned() || use.mayFollow()) {
            facts.add(SwarmVolumes.describeLocation(volume));
            findWaitReason(step.spec(), volume, swarm).ifPresent(reason -> warn(step, "will wait: " + reason));
        } else if (VolumeUse.allowsPinning(use.labels())
                || volume.texts("PinnedServices").contains(step.spec().text("Name"))) {
            warn(
                    step,
                    "is not pinned to its data: %s, and tasks on other nodes get an empty one"
                            .formatted(SwarmVolumes.describeLocation(volume)));
        }
    }

    /// Returns why a service could not start on the node that stores the volume, if there is a reason.
    private static Optional<String> findWaitReason(JsonObject spec, JsonObject volume, Swarm swarm) {
        if (!volume.text("Problem").isEmpty()) {
            return Optional.of(volume.text("Problem"));
        }
        return swarm.nodes().stream()
                .filter(node -> node.id().value().equals(volume.text("NodeID")) && !volume.has("Transfer"))
                .findFirst()
                .flatMap(owner -> findPlacementConflict(spec, owner))
                .map(lack -> "volume %1$s is on %2$s, which %3$s; move it with `panal volume move %1$s NODE`"
                        .formatted(volume.text("Name"), volume.text("Hostname"), lack));
    }

    /// Returns the unmet constraint or the availability that keeps a service off a volume's node, if any.
    private static Optional<String> findPlacementConflict(JsonObject spec, Node owner) {
        for (String constraint : spec.texts("TaskTemplate.Placement.Constraints")) {
            try {
                if (!Constraint.parse(constraint).isMetBy(owner)) {
                    return Optional.of("does not meet " + constraint);
                }
            } catch (Constraint.Malformed malformed) {
                throw new IllegalStateException("the plan has the constraint " + constraint, malformed);
            }
        }
        return Optional.of(owner.spec().availability())
                .filter(availability -> availability != Node.Availability.ACTIVE)
                .map(availability -> "has the availability " + availability.word());
    }

    /// Warns if a service's node-bound volumes are on different nodes, so that no task can mount all. Per-replica
    /// volumes, with a slot in the name, are exempt.
    private void checkColocation(DeploymentStep step, List<VolumeUse> uses, Swarm swarm) {
        List<JsonObject> volumes = uses.stream()
                .filter(use -> use.isPinned() && !use.isOfSlot())
                .flatMap(use -> Optional.ofNullable(swarm.volumes().get(use.name())).stream())
                .toList();
        for (JsonObject other : volumes) {
            JsonObject first = volumes.getFirst();
            if (!other.text("NodeID").equals(first.text("NodeID"))) {
                warn(
                        step,
                        "will wait: %s, but %s; bring them together with `panal volume move %s %s`"
                                .formatted(
                                        SwarmVolumes.describeLocation(first),
                                        SwarmVolumes.describeLocation(other),
                                        other.text("Name"),
                                        first.text("Hostname")));
            }
        }
    }

    /// Warns that a deployment step leaves data behind, for each node-bound volume that the service will no longer
    /// mount.
    private void checkAbandonedVolumes(DeploymentStep step, List<VolumeUse> uses, Swarm swarm) {
        JsonObject previous = previousSpec(step);
        List<String> kept = uses.stream()
                .map(use -> use.name()
                        .replace(
                                StackPlan.UNKNOWN_ID,
                                step instanceof DeploymentStep.Update update
                                        ? update.service().text("ID")
                                        : ""))
                .toList();
        swarm.volumes().forEach((name, volume) -> {
            if (volume.texts("PinnedServices").contains(previous.text("Name")) && !kept.contains(name)) {
                warn(
                        step,
                        "leaves its data behind: %s, and stays there".formatted(SwarmVolumes.describeLocation(volume)));
            }
        });
    }

    /// Records a warning, prefixed with the name of the step's service.
    private void warn(DeploymentStep step, String message) {
        warnings.add("Warning: " + step.subject() + " " + message);
    }
}
