package io.panal.node.work;

import io.panal.core.agent.Assignment;
import io.panal.core.codec.Codec;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.PortConfig;
import io.panal.core.model.ServiceExtensions.Hooks;
import io.panal.core.model.Task;
import io.panal.core.model.TaskExtensions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Facts about a task and its service that its container stores, for clients that inspect the container through this
/// node's Engine API: `{"Task": {"Image": ..., "ExposedPorts": ..., "HostConfig": ..., "Networks": ...}}`, with the
/// API's own keys.
final class TaskDetails {
    private static final int SHORT_ID = 12;
    private static final String PORTS = "TaskPorts";
    private static final String HOOKS = "TaskHooks";

    private TaskDetails() {}

    /// @param networks names of networks by id; a network that is missing is shown by its id
    static String text(Assignment order, String containerId, String hostname, Map<String, String> networks) {
        ContainerSpec spec = order.spec().containerSpec().orElseThrow();
        ObjectNode details = object();
        ObjectNode task = details.putObject("Task");
        task.put("Image", spec.image());
        ObjectNode exposed = task.putObject("ExposedPorts");
        ObjectNode host = task.putObject("HostConfig");
        order.extensions()
                .map(own -> Codec.JSON.tree(own.host()))
                .ifPresent(wishes -> host.setAll((ObjectNode) wishes));
        ObjectNode bindings = host.putObject("PortBindings");
        for (PortConfig port : order.hostPorts()) {
            String key = "%d/%s".formatted(port.targetPort(), port.protocol().word());
            exposed.putObject(key);
            bindings.withArrayProperty(key)
                    .addObject()
                    .put("HostIp", "")
                    .put("HostPort", String.valueOf(port.publishedPort()));
        }
        if (!order.hostPorts().isEmpty()) {
            details.set(PORTS, Codec.JSON.tree(order.hostPorts()));
        }
        Hooks hooks = order.extensions().map(TaskExtensions::hooks).orElse(Hooks.NONE);
        if (!hooks.equals(Hooks.NONE)) {
            details.set(HOOKS, Codec.JSON.tree(hooks));
        }
        if (!spec.mounts().isEmpty()) {
            host.set("Mounts", Codec.JSON.tree(spec.mounts()));
        }
        spec.dnsConfig().ifPresent(dns -> {
            list(host, "Dns", dns.nameservers());
            list(host, "DnsSearch", dns.search());
            list(host, "DnsOptions", dns.options());
        });
        list(
                host,
                "ExtraHosts",
                spec.hosts().stream().map(TaskDetails::extraHost).toList());
        task.set("Networks", networks(order, List.of(containerId.substring(0, SHORT_ID), hostname), networks));
        return new String(Codec.JSON.write(details), StandardCharsets.UTF_8);
    }

    /// Returns the published ports of this node that lead to a task's container, with their assigned numbers.
    ///
    /// @param details result of [#text]
    static List<PortConfig> ports(String details) {
        // Panal's first releases stored only the image's name, later ones only the port bindings.
        if (!details.startsWith("{")) {
            return List.of();
        }
        JsonNode tree = Codec.JSON.parse(details.getBytes(StandardCharsets.UTF_8));
        if (tree.has(PORTS)) {
            return tree.path(PORTS)
                    .valueStream()
                    .map(port -> Codec.JSON.bind(port, PortConfig.class))
                    .toList();
        }
        return tree.path("Task").path("HostConfig").path("PortBindings").properties().stream()
                .flatMap(entry -> entry.getValue().valueStream().map(binding -> bound(entry.getKey(), binding)))
                .toList();
    }

    /// Whether a container's details are a result of [#text], whose first key no other details begin with.
    static boolean isOfTask(String details) {
        return details.startsWith("{\"Task\":");
    }

    /// Checks cheaply whether there may be hooks: most tasks have none, and many start at once.
    static boolean hasHooks(String details) {
        return details.contains('"' + HOOKS + '"');
    }

    /// Returns the hooks: commands that run before and after the container's start, and before its stop.
    ///
    /// @param details result of [#text]
    static Hooks hooks(String details) {
        JsonNode hooks =
                Codec.JSON.parse(details.getBytes(StandardCharsets.UTF_8)).path(HOOKS);
        return hooks.isObject() ? Codec.JSON.bind(hooks, Hooks.class) : Hooks.NONE;
    }

    /// @param key `number/protocol`
    private static PortConfig bound(String key, JsonNode binding) {
        String[] port = key.split("/", 2);
        return new PortConfig(
                "",
                PortConfig.Protocol.of(port[1]),
                Integer.parseInt(port[0]),
                Integer.parseInt(binding.path("HostPort").asString("0")),
                PortConfig.PublishMode.HOST);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static void list(ObjectNode node, String key, List<String> words) {
        if (!words.isEmpty()) {
            node.set(key, Codec.JSON.tree(words));
        }
    }

    /// Converts `address name`, as in a spec, to `name:address`.
    private static String extraHost(String line) {
        String[] words = line.strip().split("\\s+", 2);
        return words.length == 2 ? words[1] + ":" + words[0] : line;
    }

    private static ObjectNode networks(Assignment order, List<String> aliases, Map<String, String> names) {
        Map<String, ObjectNode> sorted = new TreeMap<>();
        for (Task.Attachment attachment : order.attachments()) {
            if (attachment.addresses().isEmpty()) {
                continue;
            }
            ObjectNode network = object();
            String id = attachment.network().value();
            network.put("NetworkID", id);
            network.putObject("IPAMConfig")
                    .put("IPv4Address", attachment.addresses().getFirst().split("/", 2)[0]);
            network.set("Aliases", Codec.JSON.tree(aliases));
            sorted.put(names.getOrDefault(id, id), network);
        }
        ObjectNode networks = object();
        sorted.forEach(networks::set);
        return networks;
    }
}
