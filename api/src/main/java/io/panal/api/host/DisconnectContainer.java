package io.panal.api.host;

/// The body of `POST /networks/X/disconnect`, which detaches a container from a network.
///
/// @param container the container's name or ID
/// @param force whether to disconnect a container that no longer exists
@GoName("network.DisconnectOptions")
public record DisconnectContainer(String container, boolean force) {}
