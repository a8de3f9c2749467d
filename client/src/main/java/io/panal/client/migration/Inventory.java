package io.panal.client.migration;

import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A snapshot of the objects of one swarm, keyed by name.
///
/// @param tasks the tasks by service ID
/// @param networkNames the network names by ID, including `host` and `bridge` if used by a service
record Inventory(
        JsonObject swarm,
        List<JsonObject> nodes,
        Map<String, JsonObject> services,
        Map<String, List<JsonObject>> tasks,
        Map<String, JsonObject> networks,
        Map<String, String> networkNames,
        Map<String, JsonObject> secrets,
        Map<String, JsonObject> configs) {
    /// The label of the short-lived helper services and containers that migration commands create.
    static final String TEMPORARY_LABEL = "panal.migration.temporary";

    /// Fetches a swarm's nodes, services, tasks, networks, secrets and configs, omitting the migration's temporary
    /// services.
    static Inventory read(EngineClient engine) throws IOException {
        Map<String, JsonObject> services = byName(engine.list(Operation.SERVICE_LIST), "Spec.Name");
        services.values().removeIf(service -> service.strings("Spec.Labels").containsKey(TEMPORARY_LABEL));
        List<JsonObject> networks =
                engine.list(RequestPath.of(Operation.NETWORK_LIST).filter("scope", "swarm"));
        Map<String, String> names = new TreeMap<>();
        networks.forEach(network -> names.put(network.text("Id"), network.text("Name")));
        for (JsonObject service : services.values()) {
            for (JsonObject attachment : attachments(service.tree("Spec"))) {
                String id = attachment.text("Target");
                if (!names.containsKey(id)) {
                    names.put(id, engine.get(Operation.NETWORK_INSPECT, id).text("Name"));
                }
            }
        }
        return new Inventory(
                engine.get(Operation.SWARM_INSPECT),
                engine.list(Operation.NODE_LIST),
                services,
                engine.list(Operation.TASK_LIST).stream()
                        .collect(Collectors.groupingBy(task -> task.text("ServiceID"))),
                byName(networks, "Name"),
                names,
                byName(engine.list(Operation.SECRET_LIST), "Spec.Name"),
                byName(engine.list(Operation.CONFIG_LIST), "Spec.Name"));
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
    private static Map<String, JsonObject> byName(List<JsonObject> objects, String path) {
        Map<String, JsonObject> named = new TreeMap<>();
        objects.forEach(object -> named.put(object.text(path), object));
        return named;
    }

    /// Returns a spec's network attachments, from the task template or from the top-level field that older clients
    /// use.
    static List<JsonObject> attachments(JsonObject spec) {
        List<JsonObject> ofTask = spec.trees("TaskTemplate.Networks");
        return ofTask.isEmpty() ? spec.trees("Networks") : ofTask;
    }

    /// Returns the names of all volumes that services mount, with template placeholders unexpanded.
    Set<String> volumeNames() {
        return services.values().stream()
                .flatMap(service -> SwarmVolumes.mountedVolumeNames(service.tree("Spec")).stream())
                .collect(Collectors.toSet());
    }

    /// Returns the name of the network that a service's attachment refers to; an empty string if unknown.
    String networkName(JsonObject attachment) {
        return networkNames.getOrDefault(attachment.text("Target"), "");
    }

    /// Returns a node's hostname, or an empty string for a removed node.
    String hostname(String nodeId) {
        return nodes.stream()
                .filter(node -> node.text("ID").equals(nodeId))
                .map(Inventory::hostnameOf)
                .findFirst()
                .orElse("");
    }

    static String hostnameOf(JsonObject node) {
        return node.text("Description.Hostname");
    }

    /// Returns the ready node with this hostname; empty if there is no such node, or several.
    Optional<JsonObject> readyNode(String hostname) {
        List<JsonObject> named = nodes.stream()
                .filter(node -> isReady(node) && hostnameOf(node).equals(hostname))
                .toList();
        return named.size() == 1 ? Optional.of(named.getFirst()) : Optional.empty();
    }

    static boolean isReady(JsonObject node) {
        return node.text("Status.State").equals("ready");
    }

    /// Removes all temporary helper services, including leftovers of a killed command.
    static void removeTemporary(EngineClient engine) throws IOException {
        for (JsonObject service :
                engine.list(RequestPath.of(Operation.SERVICE_LIST).filter("label", TEMPORARY_LABEL))) {
            engine.delete(Operation.SERVICE_REMOVE, service.text("ID"));
        }
    }
}
