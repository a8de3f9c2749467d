package io.panal.network.local;

import io.panal.core.host.CreateNetwork;
import io.panal.core.model.OptionKeys;
import io.panal.core.text.Booleans;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A user's request for a network of this host.
///
/// @param options the options of the driver, such as `com.docker.network.bridge.name`
/// @param subnets empty to let this host choose
/// @param addressOptions the options of the IPAM driver; stored, but without effect; empty if the client sent none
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

    /// Reads the body of `POST /networks/create`. Its fields for the families of addresses come before the options
    /// for them.
    ///
    /// @param defaults the daemon's options for bridges
    static NetworkRequest of(CreateNetwork body, Map<String, String> defaults) throws InvalidNetworkException {
        // A network that only stores settings for others has no driver, whatever the request says.
        String driver = body.configOnly() ? LocalNetwork.CONFIG_ONLY_DRIVER : body.driver().equals("bridge") ? "" : body.driver();
        String name = body.name().strip();
        String like = body.configFrom().map(CreateNetwork.Like::network).orElse("");
        boolean takesDefaults = driver.isEmpty() && like.isEmpty() && !name.equals(GatewayNetwork.NAME);
        Map<String, String> options = new TreeMap<>(takesDefaults ? defaults : Map.of());
        options.putAll(body.options());
        CreateNetwork.Kind kind = body.kind();
        boolean ipv4 =
                resolveFlag(kind.enableIpv4(), options, OptionKeys.ENABLE_IPV4).orElse(true);
        boolean ipv6 =
                resolveFlag(kind.enableIpv6(), options, OptionKeys.ENABLE_IPV6).orElse(false);
        if (!ipv4 && !ipv6) {
            throw InvalidNetworkException.invalid("IPv4 or IPv6 must be enabled");
        }
        return new NetworkRequest(
                name,
                body.options(),
                body.labels(),
                new Kind(kind.internal(), kind.attachable(), ipv6, !ipv4, driver, like, false),
                body.ipam().map(CreateNetwork.Ipam::config).orElse(List.of()).stream()
                        .filter(subnet -> !subnet.isEmpty())
                        .map(subnet -> new Subnet(
                                subnet.subnet(), subnet.ipRange(), subnet.gateway(), subnet.auxiliaryAddresses()))
                        .toList(),
                body.ipam().flatMap(CreateNetwork.Ipam::options));
    }

    private static Optional<Boolean> resolveFlag(Optional<Boolean> field, Map<String, String> options, String key)
            throws InvalidNetworkException {
        String text = options.get(key);
        if (field.isPresent() || text == null) {
            return field;
        }
        return Optional.of(Booleans.parse(text)
                .orElseThrow(
                        () -> InvalidNetworkException.invalid("driver-opt \"%s\" is not a valid bool".formatted(key))));
    }

    /// The IPv6 subnets of a network without IPv6. They have no effect, as in Docker.
    public List<Subnet> unusedSubnets() {
        return subnets.stream()
                .filter(requestedSubnet -> !kind.ipv6() && requestedSubnet.subnet().contains(":"))
                .toList();
    }

    /// @param internal whether the network is without access to the outside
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

        /// Empty for a configuration network, whose options are checked when a network takes them.
        Optional<OptionKeys> optionKeys() {
            return switch (driver) {
                case "" -> Optional.of(OptionKeys.BRIDGE);
                case "macvlan" -> Optional.of(OptionKeys.MACVLAN);
                case "ipvlan" -> Optional.of(OptionKeys.IPVLAN);
                default -> Optional.empty();
            };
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
