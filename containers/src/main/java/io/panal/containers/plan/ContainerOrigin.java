package io.panal.containers.plan;

import io.panal.core.api.HostRequests;
import io.panal.core.host.ContainerConfig;
import io.panal.core.host.EndpointConfig;
import io.panal.core.host.HostConfig;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;

/// Who asked for a container, and the create request with its later changes.
///
/// @param networks a user's settings for each network, by its name; the daemon attaches other owners' containers itself
/// @param chosenPorts all bindings with the host's ports of the last start; empty if the request leaves none open
public record ContainerOrigin(
        Owner owner,
        ContainerConfig config,
        HostConfig hostConfig,
        Map<String, EndpointConfig> networks,
        Optional<Map<String, List<HostConfig.PortBinding>>> chosenPorts) {
    /// A user's request without any option.
    public static final ContainerOrigin PLAIN = new ContainerOrigin(
            new Owner.User(),
            HostRequests.readTrustedPart(JsonNodeFactory.instance.objectNode(), ContainerConfig.class),
            HostRequests.readTrustedPart(JsonNodeFactory.instance.objectNode(), HostConfig.class),
            Map.of());

    public ContainerOrigin {
        Objects.requireNonNull(owner);
        networks = Collections.unmodifiableMap(new LinkedHashMap<>(networks));
    }

    /// The origin of a container that has not started yet.
    public ContainerOrigin(
            Owner owner, ContainerConfig config, HostConfig hostConfig, Map<String, EndpointConfig> networks) {
        this(owner, config, hostConfig, networks, Optional.empty());
    }

    /// Empty unless the container runs a task.
    public Optional<Owner.OfTask> task() {
        return owner instanceof Owner.OfTask task ? Optional.of(task) : Optional.empty();
    }
}
