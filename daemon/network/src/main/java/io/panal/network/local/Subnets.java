package io.panal.network.local;

import io.panal.network.plan.AddressPools;
import io.panal.network.plan.Cidr;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Allocates and validates the subnets of a new host-local network.
///
/// @param networks the subnets of the other networks on this host, which must not be overlapped
/// @param host the host's addresses and route destinations, which automatic subnets avoid but user-specified
///     subnets may overlap
/// @param pools the address pools for automatic subnets
record Subnets(List<Cidr> networks, List<Cidr> host, AddressPools pools) {
    Subnets {
        networks = List.copyOf(networks);
        host = List.copyOf(host);
    }

    /// Validates the requested subnets, and allocates a subnet for each enabled address family that has none.
    ///
    /// @param id the network ID, from which a private IPv6 subnet is derived if neither the request nor a pool
    ///     provides a subnet
    List<LocalNetwork.Subnet> allocate(NetworkRequest request, String id) throws InvalidNetworkException {
        List<NetworkRequest.Subnet> ipv4 = new ArrayList<>();
        List<NetworkRequest.Subnet> ipv6 = new ArrayList<>();
        for (NetworkRequest.Subnet requestedSubnet : request.subnets()) {
            Cidr whole = parseCidr(requestedSubnet.subnet())
                    .orElseThrow(() -> InvalidNetworkException.invalid("Invalid subnet %s : invalid CIDR address: %s"
                            .formatted(requestedSubnet.subnet(), requestedSubnet.subnet())));
            (whole.isIpv6() ? ipv6 : ipv4).add(requestedSubnet);
        }
        if (request.kind().driver().isEmpty() && (ipv4.size() > 1 || ipv6.size() > 1)) {
            throw InvalidNetworkException.forbidden("bridge driver doesn't support multiple subnets");
        }
        if (request.kind().withoutIpv4() && !ipv4.isEmpty()) {
            throw InvalidNetworkException.invalid("the network has no IPv4: leave out --subnet %s, or --ipv4=false"
                    .formatted(ipv4.getFirst().subnet()));
        }
        List<LocalNetwork.Subnet> chosen = new ArrayList<>();
        if (ipv4.isEmpty() && !request.kind().withoutIpv4()) {
            chosen.add(allocateIpv4());
        }
        addRequested(chosen, ipv4);
        if (request.kind().ipv6()) {
            if (ipv6.isEmpty()) {
                chosen.add(allocateIpv6(id));
            }
            addRequested(chosen, ipv6);
        }
        return chosen;
    }

    /// Validates the user's subnets and appends each to `chosen`; rejects overlapping subnets.
    private void addRequested(List<LocalNetwork.Subnet> chosen, List<NetworkRequest.Subnet> requestedSubnets)
            throws InvalidNetworkException {
        for (NetworkRequest.Subnet requestedSubnet : requestedSubnets) {
            LocalNetwork.Subnet subnet = validateSubnet(requestedSubnet);
            if (chosen.stream().anyMatch(other -> other.subnetCidr().overlaps(subnet.subnetCidr()))) {
                throw InvalidNetworkException.forbidden("Pool overlaps with other one on this address space");
            }
            chosen.add(subnet);
        }
    }

    /// Returns the IP ranges that a new automatic subnet must avoid: other networks, and the host's addresses and
    /// routes.
    private List<Cidr> usedRanges() {
        List<Cidr> taken = new ArrayList<>(networks);
        taken.addAll(host);
        return taken;
    }

    /// Picks a free IPv6 subnet from the address pools, or else derives a private /64 from the network ID.
    private LocalNetwork.Subnet allocateIpv6(String id) {
        return pools.freeIpv6(usedRanges()).map(Subnets::automatic).orElseGet(() -> uniqueLocalSubnet(id));
    }

    /// Picks a free IPv4 subnet from the address pools, and fails if none is left.
    private LocalNetwork.Subnet allocateIpv4() throws InvalidNetworkException {
        Cidr found = pools.freeIpv4(usedRanges())
                .orElseThrow(
                        () -> new InvalidNetworkException(
                                InvalidNetworkException.Reason.MISSING,
                                "could not find an available, non-overlapping IPv4 address pool among the defaults to assign to the network"));
        return automatic(found);
    }

    /// Derives from the network ID a unique local IPv6 /64 (RFC 4193), which is unlikely to exist on any other
    /// host.
    private static LocalNetwork.Subnet uniqueLocalSubnet(String id) {
        String text = "fd%s:%s:%s:%s::/64"
                .formatted(id.substring(0, 2), id.substring(2, 6), id.substring(6, 10), id.substring(10, 14));
        return automatic(Cidr.of(text).network());
    }

    /// Describes an automatically allocated subnet, with the first host address as the gateway.
    private static LocalNetwork.Subnet automatic(Cidr subnet) {
        String gateway = Cidr.formatAddress(subnet.nextAddress(subnet.address()));
        var ipamConfig = new NetworkRequest.Subnet(subnet.toString(), "", gateway, Map.of());
        return new LocalNetwork.Subnet(subnet.toString(), subnet.toString(), gateway, false, ipamConfig);
    }

    /// Validates a user-specified subnet, and fills in the default IP range and gateway.
    private LocalNetwork.Subnet validateSubnet(NetworkRequest.Subnet requestedSubnet) throws InvalidNetworkException {
        Cidr subnet = parseCidr(requestedSubnet.subnet()).map(Cidr::network).orElseThrow();
        if (subnet.address().isLoopbackAddress() || subnet.address().isMulticastAddress()) {
            throw InvalidNetworkException.invalid(
                    "invalid subnet %s: hosts cannot have addresses in it".formatted(subnet));
        }
        if (networks.stream().anyMatch(subnet::overlaps)) {
            throw InvalidNetworkException.forbidden("Pool overlaps with other one on this address space");
        }
        Cidr range = requestedSubnet.ipRange().isEmpty() ? subnet : parseIpRange(requestedSubnet.ipRange(), subnet);
        Set<InetAddress> auxiliary = parseAuxiliaryAddresses(requestedSubnet, subnet);
        String gateway = requestedSubnet.gateway().isEmpty()
                ? Cidr.formatAddress(LocalLeases.firstFree(subnet, range, auxiliary)
                        .orElseThrow(() -> new InvalidNetworkException(
                                InvalidNetworkException.Reason.FAILED,
                                "failed to allocate gateway (): No available addresses on this pool")))
                : validateGateway(requestedSubnet.gateway(), subnet, auxiliary);
        return new LocalNetwork.Subnet(subnet.toString(), range.toString(), gateway, true, requestedSubnet);
    }

    /// Parses the value of `--ip-range`, which must lie within `subnet`.
    private static Cidr parseIpRange(String text, Cidr subnet) throws InvalidNetworkException {
        Cidr range = parseCidr(text)
                .map(Cidr::network)
                .orElseThrow(() -> InvalidNetworkException.invalid(
                        "invalid ip-range %s: invalid CIDR block notation".formatted(text)));
        if (range.prefix() < subnet.prefix() && range.overlaps(subnet)) {
            throw InvalidNetworkException.invalid(
                    "invalid ip-range %s: CIDR block is bigger than its parent subnet %s".formatted(text, subnet));
        }
        if (!subnet.contains(range.address())) {
            throw InvalidNetworkException.invalid(
                    "invalid ip-range %s: parent subnet %s doesn't contain ip-range".formatted(text, subnet));
        }
        return range;
    }

    /// Parses the addresses reserved by `--aux-address`, which must lie within `subnet`.
    private static Set<InetAddress> parseAuxiliaryAddresses(NetworkRequest.Subnet requestedSubnet, Cidr subnet)
            throws InvalidNetworkException {
        Set<InetAddress> addresses = new HashSet<>();
        for (var entry : requestedSubnet.auxiliary().entrySet()) {
            Optional<InetAddress> address = BridgeOptions.parseAddress(entry.getValue());
            if (address.filter(subnet::contains).isEmpty()) {
                throw InvalidNetworkException.forbidden("auxiliary address: (%s:%s) must belong to the master pool: %s"
                        .formatted(entry.getKey(), entry.getValue(), subnet));
            }
            address.ifPresent(addresses::add);
        }
        return addresses;
    }

    /// Verifies that `--gateway` is an unreserved host address of the subnet, and returns the normalized address.
    private static String validateGateway(String text, Cidr subnet, Set<InetAddress> auxiliary)
            throws InvalidNetworkException {
        InetAddress gateway = BridgeOptions.parseAddress(text)
                .orElseThrow(() -> InvalidNetworkException.invalid(
                        "invalid gateway address %s in Ipam configuration".formatted(text)));
        if (!subnet.contains(gateway)) {
            throw InvalidNetworkException.invalid(
                    "failed to allocate gateway (%s): Requested address is out of range".formatted(text));
        }
        if (auxiliary.contains(gateway) || !LocalLeases.isHostAddress(subnet, gateway)) {
            throw InvalidNetworkException.invalid(
                    "failed to allocate gateway (%s): Address already in use".formatted(text));
        }
        return Cidr.formatAddress(gateway);
    }

    private static Optional<Cidr> parseCidr(String text) {
        try {
            return Optional.of(Cidr.of(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
