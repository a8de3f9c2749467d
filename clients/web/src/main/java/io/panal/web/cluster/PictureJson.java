package io.panal.web.cluster;

import io.panal.api.condition.ServiceCondition;
import io.panal.api.model.Label;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.NetworkView;
import io.panal.client.view.NodeView;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskSpecView;
import io.panal.client.view.TaskView;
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
    static Map<String, ObjectNode> nodes(List<NodeView> listed) {
        return byId(listed.stream().map(PictureJson::node).toList());
    }

    /// Converts a node from the Engine API to the dashboard's JSON.
    private static ObjectNode node(NodeView node) {
        ObjectNode json = object(node.id(), node.hostname());
        json.put("role", node.role());
        json.put("leader", node.isLeader());
        json.put("state", node.state());
        json.put("availability", node.availability());
        json.put("reachability", node.reachability());
        json.put("address", node.address());
        json.put("cpus", node.nanoCpus() / 1e9);
        json.put("memory", node.memoryBytes());
        json.put("version", node.engineVersion());
        ObjectNode labels = json.putObject("labels");
        new TreeMap<>(node.labels()).forEach(labels::put);
        return json;
    }

    /// Converts a service of the Engine API and the service's condition to the dashboard's JSON.
    ///
    /// @param networks the networks from [#networks], because a service may refer to a network by name
    static ObjectNode service(
            ServiceView service, ServiceCondition condition, List<ListedTask> tasks, Map<String, ObjectNode> networks) {
        ObjectNode json = object(service.id(), service.name());
        json.put("stack", service.labels().getOrDefault(STACK_LABEL, ""));
        Optional<String> name = service.mode().map().keySet().stream().findFirst();
        json.put("mode", name.map(PictureJson::mode).orElse("replicated"));
        json.put("wanted", condition.desired());
        json.put("running", condition.running());
        json.put("completed", condition.completed());
        json.put("condition", condition.state().word());
        json.set(
                "failures",
                condition.failures().map(failures -> failures(failures, tasks)).orElse(null));
        json.put("image", withoutDigest(service.image()));
        ArrayNode ports = json.putArray("ports");
        for (PortView port : service.ports()) {
            ports.addObject()
                    .put("published", port.publishedPort())
                    .put("target", port.targetPort())
                    .put("protocol", port.protocol());
        }
        ArrayNode joined = json.putArray("networks");
        for (TaskSpecView.Attachment network : service.spec().networks()) {
            joined.add(resolveNetworkId(network.target(), networks));
        }
        json.put("update", service.updateStateWord());
        json.put("updateMessage", service.updateMessage());
        ReasonJson.put(json, "updateReason", service.updateMessage());
        json.put("updatedAt", service.updatedAt());
        if (service.hasUpdatedBy()) {
            json.put("updatedBy", service.updatedBy());
        }
        if (service.labels().containsKey(Label.SCALE_MAX.key())) {
            json.put("scalesByLoad", true);
        }
        json.put("canRollBack", service.hasPreviousSpec());
        ContainerSpecView container = service.spec().containerSpec();
        json.set("secrets", names(container.secrets().stream().map(ContainerSpecView.Reference::secretName)));
        json.set("configs", names(container.configs().stream().map(ContainerSpecView.Reference::configName)));
        json.set(
                "volumes",
                names(container.mounts().stream().filter(PictureJson::isVolume).map(MountView::source)));
        return json;
    }

    /// Returns whether a service's mount has the type `volume` or `cluster`.
    private static boolean isVolume(MountView mount) {
        return mount.type().equals("volume") || mount.type().equals("cluster");
    }

    /// Collects the distinct, non-empty values of the field `member` into a JSON array.
    private static ArrayNode names(Stream<String> all) {
        ArrayNode names = JsonNodeFactory.instance.arrayNode();
        all.filter(name -> !name.isEmpty()).distinct().forEach(names::add);
        return names;
    }

    /// Converts a summary of a service's failed tasks to the dashboard's JSON.
    private static ObjectNode failures(ServiceCondition.Failures failures, List<ListedTask> tasks) {
        Optional<ListedTask> last =
                tasks.stream().filter(task -> task.id().equals(failures.task())).findFirst();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("count", failures.count());
        json.put("atLeast", failures.isAtLeast());
        json.put("at", failures.at().toString());
        json.put("task", last.map(ListedTask::id).orElse(""));
        json.putNull("exit");
        last.ifPresent(task -> task.exitCode().ifPresent(status -> json.put("exit", status)));
        json.put("error", last.map(ListedTask::error).orElse(""));
        last.ifPresent(task -> ReasonJson.put(json, "errorReason", task.error()));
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
    static Map<String, ObjectNode> tasks(ServiceView service, Collection<ListedTask> tasks, DownNodes down) {
        List<ListedTask> visibleTasks = new ArrayList<>();
        // A job counts its slots from 0, which the API leaves out.
        boolean isNumbered = service.spec().mode().isReplicatedJob();
        Map<String, List<ListedTask>> slots = new LinkedHashMap<>();
        for (ListedTask task : tasks) {
            long number = task.json().slot();
            slots.computeIfAbsent(
                            isNumbered || number > 0 ? Long.toString(number) : task.node(), _ -> new ArrayList<>())
                    .add(task);
        }
        for (List<ListedTask> slot : slots.values()) {
            slot.sort(ListedTask.NEWEST_FIRST);
            List<ListedTask> current =
                    slot.stream().filter(task -> !task.hasEnded()).toList();
            visibleTasks.addAll(current);
            if (current.isEmpty() && slot.getFirst().hasEndedByItself()) {
                visibleTasks.add(slot.getFirst());
            }
        }
        return byId(visibleTasks.stream().map(task -> task(task, down)).toList());
    }

    /// Converts a task from the Engine API to the dashboard's JSON.
    static ObjectNode task(ListedTask listed, DownNodes down) {
        TaskView task = listed.json();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("id", task.id());
        json.put("service", task.serviceId());
        json.put("slot", task.slot());
        json.put("node", task.nodeId());
        json.put("state", listed.state());
        json.put("wanted", task.desiredStateWord());
        json.put("image", withoutDigest(task.spec().image()));
        json.put("health", health(task));
        json.put("since", task.sinceText());
        json.put("message", task.message());
        json.put("error", listed.error());
        ReasonJson.put(json, "errorReason", listed.error());
        json.putNull("exit");
        listed.exitCode().ifPresent(status -> json.put("exit", status));
        json.put("createdAt", task.createdAtText());
        json.put("stranded", down.isStranded(listed));
        return json;
    }

    /// Derives a task's health from the state: `starting`, `healthy`, or empty if unknown.
    ///
    /// In a swarm, a task is running once the health check has succeeded, and ends if the check fails. The API
    /// does not report checks that are defined only in the image.
    private static String health(TaskView task) {
        List<String> test = task.spec().containerSpec().healthcheckTest();
        if (test.isEmpty() || test.getFirst().equals("NONE")) {
            return "";
        }
        return switch (task.stateWord()) {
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
    static Map<String, ObjectNode> networks(List<NetworkView> listed) {
        return byId(listed.stream()
                .filter(network -> network.scope().equals("swarm"))
                .map(PictureJson::network)
                .toList());
    }

    /// Converts a network from the Engine API to the dashboard's JSON.
    private static ObjectNode network(NetworkView network) {
        ObjectNode json = object(network.id(), network.name());
        json.put("driver", network.driver());
        json.put("scope", network.scope());
        List<NetworkView.Range> pools = network.subnets();
        json.put("subnet", pools.isEmpty() ? "" : pools.getFirst().subnet());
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
