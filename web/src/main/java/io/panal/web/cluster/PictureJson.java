package io.panal.web.cluster;

import io.panal.client.json.JsonObject;
import io.panal.core.model.Label;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Converts objects of the Engine API to the JSON objects of the dashboard's [Picture].
final class PictureJson {
    /// Docker's label with the name of a service's stack.
    static final String STACK_LABEL = "com.docker.stack.namespace";

    private PictureJson() {}

    /// Converts the Engine API's node list to the dashboard's JSON, by node ID.
    static Map<String, ObjectNode> nodes(List<JsonObject> listed) {
        return byId(listed.stream().map(PictureJson::node).toList());
    }

    /// Converts a node from the Engine API to the dashboard's JSON.
    private static ObjectNode node(JsonObject node) {
        ObjectNode json = object(node.text("ID"), node.text("Description.Hostname"));
        json.put("role", node.text("Spec.Role"));
        json.put("leader", node.isTrue("ManagerStatus.Leader"));
        json.put("state", node.text("Status.State"));
        json.put("availability", node.text("Spec.Availability"));
        json.put("reachability", node.text("ManagerStatus.Reachability"));
        json.put("address", node.text("Status.Addr"));
        json.put("cpus", node.number("Description.Resources.NanoCPUs") / 1e9);
        json.put("memory", node.number("Description.Resources.MemoryBytes"));
        json.put("version", node.text("Description.Engine.EngineVersion"));
        ObjectNode labels = json.putObject("labels");
        new TreeMap<>(node.strings("Spec.Labels")).forEach(labels::put);
        return json;
    }

    /// Converts a service of the Engine API and the service's health to the dashboard's JSON.
    ///
    /// @param networks the networks from [#networks], because a service may refer to a network by name
    static ObjectNode service(JsonObject service, ServiceHealth health, Map<String, ObjectNode> networks) {
        ObjectNode json = object(service.text("ID"), service.text("Spec.Name"));
        json.put("stack", service.strings("Spec.Labels").getOrDefault(STACK_LABEL, ""));
        Optional<String> name =
                service.tree("Spec.Mode").map().keySet().stream().findFirst();
        json.put("mode", name.map(PictureJson::mode).orElse("replicated"));
        json.put("wanted", health.desiredCount());
        json.put("running", health.runningCount());
        json.put("completed", health.completedCount());
        json.put("condition", health.condition().apiName());
        json.set("failures", health.failures().map(PictureJson::failures).orElse(null));
        json.put("image", withoutDigest(service.text("Spec.TaskTemplate.ContainerSpec.Image")));
        ArrayNode ports = json.putArray("ports");
        for (JsonObject port : service.trees("Endpoint.Ports")) {
            ports.addObject()
                    .put("published", port.number("PublishedPort"))
                    .put("target", port.number("TargetPort"))
                    .put("protocol", port.text("Protocol"));
        }
        ArrayNode joined = json.putArray("networks");
        for (JsonObject network : service.trees("Spec.TaskTemplate.Networks")) {
            joined.add(resolveNetworkId(network.text("Target"), networks));
        }
        json.put("update", service.text("UpdateStatus.State"));
        json.put("updateMessage", service.text("UpdateStatus.Message"));
        json.put("updatedAt", service.text("UpdatedAt"));
        if (service.has("UpdatedBy")) {
            json.put("updatedBy", service.text("UpdatedBy"));
        }
        if (service.strings("Spec.Labels").containsKey(Label.SCALE_MAX.key())) {
            json.put("scalesByLoad", true);
        }
        json.put("canRollBack", service.has("PreviousSpec"));
        JsonObject container = service.tree("Spec.TaskTemplate.ContainerSpec");
        json.set("secrets", names(container.trees("Secrets").stream(), "SecretName"));
        json.set("configs", names(container.trees("Configs").stream(), "ConfigName"));
        json.set("volumes", names(container.trees("Mounts").stream().filter(PictureJson::isVolume), "Source"));
        return json;
    }

    /// Returns whether a service's mount has the type `volume` or `cluster`.
    private static boolean isVolume(JsonObject mount) {
        return mount.text("Type").equals("volume") || mount.text("Type").equals("cluster");
    }

    /// Collects the distinct, non-empty values of the field `member` into a JSON array.
    private static ArrayNode names(Stream<JsonObject> objects, String member) {
        ArrayNode names = JsonNodeFactory.instance.arrayNode();
        objects.map(object -> object.text(member))
                .filter(name -> !name.isEmpty())
                .distinct()
                .forEach(names::add);
        return names;
    }

    /// Converts a summary of a service's failed tasks to the dashboard's JSON.
    private static ObjectNode failures(ServiceHealth.Failures failures) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("count", failures.count());
        json.put("atLeast", failures.isAtLeast());
        json.put("at", failures.at().toString());
        json.put("task", failures.last().map(ListedTask::id).orElse(""));
        json.putNull("exit");
        failures.last().ifPresent(task -> task.exitCode().ifPresent(status -> json.put("exit", status)));
        json.put("error", failures.last().map(ListedTask::error).orElse(""));
        return json;
    }

    /// Converts the API's name of a service mode for display: `ReplicatedJob` becomes `replicated-job`, similar to
    /// `docker service ls`.
    private static String mode(String name) {
        return switch (name) {
            case "Global" -> "global";
            case "GlobalJob" -> "global-job";
            case "ReplicatedJob" -> "replicated-job";
            default -> "replicated";
        };
    }

    /// Resolves a network's name or ID to the ID. Returns an unknown `target` unchanged.
    private static String resolveNetworkId(String target, Map<String, ObjectNode> networks) {
        return networks.containsKey(target)
                ? target
                : networks.values().stream()
                        .filter(network -> network.path("name").asString().equals(target))
                        .map(network -> network.path("id").asString())
                        .findFirst()
                        .orElse(target);
    }

    /// Returns the dashboard's JSON for a service's running and pending tasks, by ID. A slot without such a task
    /// shows the newest task, if that task ended without being stopped.
    static Map<String, ObjectNode> tasks(JsonObject service, Collection<ListedTask> tasks, DownNodes down) {
        List<ListedTask> visibleTasks = new ArrayList<>();
        for (TaskSlot slot : TaskSlot.of(service, tasks)) {
            List<ListedTask> current =
                    slot.tasks().stream().filter(task -> !task.hasEnded()).toList();
            visibleTasks.addAll(current);
            if (current.isEmpty() && slot.tasks().getFirst().hasEndedByItself()) {
                visibleTasks.add(slot.tasks().getFirst());
            }
        }
        return byId(visibleTasks.stream().map(task -> task(task, down)).toList());
    }

    /// Converts a task from the Engine API to the dashboard's JSON.
    static ObjectNode task(ListedTask listed, DownNodes down) {
        JsonObject task = listed.json();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("id", task.text("ID"));
        json.put("service", task.text("ServiceID"));
        json.put("slot", task.number("Slot"));
        json.put("node", task.text("NodeID"));
        json.put("state", listed.state());
        json.put("wanted", task.text("DesiredState"));
        json.put("image", withoutDigest(task.text("Spec.ContainerSpec.Image")));
        json.put("health", health(task));
        json.put("since", task.text("Status.Timestamp"));
        json.put("message", task.text("Status.Message"));
        json.put("error", listed.error());
        json.putNull("exit");
        listed.exitCode().ifPresent(status -> json.put("exit", status));
        json.put("createdAt", task.text("CreatedAt"));
        json.put("stranded", down.isStranded(listed));
        return json;
    }

    /// Derives a task's health from the state: `starting`, `healthy`, or empty if unknown.
    ///
    /// In a swarm, a task is running once the health check has succeeded, and ends if the check fails. The API
    /// does not report checks that are defined only in the image.
    private static String health(JsonObject task) {
        List<String> test = task.texts("Spec.ContainerSpec.Healthcheck.Test");
        if (test.isEmpty() || test.getFirst().equals("NONE")) {
            return "";
        }
        return switch (task.text("Status.State")) {
            case "starting" -> "starting";
            case "running" -> "healthy";
            default -> "";
        };
    }

    /// Returns an image reference without the digest that the client adds, because users recognize an image by the
    /// tag.
    private static String withoutDigest(String reference) {
        int digest = reference.indexOf('@');
        return digest > 0 ? reference.substring(0, digest) : reference;
    }

    /// Converts the swarm-scoped networks of an Engine API list to the dashboard's JSON, by ID.
    static Map<String, ObjectNode> networks(List<JsonObject> listed) {
        return byId(listed.stream()
                .filter(network -> network.text("Scope").equals("swarm"))
                .map(PictureJson::network)
                .toList());
    }

    /// Converts a network from the Engine API to the dashboard's JSON.
    private static ObjectNode network(JsonObject network) {
        ObjectNode json = object(network.text("Id"), network.text("Name"));
        json.put("driver", network.text("Driver"));
        json.put("scope", network.text("Scope"));
        List<JsonObject> pools = network.trees("IPAM.Config");
        json.put("subnet", pools.isEmpty() ? "" : pools.getFirst().text("Subnet"));
        return json;
    }

    /// Creates a JSON object with the fields `id` and `name`.
    private static ObjectNode object(String id, String name) {
        return JsonNodeFactory.instance.objectNode().put("id", id).put("name", name);
    }

    /// Indexes JSON objects by the field `id`, in the given order.
    private static Map<String, ObjectNode> byId(List<ObjectNode> drawn) {
        Map<String, ObjectNode> objects = new LinkedHashMap<>();
        drawn.forEach(object -> objects.put(object.path("id").asString(), object));
        return objects;
    }
}
