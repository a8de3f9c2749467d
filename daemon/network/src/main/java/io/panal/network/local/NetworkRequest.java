package io.panal.network.local;

import io.panal.api.host.CreateNetwork;
import io.panal.api.model.OptionKeys;
import io.panal.api.text.Booleans;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A user's request to create a host-local network.
///
/// @param options the driver options, such as `com.docker.network.bridge.name`
/// @param subnets the requested subnets; empty for automatic allocation
/// @param addressOptions the IPAM driver options, stored but without effect; empty if the client sent none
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

    /// Creates a request without IPAM driver options.
    public NetworkRequest(
            String name, Map<String, String> options, Map<String, String> labels, Kind kind, List<Subnet> subnets) {
        this(name, options, labels, kind, subnets, Optional.empty());
    }

    /// Parses the body of `POST /networks/create`. The fields that enable IPv4 and IPv6 take precedence over the
    /// equivalent driver options.
    ///
    /// @param defaults the daemon's default options for bridges
    static NetworkRequest of(CreateNetwork body, Map<String, String> defaults) throws InvalidNetworkException {
        // A network that only stores settings for others has no driver, whatever the request says.
        String driver = body.configOnly()
                ? LocalNetwork.CONFIG_ONLY_DRIVER
                : body.driver().equals("bridge") ? "" : body.driver();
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

    /// Returns the request field if set, or else the boolean driver option with the given key, or else empty.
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

    /// Returns the requested IPv6 subnets if IPv6 is disabled. Such subnets are ignored, as in Docker.
    public List<Subnet> unusedSubnets() {
        return subnets.stream()
                .filter(requestedSubnet ->
                        !kind.ipv6() && requestedSubnet.subnet().contains(":"))
                .toList();
    }

    /// The driver, scope and address families of a host-local network.
    ///
    /// @param internal whether the network has no external access
    /// @param attachable whether `--attachable` was set; without effect, because all local containers may attach
    /// @param withoutIpv4 whether the network is IPv6-only
    /// @param driver the driver: `macvlan`, `ipvlan`, `null` for a configuration-only network, or empty for a
    ///     bridge
    /// @param like the name of the `--config-from` network, or empty
    /// @param ofSwarm whether the network exists for service tasks, and is removed after the last task
    public record Kind(
            boolean internal,
            boolean attachable,
            boolean ipv6,
            boolean withoutIpv4,
            String driver,
            String like,
            boolean ofSwarm) {
        /// Describes a bridge network with IPv4 enabled.
        public Kind(boolean internal, boolean attachable, boolean ipv6) {
            this(internal, attachable, ipv6, false, "", "", false);
        }

        /// Returns the validation rules for the driver's options. Returns empty for a configuration-only
        /// network, whose options are validated when another network inherits the options.
        Optional<OptionKeys> optionKeys() {
            return switch (driver) {
                case "" -> Optional.of(OptionKeys.BRIDGE);
                case "macvlan" -> Optional.of(OptionKeys.MACVLAN);
                case "ipvlan" -> Optional.of(OptionKeys.IPVLAN);
                default -> Optional.empty();
            };
        }
    }

    /// The IPAM configuration that a user requested for a subnet.
    ///
    /// @param subnet the subnet, such as `10.1.2.0/24`
    /// @param ipRange the part from which containers get addresses; empty for the whole subnet
    /// @param gateway the bridge's address; empty for automatic allocation
    /// @param auxiliary the reserved addresses, by name
    public record Subnet(String subnet, String ipRange, String gateway, Map<String, String> auxiliary) {
        public Subnet {
            auxiliary = new TreeMap<>(auxiliary);
        }
    }
}
