package io.panal.node.engine.networks;

import io.panal.api.host.EndpointConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/// Preserves a container's aliases and addresses while Docker Compose replaces a network of the container.
///
/// Compose 5.5 disconnects the container, then connects the container to the new network without any settings,
/// so the container would lose its service's name. Nothing is persisted, because a single run of
/// Compose takes both steps: a later run does not connect the container.
final class ComposeEndpoints {
    /// Limits the cached endpoint settings, because most disconnected containers never reconnect.
    private static final int ENDPOINTS_MAX = 1024;

    /// Preserves containers' aliases and addresses while Docker Compose replaces a network. Holds the settings of
    /// the disconnected endpoints, oldest first.
    private final SequencedMap<Key, Endpoint> disconnected = new LinkedHashMap<>();

    /// A network that Docker Compose has created.
    ///
    /// @param key the network's key in the compose file, which stays the same when the network is replaced
    record Network(String id, String project, String key) {
        /// Reads the project and the network key from a network's Docker Compose labels. Returns empty if
        /// either label is missing.
        static Optional<Network> of(String id, Map<String, String> labels) {
            String project = labels.get("com.docker.compose.project");
            String key = labels.get("com.docker.compose.network");
            return project == null || key == null ? Optional.empty() : Optional.of(new Network(id, project, key));
        }
    }

    /// Identifies a container's attachment to a Compose network, and stays the same when Compose recreates the
    /// network.
    private record Key(String containerId, String project, String networkKey) {}

    /// The settings that a container had on a network.
    private record Endpoint(String networkId, EndpointConfig settings) {}

    /// Caches a container's endpoint settings on disconnection from a network, and evicts the oldest entry if the
    /// cache is full.
    synchronized void remember(String containerId, Network network, EndpointConfig settings) {
        disconnected.putLast(
                new Key(containerId, network.project(), network.key()), new Endpoint(network.id(), settings));
        if (disconnected.size() > ENDPOINTS_MAX) {
            disconnected.pollFirstEntry();
        }
    }

    /// Returns the aliases and addresses that a container had before Docker Compose recreated `network`; empty if
    /// the container was on no earlier version of the network.
    synchronized Optional<EndpointConfig> findPrevious(String containerId, Network network) {
        return Optional.ofNullable(disconnected.get(new Key(containerId, network.project(), network.key())))
                .filter(endpoint -> !endpoint.networkId().equals(network.id()))
                .map(Endpoint::settings);
    }
}
