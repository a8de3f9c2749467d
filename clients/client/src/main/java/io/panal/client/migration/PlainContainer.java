package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A standalone container in Docker or Panal, which belongs to no swarm service.
///
/// @param json the response of `inspect`
record PlainContainer(ContainerView json) {
    /// The key of the label with a container's compose project.
    static final String PROJECT_LABEL = "com.docker.compose.project";

    /// The `HostConfig` fields that can join another container's namespace with `container:ID`.
    static final List<String> NAMESPACE_MODES = List.of("NetworkMode", "PidMode", "IpcMode");

    /// Lists this server's standalone containers, running or stopped, sorted by name. Omits the migration's
    /// temporary containers.
    static List<PlainContainer> list(EngineClient engine) throws IOException {
        List<PlainContainer> containers = new ArrayList<>();
        for (JsonObject summary :
                engine.list(RequestPath.of(Operation.CONTAINER_LIST).with("all", true))) {
            Map<String, String> labels = summary.strings("Labels");
            if (!labels.containsKey("com.docker.swarm.task.id") && !labels.containsKey(Inventory.TEMPORARY_LABEL)) {
                Inventory.find(engine, Operation.CONTAINER_INSPECT, summary.text("Id"))
                        .ifPresent(json -> containers.add(new PlainContainer(new ContainerView(json))));
            }
        }
        containers.sort(Comparator.comparing(PlainContainer::name));
        return containers;
    }

    String id() {
        return json.id();
    }

    String name() {
        return json.name().replaceFirst("^/", "");
    }

    /// Returns the phrase that identifies this container in messages, such as `container web`.
    String subject() {
        return "container " + name();
    }

    String label(String key) {
        return json.labels().getOrDefault(key, "");
    }

    /// Returns the name of the container's compose project; empty for a container of `docker run` or
    /// `docker compose run`.
    ///
    /// The project label alone is not sufficient, because a container inherits that label from an image that
    /// compose built.
    String project() {
        return label("com.docker.compose.oneoff").equals("False") ? label(PROJECT_LABEL) : "";
    }

    boolean isRunning() {
        return json.state().isRunning();
    }

    /// Returns whether the container is running and passes the health check, if any.
    boolean isHealthy() {
        return json.state().status().equals("running")
                && json.state().healthStatus().matches("|none|healthy");
    }

    List<ContainerView.MountPoint> mounts() {
        return json.mounts();
    }

    /// Returns the names of the volumes that the container mounts.
    List<String> volumes() {
        return mounts().stream()
                .filter(mount -> mount.type().equals("volume"))
                .map(mount -> mount.name())
                .toList();
    }

    /// Returns the names of the container's networks, except predefined networks such as `bridge` and `host`.
    List<String> networks() {
        return json.networks().map().keySet().stream()
                .filter(name -> !Workload.PREDEFINED_NETWORKS.contains(name))
                .toList();
    }

    /// Returns the container's endpoint settings on the named network.
    JsonObject endpoint(String network) {
        return JsonObject.of(json.networks().map().get(network));
    }

    /// Returns the ids or names of the containers whose network, PID or IPC namespace this container joins.
    List<String> namespaceOwners() {
        return NAMESPACE_MODES.stream()
                .map(json.hostConfig()::text)
                .filter(mode -> mode.startsWith("container:"))
                .map(mode -> mode.substring("container:".length()))
                .toList();
    }

    boolean hasIdOrName(String idOrName) {
        return id().equals(idOrName) || name().equals(idOrName);
    }

    /// Returns whether this container must start after `other`, because of `depends_on` or a joined namespace.
    boolean dependsOn(PlainContainer other) {
        return hasDependency(other, "") || namespaceOwners().stream().anyMatch(other::hasIdOrName);
    }

    /// Returns whether this container depends on `other` with compose's condition `service_healthy`.
    boolean needsHealthOf(PlainContainer other) {
        return hasDependency(other, "service_healthy");
    }

    /// Returns whether this container's `depends_on` label names the compose service of `other`, within the same
    /// project. The label's entries look like `db:service_healthy:false`.
    ///
    /// @param condition the required condition; empty for any
    private boolean hasDependency(PlainContainer other, String condition) {
        String prefix = other.label("com.docker.compose.service") + ":" + condition;
        return project().equals(other.project())
                && Stream.of(label("com.docker.compose.depends_on").split(",", -1))
                        .anyMatch(entry -> (entry + ":").startsWith(prefix));
    }
}
