package io.panal.containers.plan;

import io.panal.api.host.ContainerConfig;
import io.panal.api.host.EndpointConfig;
import io.panal.api.host.HostConfig;
import io.panal.core.engine.HostRequests;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;

/// The owner of a container, and the Engine API create request with all later updates.
///
/// @param networks the user's endpoint settings by network name; the daemon attaches other owners' containers
///     directly
/// @param chosenPorts all port bindings with the host ports of the last start; empty if the request leaves no port
///     to choose
public record ContainerOrigin(
        Owner owner,
        ContainerConfig config,
        HostConfig hostConfig,
        Map<String, EndpointConfig> networks,
        Optional<Map<String, List<HostConfig.PortBinding>>> chosenPorts) {
    /// The owner and create request of a default container: created by a user, with no options set.
    public static final ContainerOrigin PLAIN = new ContainerOrigin(
            new Owner.User(),
            HostRequests.readTrustedPart(JsonNodeFactory.instance.objectNode(), ContainerConfig.class),
            HostRequests.readTrustedPart(JsonNodeFactory.instance.objectNode(), HostConfig.class),
            Map.of());

    public ContainerOrigin {
        Objects.requireNonNull(owner);
        networks = Collections.unmodifiableMap(new LinkedHashMap<>(networks));
    }

    /// Creates the origin of a container that has not started yet, and so has no chosen host ports.
    public ContainerOrigin(
            Owner owner, ContainerConfig config, HostConfig hostConfig, Map<String, EndpointConfig> networks) {
        this(owner, config, hostConfig, networks, Optional.empty());
    }

    /// Returns the swarm task that owns the container; empty for any other owner.
    public Optional<Owner.OfTask> task() {
        return owner instanceof Owner.OfTask task ? Optional.of(task) : Optional.empty();
    }
}
