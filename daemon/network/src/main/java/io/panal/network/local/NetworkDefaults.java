package io.panal.network.local;

import io.panal.network.plan.AddressPools;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The daemon's configuration for host-local networks.
///
/// @param pools the address pools for automatically allocated subnets
/// @param defaultNetwork the settings of the default network `bridge`
/// @param options the default driver options for all other bridges
public record NetworkDefaults(AddressPools pools, NetworkRequest defaultNetwork, Map<String, String> options) {
    /// The values that apply if the daemon has no network settings.
    public static final NetworkDefaults DEFAULT = new NetworkDefaults(
            AddressPools.DEFAULT, defaultNetworkRequest(Traffic.DOCKER, false, List.of()), Map.of());

    public NetworkDefaults {
        options = new TreeMap<>(options);
    }

    /// The traffic settings of the default bridge network.
    ///
    /// @param betweenContainers whether containers can reach each other
    /// @param masquerade whether outbound packets get the host's source address
    /// @param published the default host address for published ports
    /// @param mtu the MTU in bytes
    public record Traffic(boolean betweenContainers, boolean masquerade, String published, int mtu) {
        /// Docker's default settings for the default bridge network.
        public static final Traffic DOCKER = new Traffic(true, true, "0.0.0.0", 1500);
    }

    /// Builds the request that creates the default network `bridge`.
    ///
    /// @param subnets the configured subnets; empty for automatic allocation
    public static NetworkRequest defaultNetworkRequest(
            Traffic traffic, boolean ipv6, List<NetworkRequest.Subnet> subnets) {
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

    /// Returns whether an existing default network matches the daemon's current settings.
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

    /// Returns the request with the default value for each driver option that the request does not set.
    NetworkRequest applyDefaultOptions(NetworkRequest request) {
        Map<String, String> all = new TreeMap<>(options);
        all.putAll(request.options());
        return new NetworkRequest(
                request.name(), all, request.labels(), request.kind(), request.subnets(), request.addressOptions());
    }

    /// Returns the request that creates the default network on a bridge with the given interface name.
    NetworkRequest requestForDevice(String device) {
        Map<String, String> all = new TreeMap<>(defaultNetwork.options());
        all.put(BridgeOptions.NAME, device);
        return new NetworkRequest(
                defaultNetwork.name(), all, defaultNetwork.labels(), defaultNetwork.kind(), defaultNetwork.subnets());
    }
}
