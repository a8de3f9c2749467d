package io.panal.client.migration;

import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.ServiceSpecView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Describes a service or a plain container by the properties that tie workloads together, so that a migration can
/// detect which ties would break.
///
/// @param node the hostname of a container's server; empty for a service
/// @param isActive whether the workload is in use; false for a stopped container and for a finished job
/// @param resources the resources that other workloads may share, such as `network proxy` or
///     `volume data on server-1`
/// @param labels the label keys, except for labels whose value is `false`
/// @param arguments the command line and the environment variables
/// @param hasSocket whether the workload mounts the Docker socket
record Workload(
        String name,
        String node,
        boolean isActive,
        Set<String> resources,
        List<String> labels,
        String image,
        List<String> arguments,
        boolean hasSocket) {
    /// The networks that every Docker engine has, and on which container names do not resolve.
    static final Set<String> PREDEFINED_NETWORKS = Set.of("bridge", "default", "host", "none");

    /// Creates the workload for a service of Docker's or Panal's swarm.
    ///
    /// @param volumes the volume copies that migrate with the service
    static Workload ofService(DockerService service, Inventory swarm, List<TaskLocations.NodeVolume> volumes) {
        ServiceSpecView spec = service.object().spec();
        ContainerSpecView container = spec.containerSpec();
        Set<String> resources =
                describeNetworks(Inventory.attachments(spec).stream().map(swarm::networkName));
        MigrationSnapshot.volumesOf(service).forEach(resources::add);
        volumes.forEach(volume -> resources.add(describeVolume(volume.dockerName(), volume.node())));
        Map<String, String> labels = container.labels();
        labels.putAll(spec.labels());
        return new Workload(
                service.name(),
                "",
                !service.isJob() || service.isRunning(),
                resources,
                enabledLabelKeys(labels),
                service.image(),
                concatenate(container, "Command", "Args", "Env"),
                service.mounts().stream().anyMatch(mount -> exposesDockerSocket(mount.source())));
    }

    /// Creates the workload for a plain container from the summary that a Panal node has reported. The summary has
    /// no command line or environment.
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

    /// Describes a standalone container of the local server, so that a migration can detect links to other
    /// workloads, such as shared networks and volumes.
    ///
    /// @param node the server's hostname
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
                enabledLabelKeys(container.json().labels()),
                container.json().imageName(),
                concatenate(container.json(), "Config.Entrypoint", "Config.Cmd", "Config.Env"),
                container.mounts().stream().anyMatch(mount -> exposesDockerSocket(mount.source())));
    }

    /// Creates the workload for a container of which only the attachments to the swarm's overlay networks are
    /// known.
    static Workload ofAttachment(String name, String node, Stream<String> networks) {
        return new Workload(name, node, true, describeNetworks(networks), List.of(), "", List.of(), false);
    }

    /// Returns the networks that may tie a workload to other workloads in a migration, each as the text
    /// `network NAME`. Omits Docker's predefined networks.
    private static Set<String> describeNetworks(Stream<String> names) {
        return new TreeSet<>(names.filter(name -> !PREDEFINED_NETWORKS.contains(name))
                .map("network "::concat)
                .toList());
    }

    /// Identifies a volume as `volume NAME on NODE`, for detecting workloads that share the volume.
    private static String describeVolume(String name, String node) {
        return "volume %s on %s".formatted(name, node);
    }

    /// Returns the keys of the labels whose value is not `false`.
    private static List<String> enabledLabelKeys(Map<String, String> labels) {
        return labels.keySet().stream()
                .filter(key -> !"false".equals(labels.get(key)))
                .toList();
    }

    /// Joins the string arrays at the given JSON paths into a single list.
    private static List<String> concatenate(JsonObject object, String... paths) {
        return Stream.of(paths).flatMap(path -> object.texts(path).stream()).toList();
    }

    /// Returns whether a mount source is the Docker socket, or the socket's directory `/run` or `/var/run`.
    private static boolean exposesDockerSocket(String source) {
        return source.matches("/.*/docker\\.sock|(/var)?/run/?");
    }

    /// Returns whether this workload is a swarm service rather than a standalone container.
    boolean isService() {
        return node.isEmpty();
    }

    /// Returns the workload's name for messages: `service NAME` or `container NAME on NODE`.
    String subject() {
        return isService() ? "service " + name : "container %s on %s".formatted(name, node);
    }
}
