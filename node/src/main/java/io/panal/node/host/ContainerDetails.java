package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.NamesPlan;
import io.panal.containers.plan.NetworkPlan;
import io.panal.core.api.HostRequests;
import io.panal.core.codec.Codec;
import io.panal.core.host.ContainerConfig;
import io.panal.core.host.EndpointConfig;
import io.panal.core.host.HostConfig;
import io.panal.core.host.RestartPolicy;
import io.panal.network.local.LocalNetwork;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The request that created a container, stored with it as an object with `Config`, `HostConfig` and `Networks`.
///
/// A task's container stores facts about its service instead, in an object `Task` with `Image`, `ExposedPorts`,
/// `HostConfig` and `Networks`; its `config` is empty.
///
/// @param networks settings for networks of this host, by name
/// @param task empty for a user's own container
public record ContainerDetails(
        ContainerConfig config, HostConfig hostConfig, Map<String, EndpointConfig> networks, ObjectNode task) {
    private static final Duration STOP_GRACE = Duration.ofSeconds(10);
    private static final ContainerConfig NO_CONFIG =
            HostRequests.part(JsonNodeFactory.instance.objectNode(), ContainerConfig.class);
    private static final HostConfig NO_HOST_CONFIG =
            HostRequests.part(JsonNodeFactory.instance.objectNode(), HostConfig.class);

    /// A network of the swarm that a task is on.
    ///
    /// @param asked its settings in the API's format
    public record TaskNetwork(String id, String name, ObjectNode asked) {}

    /// The stored form.
    private record Networks(Map<String, EndpointConfig> networks) {}

    public ContainerDetails {
        networks = Collections.unmodifiableMap(new LinkedHashMap<>(networks));
    }

    /// Details of a user's own container.
    ContainerDetails(ContainerConfig config, HostConfig hostConfig, Map<String, EndpointConfig> networks) {
        this(config, hostConfig, networks, JsonNodeFactory.instance.objectNode());
    }

    public List<TaskNetwork> taskNetworks() {
        return task.path("Networks").properties().stream()
                .filter(entry -> entry.getValue() instanceof ObjectNode)
                .map(entry -> new TaskNetwork(
                        entry.getValue().path("NetworkID").asString(""),
                        entry.getKey(),
                        entry.getValue() instanceof ObjectNode own ? own : JsonNodeFactory.instance.objectNode()))
                .toList();
    }

    /// Adds the network that the network mode names.
    public static ContainerDetails of(ContainerConfig config, HostConfig hostConfig) {
        var details = new ContainerDetails(config, hostConfig, Map.of());
        return details.isOnBridges() ? details.connected(details.network(), EndpointConfig.USUAL) : details;
    }

    /// The network that the network mode names.
    public String network() {
        String mode = networkMode();
        return mode.equals("default") ? LocalNetwork.DEFAULT : mode;
    }

    /// Whether a user created the container, not a service.
    public boolean isOfUser() {
        return !config.image().isEmpty();
    }

    /// Time between the stop signal and the kill: the container's own, otherwise Docker's ten seconds.
    public Duration stopGrace() {
        return config.command().stopTimeout().map(Duration::ofSeconds).orElse(STOP_GRACE);
    }

    /// Whether the container can join networks of this host: false if it shares a namespace or has no network.
    public boolean isOnBridges() {
        String mode = networkMode();
        return isOfUser() && !mode.equals("host") && !mode.equals("none") && !mode.startsWith("container:");
    }

    public List<EndpointSettings> endpoints() {
        return networks.entrySet().stream()
                .map(entry -> new EndpointSettings(entry.getKey(), entry.getValue()))
                .toList();
    }

    /// Adds a network, or changes the settings of one.
    public ContainerDetails connected(String network, EndpointConfig settings) {
        var next = new LinkedHashMap<String, EndpointConfig>(networks);
        next.put(network, settings);
        return new ContainerDetails(config, hostConfig, next);
    }

    public ContainerDetails disconnected(String network) {
        var next = new LinkedHashMap<String, EndpointConfig>(networks);
        next.remove(network);
        return new ContainerDetails(config, hostConfig, next);
    }

    /// Sets the host's ports, by the container's ports.
    ContainerDetails publishing(Map<String, List<HostConfig.PortBinding>> bindings) {
        return new ContainerDetails(config, hostConfig.publishing(bindings), networks);
    }

    /// Applies `docker update`; an empty policy and a quota of zero change nothing.
    public ContainerDetails updated(Optional<RestartPolicy> policy, long cpuQuota) {
        return new ContainerDetails(config, hostConfig.updated(policy, cpuQuota), networks);
    }

    /// Adds the user's own name settings.
    NamesPlan names(NamesPlan now) {
        HostConfig.Names names = hostConfig.names();
        return new NamesPlan(
                now.hostname(),
                now.domain(),
                ContainerCreation.hosts(names.extraHosts()),
                names.dns(),
                names.dnsSearch(),
                names.dnsOptions());
    }

    public static ContainerDetails of(Container container) {
        String text = container.plan().details();
        ObjectNode ofMode = ofTask(container.plan().host().network());
        if (!text.startsWith("{")) {
            return new ContainerDetails(
                    NO_CONFIG,
                    HostRequests.part(ofMode, HostConfig.class),
                    Map.of(),
                    text.isEmpty()
                            ? JsonNodeFactory.instance.objectNode()
                            : JsonNodeFactory.instance.objectNode().put("Image", text));
        }
        try {
            JsonNode tree = Codec.JSON.parse(text.getBytes(StandardCharsets.UTF_8));
            if (tree.path("Task") instanceof ObjectNode task) {
                ObjectNode host = task.path("HostConfig") instanceof ObjectNode own
                        ? own.deepCopy()
                        : JsonNodeFactory.instance.objectNode();
                host.setAll(ofMode);
                return new ContainerDetails(NO_CONFIG, HostRequests.part(host, HostConfig.class), Map.of(), task);
            }
            ContainerConfig config = HostRequests.part(tree.path("Config"), ContainerConfig.class);
            HostConfig host = HostRequests.part(tree.path("HostConfig"), HostConfig.class);
            return tree.has("Networks")
                    ? new ContainerDetails(
                            config,
                            host,
                            HostRequests.part(tree, Networks.class).networks())
                    : of(config, host);
        } catch (Codec.Malformed notOurs) {
            return new ContainerDetails(NO_CONFIG, NO_HOST_CONFIG, Map.of());
        }
    }

    private static ObjectNode ofTask(NetworkPlan network) {
        return switch (network) {
            case NetworkPlan.Host _ -> JsonNodeFactory.instance.objectNode().put("NetworkMode", "host");
            case NetworkPlan.Isolated _, NetworkPlan.Joined _ -> JsonNodeFactory.instance.objectNode();
        };
    }

    public String text() {
        ObjectNode tree = JsonNodeFactory.instance.objectNode();
        tree.set("Config", Codec.JSON.tree(config));
        tree.set("HostConfig", Codec.JSON.tree(hostConfig));
        tree.set("Networks", Codec.JSON.tree(networks));
        return tree.toString();
    }

    /// The image as a user would write it.
    public static String image(Container container) {
        ContainerDetails own = of(container);
        String asked = own.task().isEmpty()
                ? own.config().image()
                : own.task().path("Image").asString("");
        return asked.isEmpty() ? ImageNames.brief(container.plan().image()) : asked;
    }

    RestartPolicy restartPolicy() {
        return hostConfig.restartPolicy().orElse(new RestartPolicy("", 0));
    }

    public boolean isAutoRemoved() {
        return hostConfig.autoRemove();
    }

    public boolean isStdinOnce() {
        return config.streams().stdinOnce();
    }

    /// The mode in `-v SOURCE:TARGET[:MODE]`; empty for mounts given in another form.
    public Optional<String> modeOf(String target) {
        return hostConfig.files().binds().stream()
                .map(bind -> bind.split(":", 3))
                .filter(parts -> parts.length > 1 && parts[1].equals(target))
                .map(parts -> parts.length == 3 ? parts[2] : "")
                .findFirst();
    }

    /// The network mode as the API shows it: the default network by its name, except for tasks.
    public String shownMode() {
        return isOfUser() && networkMode().equals("default") ? LocalNetwork.DEFAULT : networkMode();
    }

    public String networkMode() {
        String mode = hostConfig.namespaces().networkMode();
        return mode.isEmpty() ? "default" : mode;
    }
}
