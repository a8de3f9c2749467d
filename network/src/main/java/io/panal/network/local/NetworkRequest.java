package io.panal.network.local;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A user's request for a network of this host.
///
/// @param options of the driver, such as `com.docker.network.bridge.name`
/// @param subnets empty to let this host choose
/// @param addressOptions of the IPAM driver; stored, but without effect; empty if the client sent none
public record NetworkRequest(
        String name,
        Map<String, String> options,
        Map<String, String> labels,
        Kind kind,
        List<Subnet> subnets,
        Optional<Map<String, String>> addressOptions) {
    public NetworkRequest {
        options = new TreeMap<>(options);
        labels = new TreeMap<>(labels);
        subnets = List.copyOf(subnets);
        addressOptions = addressOptions.map(TreeMap::new);
    }

    public NetworkRequest(
            String name, Map<String, String> options, Map<String, String> labels, Kind kind, List<Subnet> subnets) {
        this(name, options, labels, kind, subnets, Optional.empty());
    }

    /// The IPv6 subnets of a network without IPv6. They have no effect, as in Docker.
    public List<Subnet> unusedSubnets() {
        return subnets.stream()
                .filter(asked -> !kind.ipv6() && asked.subnet().contains(":"))
                .toList();
    }

    /// @param internal without access to the outside
    /// @param attachable stored, but without effect: on one host all containers may attach
    /// @param withoutIpv4 whether it has only IPv6 addresses
    /// @param driver `macvlan`, `ipvlan`, `null` for a configuration network, or empty for a bridge
    /// @param like name of the configuration network that it is based on (`--config-from`), or empty
    /// @param ofSwarm whether it exists for tasks of services, and is removed after the last of them
    public record Kind(
            boolean internal,
            boolean attachable,
            boolean ipv6,
            boolean withoutIpv4,
            String driver,
            String like,
            boolean ofSwarm) {
        /// For a bridge network.
        public Kind(boolean internal, boolean attachable, boolean ipv6) {
            this(internal, attachable, ipv6, false, "", "", false);
        }
    }

    /// @param subnet such as `10.1.2.0/24`
    /// @param ipRange the part of the subnet that containers get addresses from; empty for all of it
    /// @param gateway the bridge's own address; empty to choose one
    /// @param auxiliary reserved addresses, by name
    public record Subnet(String subnet, String ipRange, String gateway, Map<String, String> auxiliary) {
        public Subnet {
            auxiliary = new TreeMap<>(auxiliary);
        }
    }
}
