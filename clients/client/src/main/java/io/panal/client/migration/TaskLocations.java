package io.panal.client.migration;

import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.json.JsonObject;
import io.panal.client.view.MountView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskView;
import io.panal.client.volume.DockerVolumes;
import io.panal.client.volume.DockerVolumes.Carry;
import io.panal.client.volume.DockerVolumes.ListedVolume;
import io.panal.client.volume.DockerVolumes.Listing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The nodes on which a Docker service has tasks and local volumes, recorded for a migration.
///
/// @param nodes the hostnames of the tasks' nodes
/// @param running the number of tasks that ran before the service was stopped; the migration does not wait for
///     tasks that were already broken
record TaskLocations(List<String> nodes, List<NodeVolume> volumes, long running) {
    /// A local volume of the service on one node.
    ///
    /// @param node the node's hostname
    /// @param name the volume's name in Panal
    /// @param dockerName the volume's name in Docker, which differs from `name` for an anonymous volume
    /// @param target the mount path of an anonymous volume; empty for a named volume
    record NodeVolume(String node, String name, String dockerName, String target) {
        boolean isAnonymous() {
            return !target.isEmpty();
        }

        NodeVolume withNode(String hostname) {
            return new NodeVolume(hostname, name, dockerName, target);
        }

        /// Finds this volume in the listing of Docker's volumes, by the new name first and then by the
        /// original name.
        ///
        /// An anonymous volume that was migrated to Panal and back has the new name in Docker too.
        Optional<ListedVolume> findIn(Listing listing) {
            return Stream.of(name, dockerName)
                    .flatMap(known -> listing.volumes().stream()
                            .filter(found -> found.name().equals(known))
                            .filter(found -> found.hostname().equals(node)))
                    .findFirst();
        }

        /// Returns the request that hands this volume over from Docker to Panal, with a rename if needed.
        Carry toPanal(Listing listing) {
            String present = findIn(listing).map(ListedVolume::name).orElse(dockerName);
            return new Carry(node, present, present.equals(name) ? "" : name, false);
        }

        /// Returns the volume's description for messages, such as `volume db on server-1`.
        String subject() {
            return "volume %s on %s".formatted(name, node);
        }
    }

    TaskLocations {
        nodes = nodes.stream().distinct().sorted().toList();
        volumes = volumes.stream().distinct().toList();
    }

    /// Finds the nodes and local volumes of a Docker service. For a service that the migration has stopped, reads
    /// the locations from the service's label; otherwise derives the locations from the containers.
    static TaskLocations of(DockerService service, Inventory docker, Listing listing, Findings findings)
            throws IOException {
        if (service.isStopped()) {
            return fromJson(service.readMoveLabel());
        }
        List<TaskView> tasks = service.latestTasks();
        Set<String> ids = tasks.stream().map(task -> task.id()).collect(Collectors.toSet());
        List<ListedVolume> local = listing.volumes().stream()
                .filter(found -> found.state() != DockerVolumes.State.ELSEWHERE)
                .toList();
        List<NodeVolume> volumes = new ArrayList<>();
        Set<String> declaredNames = docker.volumeNames();
        Set<String> takenNames = new HashSet<>(declaredNames);
        listing.volumes().forEach(found -> takenNames.add(found.name()));
        for (ListedVolume found : local) {
            found.users().stream()
                    .filter(user -> ids.contains(user.task()))
                    .flatMap(user -> planMountedVolume(service, found, user.target(), takenNames, findings).stream())
                    .forEach(volumes::add);
        }
        Set<String> names =
                new TreeSet<>(SwarmVolumes.mountedVolumeNames(service.object().spec()));
        local.stream()
                .filter(found -> !declaredNames.contains(found.name()) && service.mayMount(found.name()))
                .filter(found ->
                        found.users().stream().allMatch(user -> user.service().equals(service.name())))
                .forEach(found -> names.add(found.name()));
        for (String name : names) {
            if (!belongsToOneTask(service, name)
                    || volumes.stream().noneMatch(held -> held.name().equals(name))) {
                volumes.addAll(findCopies(service, name, local, findings));
            }
        }
        List<String> nodes = tasks.stream()
                .map(task -> docker.hostname(task.nodeId()))
                .filter(hostname -> !hostname.isEmpty())
                .toList();
        return new TaskLocations(
                nodes,
                volumes,
                service.tasks().stream().filter(TaskWaits::hasProcess).count());
    }

    /// Returns whether only one task uses the volume: the service has a single task, or the volume's name comes
    /// from a `.Task.Slot` template.
    private static boolean belongsToOneTask(DockerService service, String volume) {
        List<String> sources = SwarmVolumes.mountedVolumeNames(service.object().spec());
        return service.isSingle()
                || (!sources.contains(volume) && sources.stream().anyMatch(source -> source.contains(".Task.Slot")));
    }

    /// Returns the volume to migrate for one mount of a task, and generates a name for an anonymous volume.
    /// Returns empty for an anonymous volume that has no files, or whose service has several tasks.
    ///
    /// @param taken the names that an anonymous volume must not get; the generated name is added
    private static Optional<NodeVolume> planMountedVolume(
            DockerService service, ListedVolume found, String target, Set<String> taken, Findings findings) {
        if (!found.isAnonymous()
                || SwarmVolumes.mountedVolumeNames(service.object().spec()).contains(found.name())) {
            return Optional.of(toNamedVolume(found));
        }
        if (found.state() == DockerVolumes.State.EMPTY) {
            return Optional.empty();
        }
        if (!service.isSingle()) {
            findings.note(
                    service.subject(),
                    "its anonymous volumes at %s stay in Docker: the tasks get new ones, as after each restart"
                            .formatted(target));
            return Optional.empty();
        }
        String plain = service.name() + target.replaceAll("[^a-zA-Z0-9.-]+", "_");
        String name = taken.add(plain) ? plain : plain + "_" + found.name().substring(0, 12);
        findings.note(
                service.subject(),
                "its anonymous volume at %s becomes the volume %s: add it to the compose file if its files matter"
                        .formatted(target, name));
        return Optional.of(new NodeVolume(found.hostname(), name, found.name(), target));
    }

    /// Returns the non-empty copies of a named volume on all nodes. Records an obstacle if a single task's volume
    /// has several copies.
    private static List<NodeVolume> findCopies(
            DockerService service, String name, List<ListedVolume> local, Findings findings) {
        List<NodeVolume> copies = local.stream()
                .filter(found -> found.name().equals(name) && found.state() != DockerVolumes.State.EMPTY)
                .map(TaskLocations::toNamedVolume)
                .toList();
        if (belongsToOneTask(service, name) && copies.size() > 1) {
            findings.addObstacle(
                    service.subject(),
                    "volume %s is on %s, and no task shows which one counts: start the service in Docker on the right node, or remove the old copies"
                            .formatted(
                                    name, copies.stream().map(NodeVolume::node).collect(Collectors.joining(" and "))));
        }
        return copies;
    }

    /// Returns the location of a listed Docker volume that keeps the same name in Panal.
    private static NodeVolume toNamedVolume(ListedVolume found) {
        return new NodeVolume(found.hostname(), found.name(), found.name(), "");
    }

    /// Returns whether the service had a running task before the migration stopped the service.
    boolean wasRunning() {
        return running > 0;
    }

    /// Returns the hostnames of the nodes that store the service's local volumes.
    List<String> volumeNodes() {
        return volumes.stream().map(NodeVolume::node).distinct().toList();
    }

    /// Changes a service spec to mount the anonymous volumes as named volumes, under the generated names.
    void nameVolumesIn(ServiceSpecView spec) {
        JsonObject container = spec.make("TaskTemplate.ContainerSpec");
        for (NodeVolume held : volumes.stream().filter(NodeVolume::isAnonymous).toList()) {
            List<MountView> mounts = new ArrayList<>(MountView.listOf(container.trees("Mounts")));
            mounts.removeIf(mount -> Path.of(mount.target()).equals(Path.of(held.target())));
            mounts.add(new MountView(JsonObject.empty()
                    .put("Type", "volume")
                    .put("Source", held.name())
                    .put("Target", held.target())));
            container.put("Mounts", mounts.stream().map(JsonObject::map).toList());
        }
    }

    JsonObject toJson() {
        List<?> held = volumes.stream()
                .map(volume -> JsonObject.empty()
                        .put("Node", volume.node())
                        .put("Name", volume.name())
                        .put("DockerName", volume.dockerName())
                        .put("Target", volume.target())
                        .map())
                .toList();
        return JsonObject.empty().put("Nodes", nodes).put("Volumes", held).put("Running", running);
    }

    static TaskLocations fromJson(JsonObject json) {
        List<NodeVolume> volumes = json.trees("Volumes").stream()
                .map(held -> new NodeVolume(
                        held.text("Node"), held.text("Name"), held.text("DockerName"), held.text("Target")))
                .toList();
        return new TaskLocations(json.texts("Nodes"), volumes, json.number("Running"));
    }
}
