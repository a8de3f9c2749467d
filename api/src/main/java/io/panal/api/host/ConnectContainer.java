package io.panal.api.host;

import java.util.Optional;

/// The body of `POST /networks/X/connect`, which attaches a container to a network.
///
/// @param container the container's name or ID
@GoName("network.ConnectOptions")
public record ConnectContainer(String container, Optional<EndpointConfig> endpointConfig) {}
