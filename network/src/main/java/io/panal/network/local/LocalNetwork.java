package io.panal.network.local;

import io.panal.core.model.OptionKeys;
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

/// A network of this host, as its JSON file contains it. The names of the components are the keys of the file.
///
/// @param id 64 hexadecimal digits
/// @param device name of the bridge, or of the parent interface; empty for a configuration network
/// @param options the options, as the user gave them
/// @param subnets IPv4 before IPv6
/// @param addressOptions see [NetworkRequest#addressOptions]
/// @param unusedSubnets see [NetworkRequest#unusedSubnets]
/// @param hasGatewayOptions whether gateway modes and the host's addresses in its options have an effect. Release
///     0.1.0 only stored them, and an upgrade must not change the traffic of its networks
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
    /// The network for containers without a chosen one.
    public static final String DEFAULT = "bridge";

    /// The driver of configuration networks (`--config-only`).
    public static final String CONFIG_ONLY_DRIVER = "null";

    private static final Cidr ALL_IPV4 = Cidr.of("0.0.0.0/0");
    private static final Cidr ALL_IPV6 = Cidr.of("::/0");

    public LocalNetwork {
        options = new TreeMap<>(options);
        labels = new TreeMap<>(labels);
        subnets = List.copyOf(subnets);
        addressOptions = addressOptions.map(TreeMap::new);
        unusedSubnets = List.copyOf(unusedSubnets);
    }

    /// @param cidr such as `10.1.2.0/24`
    /// @param range the part of the subnet that containers get addresses from
    /// @param gateway the bridge's own address, or that of the outside router
    /// @param asked whether a user chose the subnet; only then can containers choose addresses in it
    /// @param told the user's request, for `docker network inspect`
    public record Subnet(String cidr, String range, String gateway, boolean asked, NetworkRequest.Subnet told) {
        Cidr subnetCidr() {
            return Cidr.of(cidr);
        }

        Cidr rangeCidr() {
            return Cidr.of(range);
        }

        InetAddress gatewayAddress() {
            return InetAddress.ofLiteral(gateway);
        }
    }

    /// The driver's name, as dockerd shows it.
    public String driver() {
        return kind.driver().isEmpty() ? DEFAULT : kind.driver();
    }

    public boolean isBridge() {
        return kind.driver().isEmpty();
    }

    /// Whether it only contains the configuration of others (`--config-only`).
    public boolean isConfigOnly() {
        return kind.driver().equals(CONFIG_ONLY_DRIVER);
    }

    /// The macvlan or ipvlan network for the data plane.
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

    /// Other subnets that its containers reach without a next hop.
    public List<String> onLinkSubnets() {
        return isBridge() || isConfigOnly()
                ? List.of()
                : toParentNetwork().onLinkSubnets().stream().map(Cidr::toString).toList();
    }

    public boolean isDefault() {
        return name.equals(DEFAULT);
    }

    /// The bridge for the data plane.
    BridgeNetwork toBridgeNetwork() {
        BridgeOptions bridge = bridgeOptions();
        return new BridgeNetwork(
                id,
                name,
                device,
                subnets.stream()
                        .map(subnet -> new Cidr(subnet.gatewayAddress(), subnet.subnetCidr().prefix()))
                        .toList(),
                bridge.mtu(),
                new BridgeNetwork.Traffic(
                        kind.internal(),
                        bridge.isIccEnabled(),
                        bridge.masquerade(),
                        gateway(false),
                        gateway(true)));
    }

    private BridgeNetwork.Gateway gateway(boolean ipv6) {
        try {
            return BridgeOptions.parseGateway(hasGatewayOptions ? options : Map.of(), ipv6, kind.internal());
        } catch (InvalidNetworkException refused) {
            throw new IllegalStateException(
                    "stored network %s has invalid options %s".formatted(name, options), refused);
        }
    }

    /// A container's published port as this bridge provides it: on the network's address if it names none, and
    /// without a port of the host if all its families are routed.
    public TaskNetwork.HostPort resolveHostPort(TaskNetwork.HostPort requestedPort) {
        String address = requestedPort.address().isEmpty() ? bridgeOptions().bindingAddress() : requestedPort.address();
        var port = new TaskNetwork.HostPort(requestedPort.protocol(), requestedPort.publishedPort(), requestedPort.targetPort(), address);
        return isRouted(port::servesFamily)
                ? new TaskNetwork.HostPort(port.protocol(), TaskNetwork.HostPort.ROUTED, port.targetPort(), address)
                : port;
    }

    /// The addresses that an interface on this network gets of those that it has leased.
    ///
    /// @param hasIpv6 false if IPv6 is switched off on the interface
    /// @throws InvalidNetworkException if none is left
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

    /// Whether the network has this family, and routes it.
    public boolean isRouted(boolean ipv6) {
        return isRouted(family -> family == ipv6);
    }

    /// Whether the network has some of these families, and routes all of those.
    ///
    /// @param families tests `true` for IPv6
    private boolean isRouted(Predicate<Boolean> families) {
        List<BridgeNetwork.Mode> modes = Stream.of(false, true)
                .filter(families.and(ipv6 -> subnet(ipv6).isPresent()))
                .map(ipv6 -> gateway(ipv6).mode())
                .distinct()
                .toList();
        return modes.equals(List.of(BridgeNetwork.Mode.ROUTED));
    }

    /// A sentence for each part of the request that has no effect.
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

    /// The options that Docker honours and that have no effect here, because release 0.1.0 has stored them.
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

    /// The address of this host for published ports without an own one: an empty text for all addresses, and none
    /// if the network routes all its families.
    public Optional<String> defaultBindingAddress() {
        return isRouted(_ -> true) ? Optional.empty() : Optional.of(bridgeOptions().bindingAddress());
    }

    /// The options were checked before the network was created.
    private BridgeOptions bridgeOptions() {
        try {
            return BridgeOptions.of(options);
        } catch (InvalidNetworkException refused) {
            throw new IllegalStateException(
                    "stored network %s has invalid options %s".formatted(name, options), refused);
        }
    }

    /// The first subnet of a family.
    Optional<Subnet> subnet(boolean ipv6) {
        return subnets.stream()
                .filter(subnet -> subnet.subnetCidr().isIpv6() == ipv6)
                .findFirst();
    }
}
