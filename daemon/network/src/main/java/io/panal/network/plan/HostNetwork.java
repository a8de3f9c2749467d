package io.panal.network.plan;

import java.net.InetAddress;
import java.util.List;

/// The desired state of a network that exists only on this host: bridge, macvlan or ipvlan.
public sealed interface HostNetwork permits BridgeNetwork, ParentNetwork {
    /// Returns the network ID, by which tasks refer to this network.
    String id();

    /// Returns the network's name, as shown by `docker network ls`.
    String name();

    /// Returns the containers' default gateways, at most 1 per address family. An internal network has none.
    List<InetAddress> nextHops();
}
