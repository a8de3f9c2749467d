package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.Map;

/// The body of `POST /containers/create`.
@GoName("container.CreateRequest")
public record CreateContainer(
        @JsonUnwrapped ContainerConfig config, HostConfig hostConfig, NetworkingConfig networkingConfig) {
    /// The networks to which a new container is attached.
    ///
    /// @param endpointsConfig the endpoint settings, by network name or ID
    @GoName("network.NetworkingConfig")
    public record NetworkingConfig(Map<String, EndpointConfig> endpointsConfig) {}
}
