package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NetworkView;
import io.panal.client.view.NodeView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.SwarmView;
import io.panal.client.view.TaskSpecView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A snapshot of the objects of one swarm, keyed by name.
///
/// @param tasks the tasks by service ID
/// @param networkNames the network names by ID, including `host` and `bridge` if used by a service
record Inventory(
        SwarmView swarm,
        List<NodeView> nodes,
        Map<String, ServiceView> services,
        Map<String, List<TaskView>> tasks,
        Map<String, NetworkView> networks,
        Map<String, String> networkNames,
        Map<String, SecretView> secrets,
        Map<String, SecretView> configs) {
    /// The label of the short-lived helper services and containers that migration commands create.
    static final String TEMPORARY_LABEL = "panal.migration.temporary";

    /// Fetches a swarm's nodes, services, tasks, networks, secrets and configs, omitting the migration's temporary
    /// services.
    static Inventory read(EngineClient engine) throws IOException {
        Map<String, ServiceView> services =
                byName(ServiceView.listOf(engine.list(Operation.SERVICE_LIST)), ServiceView::name);
        services.values().removeIf(service -> service.labels().containsKey(TEMPORARY_LABEL));
        List<NetworkView> networks = NetworkView.listOf(
                engine.list(RequestPath.of(Operation.NETWORK_LIST).filter("scope", "swarm")));
        Map<String, String> names = new TreeMap<>();
        networks.forEach(network -> names.put(network.id(), network.name()));
        for (ServiceView service : services.values()) {
            for (TaskSpecView.Attachment attachment : attachments(service.spec())) {
                String id = attachment.target();
                if (!names.containsKey(id)) {
                    names.put(id, new NetworkView(engine.get(Operation.NETWORK_INSPECT, id)).name());
                }
            }
        }
        return new Inventory(
                engine.swarm(),
                NodeView.listOf(engine.list(Operation.NODE_LIST)),
                services,
                TaskView.listOf(engine.list(Operation.TASK_LIST)).stream()
                        .collect(Collectors.groupingBy(task -> task.serviceId())),
                byName(networks, NetworkView::name),
                names,
                byName(SecretView.listOf(engine.list(Operation.SECRET_LIST)), SecretView::name),
                byName(SecretView.listOf(engine.list(Operation.CONFIG_LIST)), SecretView::name));
    }

    /// Inspects an object, such as a container or network, by name or id. Returns empty if the engine responds
    /// with 404.
    static Optional<JsonObject> find(EngineClient engine, Operation inspect, String name) throws IOException {
        try {
            return Optional.of(engine.get(inspect, name));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /// Indexes objects by the name at a JSON path.
    private static <T> Map<String, T> byName(List<T> objects, Function<T, String> name) {
        Map<String, T> named = new TreeMap<>();
        objects.forEach(object -> named.put(name.apply(object), object));
        return named;
    }

    /// Returns a spec's network attachments, from the task template or from the top-level field that older clients
    /// use.
    static List<TaskSpecView.Attachment> attachments(ServiceSpecView spec) {
        List<TaskSpecView.Attachment> ofTask = spec.networks();
        return ofTask.isEmpty() ? spec.legacyNetworks() : ofTask;
    }

    /// Returns the names of all volumes that services mount, with template placeholders unexpanded.
    Set<String> volumeNames() {
        return services.values().stream()
                .flatMap(service -> SwarmVolumes.mountedVolumeNames(service.spec()).stream())
                .collect(Collectors.toSet());
    }

    /// Returns the name of the network that a service's attachment refers to; an empty string if unknown.
    String networkName(TaskSpecView.Attachment attachment) {
        return networkNames.getOrDefault(attachment.target(), "");
    }

    /// Returns a node's hostname, or an empty string for a removed node.
    String hostname(String nodeId) {
        return nodes.stream()
                .filter(node -> node.id().equals(nodeId))
                .map(Inventory::hostnameOf)
                .findFirst()
                .orElse("");
    }

    static String hostnameOf(NodeView node) {
        return node.hostname();
    }

    /// Returns the ready node with this hostname; empty if there is no such node, or several.
    Optional<NodeView> readyNode(String hostname) {
        List<NodeView> named = nodes.stream()
                .filter(node -> isReady(node) && hostnameOf(node).equals(hostname))
                .toList();
        return named.size() == 1 ? Optional.of(named.getFirst()) : Optional.empty();
    }

    static boolean isReady(NodeView node) {
        return node.state().equals("ready");
    }

    /// Removes all temporary helper services, including leftovers of a killed command.
    static void removeTemporary(EngineClient engine) throws IOException {
        for (ServiceView service : ServiceView.listOf(
                engine.list(RequestPath.of(Operation.SERVICE_LIST).filter("label", TEMPORARY_LABEL)))) {
            engine.delete(Operation.SERVICE_REMOVE, service.id());
        }
    }
}
