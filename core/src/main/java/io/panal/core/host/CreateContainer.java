package io.panal.core.host;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.Map;

/// `POST /containers/create`.
@GoName("container.CreateRequest")
public record CreateContainer(
        @JsonUnwrapped ContainerConfig config, HostConfig hostConfig, NetworkingConfig networkingConfig) {
    /// @param endpointsConfig the endpoints, by network name or id
    @GoName("network.NetworkingConfig")
    public record NetworkingConfig(Map<String, EndpointConfig> endpointsConfig) {}
}
