package io.panal.node.engine.networks;

import io.panal.core.host.EndpointConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/// Keeps a container's aliases and addresses while compose replaces one of its networks.
///
/// Compose 5.5 disconnects the container and connects it to the new network without any settings
/// (`findings/docker-compose-drops-aliases-with-a-network.sh`). Memory is enough, because one run of compose takes
/// both steps: a later run does not connect the container.
final class ComposeEndpoints {
    /// Limits the remembered endpoints, because most disconnected containers never return.
    private static final int ENDPOINTS_MAX = 1024;

    private final SequencedMap<Key, Endpoint> disconnected = new LinkedHashMap<>();

    /// A network that compose has created.
    ///
    /// @param key the network's key in the compose file, which its replacement has too
    record Network(String id, String project, String key) {
        /// Reads compose's labels; empty for a network that lacks them.
        static Optional<Network> of(String id, Map<String, String> labels) {
            String project = labels.get("com.docker.compose.project");
            String key = labels.get("com.docker.compose.network");
            return project == null || key == null ? Optional.empty() : Optional.of(new Network(id, project, key));
        }
    }

    /// Identifies a container's endpoint across replacements of its network.
    private record Key(String containerId, String project, String networkKey) {}

    /// The settings that a container had on a network.
    private record Endpoint(String networkId, EndpointConfig settings) {}

    /// Remembers the settings with which a container leaves a network.
    synchronized void remember(String containerId, Network network, EndpointConfig settings) {
        disconnected.putLast(
                new Key(containerId, network.project(), network.key()), new Endpoint(network.id(), settings));
        if (disconnected.size() > ENDPOINTS_MAX) {
            disconnected.pollFirstEntry();
        }
    }

    /// Returns the container's settings on the network that this one replaces; empty if it replaces none.
    synchronized Optional<EndpointConfig> findPrevious(String containerId, Network network) {
        return Optional.ofNullable(disconnected.get(new Key(containerId, network.project(), network.key())))
                .filter(endpoint -> !endpoint.networkId().equals(network.id()))
                .map(Endpoint::settings);
    }
}
