package io.panal.node.host;

import io.panal.containers.plan.Container;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.network.local.NetworkIds;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Tracks the networks for which a container's `connect` event was published, in order to publish the matching
/// `disconnect` events.
///
/// Used only by [ContainerEventPublisher], on the thread of the container listener.
public final class ConnectEvents {
    /// Receives the network events for `docker events`.
    private final EventFeed feed;
    /// The connected networks, by container ID and network ID.
    private final Map<String, Map<String, ConnectedNetwork>> networksByContainer = new HashMap<>();

    /// A network that a container is connected to, as network events describe the network.
    ///
    /// @param type the driver, such as `bridge` or `overlay`
    public record ConnectedNetwork(String id, String name, String type) {}

    ConnectEvents(EventFeed feed) {
        this.feed = feed;
    }

    /// Builds the Docker event for a container's network `connect` or `disconnect`.
    static EngineEvent event(ConnectedNetwork network, String action, String container, Instant at) {
        var details = Map.of("container", container, "name", network.name(), "type", network.type());
        return new EngineEvent("network", action, network.id(), details, "local", at);
    }

    /// Records the networks of a container that was already running when the daemon started, without publishing
    /// events.
    void register(Container container, LocalNetworks local) {
        ContainerDetails details = ContainerDetails.of(container);
        taskNetworks(details).forEach(network -> add(container.id(), network));
        for (EndpointSettings endpoint : details.endpoints()) {
            local.find(endpoint.network())
                    .ifPresent(network ->
                            add(container.id(), new ConnectedNetwork(network.id(), network.name(), "bridge")));
        }
    }

    /// Publishes the `connect` events of a task's container that has started. For a user's container, these events
    /// were published before the start.
    void onContainerStarted(Container container, Instant at) {
        for (ConnectedNetwork network : taskNetworks(ContainerDetails.of(container))) {
            add(container.id(), network);
            feed.publish(event(network, "connect", container.id(), at));
        }
    }

    /// Returns a task's overlay networks, or else the default bridge; empty for host networking and non-task
    /// containers.
    private static List<ConnectedNetwork> taskNetworks(ContainerDetails details) {
        if (!details.isOfTask() || details.networkMode().equals("host")) {
            return List.of();
        }
        List<ConnectedNetwork> overlays = details.taskNetworks().stream()
                .map(network -> new ConnectedNetwork(network.id(), network.name(), "overlay"))
                .toList();
        // The default network may not exist yet; its name and id are always the same.
        var bridge = new ConnectedNetwork(NetworkIds.fromName(LocalNetwork.DEFAULT), LocalNetwork.DEFAULT, "bridge");
        return overlays.isEmpty() ? List.of(bridge) : overlays;
    }

    /// Updates a container's tracked networks after a `connect` or `disconnect` event. Other events are ignored.
    void onEventPublished(EngineEvent event) {
        String container = event.details().getOrDefault("container", "");
        if (!event.type().equals("network") || container.isEmpty()) {
            return;
        }
        ConnectedNetwork network = new ConnectedNetwork(
                event.id(),
                event.details().getOrDefault("name", ""),
                event.details().getOrDefault("type", ""));
        if (event.action().equals("connect")) {
            add(container, network);
        } else {
            networksByContainer.getOrDefault(container, new HashMap<>()).remove(network.id());
        }
    }

    /// Records that a container is connected to a network.
    private void add(String container, ConnectedNetwork network) {
        networksByContainer
                .computeIfAbsent(container, _ -> new LinkedHashMap<>())
                .put(network.id(), network);
    }

    /// Publishes a `disconnect` event for each network that a container is still connected to.
    void publishDisconnects(String container, Instant at) {
        Map<String, ConnectedNetwork> left = networksByContainer.remove(container);
        if (left != null) {
            left.values().forEach(network -> feed.publish(event(network, "disconnect", container, at)));
        }
    }
}
