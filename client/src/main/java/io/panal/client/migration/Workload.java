package io.panal.client.migration;

import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Describes a service or a plain container by what ties it to others.
///
/// @param node the host name of a container's server; empty for a service
/// @param isActive false for a stopped container, and for a job that has ended
/// @param resources what it may share, such as `network proxy` or `volume data on server-1`
/// @param labels the keys of its labels, without those whose value is `false`
/// @param arguments its command line and environment
record Workload(
        String name,
        String node,
        boolean isActive,
        Set<String> resources,
        List<String> labels,
        String image,
        List<String> arguments,
        boolean hasSocket) {
    /// The networks that each engine has, and on which no names resolve.
    static final Set<String> PREDEFINED_NETWORKS = Set.of("bridge", "default", "host", "none");

    /// Describes a service of either swarm.
    ///
    /// @param volumes the copies of its volumes that move with it
    static Workload ofService(DockerService service, Inventory swarm, List<TaskLocations.NodeVolume> volumes) {
        JsonObject spec = service.object().tree("Spec");
        JsonObject container = spec.tree("TaskTemplate.ContainerSpec");
        Set<String> resources =
                describeNetworks(Inventory.attachments(spec).stream().map(swarm::networkName));
        MigrationSnapshot.volumesOf(service).forEach(resources::add);
        volumes.forEach(volume -> resources.add(describeVolume(volume.dockerName(), volume.node())));
        Map<String, String> labels = container.strings("Labels");
        labels.putAll(spec.strings("Labels"));
        return new Workload(
                service.name(),
                "",
                !service.isJob() || service.isRunning(),
                resources,
                enabledLabelKeys(labels),
                service.image(),
                concatenate(container, "Command", "Args", "Env"),
                service.mounts().stream().anyMatch(mount -> exposesDockerSocket(mount.text("Source"))));
    }

    /// Describes a container that a node of Panal has reported.
    static Workload ofReport(JsonObject container) {
        String node = container.text("Hostname");
        Set<String> resources = describeNetworks(container.texts("Networks").stream());
        container.texts("Mounts").forEach(source -> resources.add(describeVolume(source, node)));
        return new Workload(
                container.text("Name"),
                node,
                container.isTrue("IsRunning"),
                resources,
                container.texts("Labels"),
                container.text("Image"),
                List.of(),
                container.texts("Mounts").stream().anyMatch(Workload::exposesDockerSocket));
    }

    /// Describes a container of this server.
    static Workload ofContainer(PlainContainer container, String node) {
        Set<String> resources = describeNetworks(container.networks().stream());
        container.volumes().forEach(volume -> resources.add(describeVolume(volume, node)));
        Stream.concat(Stream.of(container.id()), container.namespaceOwners().stream())
                .forEach(id -> resources.add("the namespaces of container %.12s".formatted(id)));
        return new Workload(
                container.name(),
                node,
                container.isRunning(),
                resources,
                enabledLabelKeys(container.json().strings("Config.Labels")),
                container.json().text("Config.Image"),
                concatenate(container.json(), "Config.Entrypoint", "Config.Cmd", "Config.Env"),
                container.mounts().stream().anyMatch(mount -> exposesDockerSocket(mount.text("Source"))));
    }

    /// Describes a container of which only its swarm's overlays are known.
    static Workload ofAttachment(String name, String node, Stream<String> networks) {
        return new Workload(name, node, true, describeNetworks(networks), List.of(), "", List.of(), false);
    }

    private static Set<String> describeNetworks(Stream<String> names) {
        return new TreeSet<>(names.filter(name -> !PREDEFINED_NETWORKS.contains(name))
                .map("network "::concat)
                .toList());
    }

    private static String describeVolume(String name, String node) {
        return "volume %s on %s".formatted(name, node);
    }

    private static List<String> enabledLabelKeys(Map<String, String> labels) {
        return labels.keySet().stream()
                .filter(key -> !"false".equals(labels.get(key)))
                .toList();
    }

    private static List<String> concatenate(JsonObject object, String... paths) {
        return Stream.of(paths).flatMap(path -> object.texts(path).stream()).toList();
    }

    private static boolean exposesDockerSocket(String source) {
        return source.matches("/.*/docker\\.sock|(/var)?/run/?");
    }

    boolean isService() {
        return node.isEmpty();
    }

    String subject() {
        return isService() ? "service " + name : "container %s on %s".formatted(name, node);
    }
}
