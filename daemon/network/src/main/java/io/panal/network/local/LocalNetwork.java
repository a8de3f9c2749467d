package io.panal.network.local;

import io.panal.api.model.OptionKeys;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.ParentNetwork;
import io.panal.network.plan.TaskNetwork;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The stored definition of a host-local network. The component names are the keys of the JSON file.
///
/// @param id the network ID of 64 hexadecimal digits
/// @param device the name of the bridge or parent interface; empty for a configuration-only network
/// @param options the driver options as the user specified
/// @param subnets the subnets, IPv4 before IPv6
/// @param addressOptions the IPAM options; see [NetworkRequest#addressOptions]
/// @param unusedSubnets the ignored IPv6 subnets; see [NetworkRequest#unusedSubnets]
/// @param hasGatewayOptions whether the gateway mode and host address options take effect. Release 0.1.0 only
///     stored these options, and an upgrade must not change the traffic of existing networks
public record LocalNetwork(
        String id,
        String name,
        Instant createdAt,
        String device,
        NetworkRequest.Kind kind,
        Map<String, String> options,
        Map<String, String> labels,
        List<Subnet> subnets,
        Optional<Map<String, String>> addressOptions,
        List<NetworkRequest.Subnet> unusedSubnets,
        boolean hasGatewayOptions) {
    /// The name of the default network, for containers started without `--network`.
    public static final String DEFAULT = "bridge";

    /// The driver name of configuration-only networks (`--config-only`).
    public static final String CONFIG_ONLY_DRIVER = "null";

    /// The destination of the IPv4 default route, for ipvlan's l3 modes.
    private static final Cidr ALL_IPV4 = Cidr.of("0.0.0.0/0");
    /// The destination of the IPv6 default route, for ipvlan's l3 modes.
    private static final Cidr ALL_IPV6 = Cidr.of("::/0");

    public LocalNetwork {
        options = new TreeMap<>(options);
        labels = new TreeMap<>(labels);
        subnets = List.copyOf(subnets);
        addressOptions = addressOptions.map(TreeMap::new);
        unusedSubnets = List.copyOf(unusedSubnets);
    }

    /// An allocated subnet of a host-local network.
    ///
    /// @param cidr the subnet, such as `10.1.2.0/24`
    /// @param range the part of the subnet from which containers get addresses
    /// @param gateway the address of the bridge or of the external router
    /// @param asked whether a user specified the subnet; only then can containers request static addresses
    /// @param told the subnet as requested, for `docker network inspect`
    public record Subnet(String cidr, String range, String gateway, boolean asked, NetworkRequest.Subnet told) {
        Cidr subnetCidr() {
            return Cidr.of(cidr);
        }

        /// Returns the part of the subnet from which containers get addresses (`--ip-range`).
        Cidr rangeCidr() {
            return Cidr.of(range);
        }

        InetAddress gatewayAddress() {
            return InetAddress.ofLiteral(gateway);
        }
    }

    /// Returns the driver name in dockerd's spelling: `bridge`, `macvlan`, `ipvlan` or `null`.
    public String driver() {
        return kind.driver().isEmpty() ? DEFAULT : kind.driver();
    }

    /// Returns whether this network uses the `bridge` driver.
    public boolean isBridge() {
        return kind.driver().isEmpty();
    }

    /// Returns whether this network only holds configuration for other networks (`--config-only`).
    public boolean isConfigOnly() {
        return kind.driver().equals(CONFIG_ONLY_DRIVER);
    }

    /// Converts this macvlan or ipvlan network to the desired state for the data plane.
    ParentNetwork toParentNetwork() {
        try {
            ParentOptions parent = ParentOptions.of(kind.driver(), options, id);
            boolean isIsolated = kind.internal() || parent.parent() instanceof ParentNetwork.Parent.Isolated;
            // One next hop for each family: the router of the first subnet.
            List<InetAddress> hops = Stream.of(false, true)
                    .flatMap(ipv6 -> subnet(ipv6).stream())
                    .map(Subnet::gatewayAddress)
                    .toList();
            return new ParentNetwork(
                    id,
                    name,
                    parent.parent(),
                    parent.childType(),
                    isIsolated || parent.isRoutedByHost() ? List.of() : hops,
                    isIsolated || !parent.isRoutedByHost()
                            ? List.of()
                            : hops.stream()
                                    .map(hop -> hop instanceof Inet6Address ? ALL_IPV6 : ALL_IPV4)
                                    .toList());
        } catch (InvalidNetworkException refused) {
            throw new IllegalStateException(
                    "stored network %s has invalid options %s".formatted(name, options), refused);
        }
    }

    /// Returns the additional subnets that containers reach without a next hop. Non-empty only for ipvlan's l3
    /// modes.
    public List<String> onLinkSubnets() {
        return isBridge() || isConfigOnly()
                ? List.of()
                : toParentNetwork().onLinkSubnets().stream().map(Cidr::toString).toList();
    }

    /// Returns whether this is the default network, named `bridge`.
    public boolean isDefault() {
        return name.equals(DEFAULT);
    }

    /// Converts this bridge network to the desired state for the data plane.
    BridgeNetwork toBridgeNetwork() {
        BridgeOptions bridge = bridgeOptions();
        return new BridgeNetwork(
                id,
                name,
                device,
                subnets.stream()
                        .map(subnet -> new Cidr(
                                subnet.gatewayAddress(), subnet.subnetCidr().prefix()))
                        .toList(),
                bridge.mtu(),
                new BridgeNetwork.Traffic(
                        kind.internal(), bridge.isIccEnabled(), bridge.masquerade(), gateway(false), gateway(true)));
    }

    /// Returns this bridge network's gateway mode and source NAT address for IPv6 or IPv4.
    private BridgeNetwork.Gateway gateway(boolean ipv6) {
        try {
            return BridgeOptions.parseGateway(hasGatewayOptions ? options : Map.of(), ipv6, kind.internal());
        } catch (InvalidNetworkException refused) {
            throw new IllegalStateException(
                    "stored network %s has invalid options %s".formatted(name, options), refused);
        }
    }

    /// Applies this bridge's settings to a container's published port. The host address defaults to the network's
    /// binding address, and no host port is used if all of the port's address families are in `routed` mode.
    public TaskNetwork.HostPort resolveHostPort(TaskNetwork.HostPort requestedPort) {
        String address = requestedPort.address().isEmpty() ? bridgeOptions().bindingAddress() : requestedPort.address();
        var port = new TaskNetwork.HostPort(
                requestedPort.protocol(), requestedPort.publishedPort(), requestedPort.targetPort(), address);
        return isRouted(port::servesFamily)
                ? new TaskNetwork.HostPort(port.protocol(), TaskNetwork.HostPort.ROUTED, port.targetPort(), address)
                : port;
    }

    /// Returns the allocated addresses that an interface can use, omitting IPv6 addresses if IPv6 is disabled.
    ///
    /// @param hasIpv6 whether IPv6 is enabled on the interface
    /// @throws InvalidNetworkException if IPv6 is disabled and the network has no IPv4
    public List<String> usableAddresses(List<Cidr> leased, boolean hasIpv6) throws InvalidNetworkException {
        if (!hasIpv6 && subnet(false).isEmpty()) {
            throw InvalidNetworkException.invalid(
                    "network %s has only IPv6, which a sysctl of the container disables: remove that sysctl"
                            .formatted(name));
        }
        return leased.stream()
                .filter(address -> hasIpv6 || !address.isIpv6())
                .map(Cidr::toString)
                .toList();
    }

    /// Returns whether the network has the given address family with the gateway mode `routed`.
    public boolean isRouted(boolean ipv6) {
        return isRouted(family -> family == ipv6);
    }

    /// Returns whether the network uses the gateway mode `routed` for all selected IP versions. Only versions with
    /// a subnet count; without any, returns false.
    ///
    /// @param families the selector, called with true for IPv6 and false for IPv4
    private boolean isRouted(Predicate<Boolean> families) {
        List<BridgeNetwork.Mode> modes = Stream.of(false, true)
                .filter(families.and(ipv6 -> subnet(ipv6).isPresent()))
                .map(ipv6 -> gateway(ipv6).mode())
                .distinct()
                .toList();
        return modes.equals(List.of(BridgeNetwork.Mode.ROUTED));
    }

    /// Returns a warning for each requested option or subnet that has no effect.
    public List<String> warnings() {
        return Stream.of(
                        kind.optionKeys().map(keys -> keys.warnings(options)).orElse(List.of()),
                        OptionKeys.IPAM_OF_HOST.warnings(addressOptions.orElse(Map.of())),
                        unusedSubnets.stream()
                                .map(unused -> "Subnet %s is ignored: add --ipv6.".formatted(unused.subnet()))
                                .toList())
                .flatMap(List::stream)
                .toList();
    }

    /// Returns the keys of this network's options that work in Docker but have no effect here. Networks created by
    /// Panal 0.1.0 can have such options.
    List<String> ineffectiveOptions() {
        if (isDefault()) {
            // The daemon has written its options, as Docker's does.
            return List.of();
        }
        Stream<String> refused = options.keySet().stream()
                .filter(key -> kind.optionKeys()
                        .flatMap(keys -> keys.refusal(Map.of(key, options.getOrDefault(key, ""))))
                        .isPresent());
        Stream<String> ofGateway = options.keySet().stream()
                .filter(key -> isBridge() && !hasGatewayOptions && BridgeOptions.isGatewayOption(key));
        return Stream.concat(refused, ofGateway).toList();
    }

    /// Returns the default host address for published ports, where an empty string means all addresses. Returns an
    /// empty optional if all address families are in `routed` mode.
    public Optional<String> defaultBindingAddress() {
        return isRouted(_ -> true)
                ? Optional.empty()
                : Optional.of(bridgeOptions().bindingAddress());
    }

    /// Parses the stored bridge options, which were already validated when the network was created.
    private BridgeOptions bridgeOptions() {
        try {
            return BridgeOptions.of(options);
        } catch (InvalidNetworkException refused) {
            throw new IllegalStateException(
                    "stored network %s has invalid options %s".formatted(name, options), refused);
        }
    }

    /// Returns the network's first IPv6 or IPv4 subnet, if any.
    Optional<Subnet> subnet(boolean ipv6) {
        return subnets.stream()
                .filter(subnet -> subnet.subnetCidr().isIpv6() == ipv6)
                .findFirst();
    }
}
