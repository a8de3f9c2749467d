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

/// Converts the Engine API's lists into a picture's objects.
final class PictureJson {
    private static final String STACK = "com.docker.stack.namespace";

    private PictureJson() {}

    static Map<String, ObjectNode> nodes(List<JsonObject> listed) {
        return byId(listed.stream().map(PictureJson::node).toList());
    }

    private static ObjectNode node(JsonObject node) {
        ObjectNode drawn = object(node.text("ID"), node.text("Description.Hostname"));
        drawn.put("role", node.text("Spec.Role"));
        drawn.put("leader", node.isTrue("ManagerStatus.Leader"));
        drawn.put("state", node.text("Status.State"));
        drawn.put("availability", node.text("Spec.Availability"));
        drawn.put("reachability", node.text("ManagerStatus.Reachability"));
        drawn.put("address", node.text("Status.Addr"));
        drawn.put("cpus", node.number("Description.Resources.NanoCPUs") / 1e9);
        drawn.put("memory", node.number("Description.Resources.MemoryBytes"));
        drawn.put("version", node.text("Description.Engine.EngineVersion"));
        ObjectNode labels = drawn.putObject("labels");
        new TreeMap<>(node.strings("Spec.Labels")).forEach(labels::put);
        return drawn;
    }

    /// @param networks the networks from [#networks], because a service may refer to one by its name
    static ObjectNode service(JsonObject service, ServiceHealth health, Map<String, ObjectNode> networks) {
        ObjectNode drawn = object(service.text("ID"), service.text("Spec.Name"));
        drawn.put("stack", service.strings("Spec.Labels").getOrDefault(STACK, ""));
        Optional<String> name =
                service.tree("Spec.Mode").map().keySet().stream().findFirst();
        drawn.put("mode", name.map(PictureJson::mode).orElse("replicated"));
        drawn.put("wanted", health.desiredCount());
        drawn.put("running", health.runningCount());
        drawn.put("completed", health.completedCount());
        drawn.put("condition", health.condition().apiName());
        drawn.set("failures", health.failures().map(PictureJson::failures).orElse(null));
        drawn.put("image", withoutDigest(service.text("Spec.TaskTemplate.ContainerSpec.Image")));
        ArrayNode ports = drawn.putArray("ports");
        for (JsonObject port : service.trees("Endpoint.Ports")) {
            ports.addObject()
                    .put("published", port.number("PublishedPort"))
                    .put("target", port.number("TargetPort"))
                    .put("protocol", port.text("Protocol"));
        }
        ArrayNode joined = drawn.putArray("networks");
        for (JsonObject network : service.trees("Spec.TaskTemplate.Networks")) {
            joined.add(resolveNetworkId(network.text("Target"), networks));
        }
        drawn.put("update", service.text("UpdateStatus.State"));
        drawn.put("updateMessage", service.text("UpdateStatus.Message"));
        drawn.put("updatedAt", service.text("UpdatedAt"));
        if (service.has("UpdatedBy")) {
            drawn.put("updatedBy", service.text("UpdatedBy"));
        }
        if (service.strings("Spec.Labels").containsKey(Label.SCALE_MAX.key())) {
            drawn.put("scalesByLoad", true);
        }
        drawn.put("canRollBack", service.has("PreviousSpec"));
        JsonObject container = service.tree("Spec.TaskTemplate.ContainerSpec");
        drawn.set("secrets", names(container.trees("Secrets").stream(), "SecretName"));
        drawn.set("configs", names(container.trees("Configs").stream(), "ConfigName"));
        drawn.set("volumes", names(container.trees("Mounts").stream().filter(PictureJson::isVolume), "Source"));
        return drawn;
    }

    private static boolean isVolume(JsonObject mount) {
        return mount.text("Type").equals("volume") || mount.text("Type").equals("cluster");
    }

    private static ArrayNode names(Stream<JsonObject> objects, String member) {
        ArrayNode names = JsonNodeFactory.instance.arrayNode();
        objects.map(object -> object.text(member))
                .filter(name -> !name.isEmpty())
                .distinct()
                .forEach(names::add);
        return names;
    }

    private static ObjectNode failures(ServiceHealth.Failures failures) {
        ObjectNode drawn = JsonNodeFactory.instance.objectNode();
        drawn.put("count", failures.count());
        drawn.put("atLeast", failures.isAtLeast());
        drawn.put("at", failures.at().toString());
        drawn.put("task", failures.last().map(ListedTask::id).orElse(""));
        drawn.putNull("exit");
        failures.last().ifPresent(task -> task.exitCode().ifPresent(status -> drawn.put("exit", status)));
        drawn.put("error", failures.last().map(ListedTask::error).orElse(""));
        return drawn;
    }

    /// `ReplicatedJob` becomes `replicated-job`, similar to `docker service ls`.
    private static String mode(String name) {
        return switch (name) {
            case "Global" -> "global";
            case "GlobalJob" -> "global-job";
            case "ReplicatedJob" -> "replicated-job";
            default -> "replicated";
        };
    }

    private static String resolveNetworkId(String target, Map<String, ObjectNode> networks) {
        return networks.containsKey(target)
                ? target
                : networks.values().stream()
                        .filter(network -> network.path("name").asString().equals(target))
                        .map(network -> network.path("id").asString())
                        .findFirst()
                        .orElse(target);
    }

    /// A service's current and future tasks. A slot without one shows the last task that ended on its own.
    static Map<String, ObjectNode> tasks(JsonObject service, Collection<ListedTask> tasks, DownNodes down) {
        List<ListedTask> shown = new ArrayList<>();
        for (TaskSlot slot : TaskSlot.of(service, tasks)) {
            List<ListedTask> current =
                    slot.tasks().stream().filter(task -> !task.hasEnded()).toList();
            shown.addAll(current);
            if (current.isEmpty() && slot.tasks().getFirst().hasEndedByItself()) {
                shown.add(slot.tasks().getFirst());
            }
        }
        return byId(shown.stream().map(task -> task(task, down)).toList());
    }

    static ObjectNode task(ListedTask listed, DownNodes down) {
        JsonObject task = listed.json();
        ObjectNode drawn = JsonNodeFactory.instance.objectNode();
        drawn.put("id", task.text("ID"));
        drawn.put("service", task.text("ServiceID"));
        drawn.put("slot", task.number("Slot"));
        drawn.put("node", task.text("NodeID"));
        drawn.put("state", task.text("Status.State"));
        drawn.put("wanted", task.text("DesiredState"));
        drawn.put("image", withoutDigest(task.text("Spec.ContainerSpec.Image")));
        drawn.put("health", health(task));
        drawn.put("since", task.text("Status.Timestamp"));
        drawn.put("message", task.text("Status.Message"));
        drawn.put("error", listed.error());
        drawn.putNull("exit");
        listed.exitCode().ifPresent(status -> drawn.put("exit", status));
        drawn.put("createdAt", task.text("CreatedAt"));
        drawn.put("stranded", down.isStranded(listed));
        return drawn;
    }

    /// In a swarm a task is running once its health check has succeeded, and ends if the check fails. The API does
    /// not report checks that are defined only in the image.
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

    /// Without the digest that the client adds, because people know an image by its tag.
    private static String withoutDigest(String reference) {
        int digest = reference.indexOf('@');
        return digest > 0 ? reference.substring(0, digest) : reference;
    }

    static Map<String, ObjectNode> networks(List<JsonObject> listed) {
        return byId(listed.stream()
                .filter(network -> network.text("Scope").equals("swarm"))
                .map(PictureJson::network)
                .toList());
    }

    private static ObjectNode network(JsonObject network) {
        ObjectNode drawn = object(network.text("Id"), network.text("Name"));
        drawn.put("driver", network.text("Driver"));
        drawn.put("scope", network.text("Scope"));
        List<JsonObject> pools = network.trees("IPAM.Config");
        drawn.put("subnet", pools.isEmpty() ? "" : pools.getFirst().text("Subnet"));
        return drawn;
    }

    private static ObjectNode object(String id, String name) {
        return JsonNodeFactory.instance.objectNode().put("id", id).put("name", name);
    }

    private static Map<String, ObjectNode> byId(List<ObjectNode> drawn) {
        Map<String, ObjectNode> objects = new LinkedHashMap<>();
        drawn.forEach(object -> objects.put(object.path("id").asString(), object));
        return objects;
    }
}
