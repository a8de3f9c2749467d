package io.panal.network.local;

import io.panal.network.plan.AddressPools;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The daemon's settings for networks of this host.
///
/// @param pools the address pools for subnets that no user has chosen
/// @param defaultNetwork the default network
/// @param options the options of the bridge driver, for all other bridges
public record NetworkDefaults(AddressPools pools, NetworkRequest defaultNetwork, Map<String, String> options) {
    /// The defaults without settings.
    public static final NetworkDefaults DEFAULT =
            new NetworkDefaults(AddressPools.DEFAULT, defaultNetworkRequest(Traffic.DOCKER, false, List.of()), Map.of());

    public NetworkDefaults {
        options = new TreeMap<>(options);
    }

    /// @param betweenContainers whether its containers can reach each other
    /// @param masquerade whether their packets to the outside get the host's address
    /// @param published address for published ports without an own one
    /// @param mtu in bytes
    public record Traffic(boolean betweenContainers, boolean masquerade, String published, int mtu) {
        public static final Traffic DOCKER = new Traffic(true, true, "0.0.0.0", 1500);
    }

    /// The request for the default network.
    ///
    /// @param subnets empty to let this host choose
    public static NetworkRequest defaultNetworkRequest(Traffic traffic, boolean ipv6, List<NetworkRequest.Subnet> subnets) {
        Map<String, String> options = Map.of(
                "com.docker.network.bridge.default_bridge",
                "true",
                BridgeOptions.ICC,
                Boolean.toString(traffic.betweenContainers()),
                BridgeOptions.MASQUERADE,
                Boolean.toString(traffic.masquerade()),
                BridgeOptions.BINDING,
                traffic.published(),
                BridgeOptions.MTU,
                Integer.toString(traffic.mtu()));
        return new NetworkRequest(
                LocalNetwork.DEFAULT, options, Map.of(), new NetworkRequest.Kind(false, false, ipv6), subnets);
    }

    /// Whether an existing default network has these settings.
    boolean isAsDesired(LocalNetwork network) {
        Map<String, String> merged = new TreeMap<>(network.options());
        merged.remove(BridgeOptions.NAME);
        return merged.equals(defaultNetwork.options())
                && network.kind().equals(defaultNetwork.kind())
                && network.subnets().stream()
                        .filter(LocalNetwork.Subnet::asked)
                        .map(LocalNetwork.Subnet::told)
                        .toList()
                        .equals(defaultNetwork.subnets());
    }

    /// Adds the default options that a request lacks.
    NetworkRequest applyDefaultOptions(NetworkRequest request) {
        Map<String, String> all = new TreeMap<>(options);
        all.putAll(request.options());
        return new NetworkRequest(
                request.name(), all, request.labels(), request.kind(), request.subnets(), request.addressOptions());
    }

    /// The request for the default network on a bridge with this name.
    NetworkRequest requestForDevice(String device) {
        Map<String, String> all = new TreeMap<>(defaultNetwork.options());
        all.put(BridgeOptions.NAME, device);
        return new NetworkRequest(defaultNetwork.name(), all, defaultNetwork.labels(), defaultNetwork.kind(), defaultNetwork.subnets());
    }
}
