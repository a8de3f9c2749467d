package io.panal.network.local;

import io.panal.network.plan.Cidr;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Allocates the IP addresses of host-local networks. An owner is a container or task, and has an IPv4 address, an
/// IPv6 address or both in each attached network.
final class LocalLeases {
    /// The allocated addresses by owner, and then by network ID.
    private final Map<String, Map<String, List<Cidr>>> byOwner = new HashMap<>();

    /// Returns the addresses allocated to a container or task in a network, possibly none.
    List<Cidr> addressesOf(String owner, String networkId) {
        return byOwner.getOrDefault(owner, Map.of()).getOrDefault(networkId, List.of());
    }

    /// Returns the IDs of the containers and tasks that have addresses in a network.
    Set<String> owners(String networkId) {
        Set<String> owners = new HashSet<>();
        byOwner.forEach((owner, leases) -> {
            if (leases.containsKey(networkId)) {
                owners.add(owner);
            }
        });
        return owners;
    }

    /// Marks IP addresses in a network as allocated to a container or task.
    void recordLease(String owner, String networkId, List<Cidr> addresses) {
        byOwner.computeIfAbsent(owner, _ -> new HashMap<>()).put(networkId, List.copyOf(addresses));
    }

    /// Frees all IP addresses of the container or task with this ID.
    void release(String owner) {
        byOwner.remove(owner);
    }

    /// Releases the addresses of a container or task in the given networks.
    void releaseIn(String owner, Set<String> networkIds) {
        byOwner.getOrDefault(owner, new HashMap<>()).keySet().removeAll(networkIds);
    }

    /// Releases the addresses of a container or task in all networks except the given networks.
    void releaseOthers(String owner, Set<String> networkIds) {
        byOwner.getOrDefault(owner, new HashMap<>()).keySet().retainAll(networkIds);
    }

    /// Allocates addresses to a container or task in several networks, all or nothing.
    ///
    /// @return the addresses by network ID, IPv4 first
    /// @throws InvalidNetworkException if an address is unavailable; earlier allocations are kept
    Map<String, List<Cidr>> assignAll(String owner, List<LocalNetworks.LeaseRequest> requests)
            throws InvalidNetworkException {
        Set<String> added = requests.stream()
                .map(request -> request.network().id())
                .filter(id -> addressesOf(owner, id).isEmpty())
                .collect(Collectors.toSet());
        Map<String, List<Cidr>> assigned = new LinkedHashMap<>();
        try {
            for (LocalNetworks.LeaseRequest request : requests) {
                if (request.network().isConfigOnly()) {
                    throw InvalidNetworkException.forbidden("cannot create endpoint on configuration-only network");
                }
                request.addresses().check(request.network());
                assigned.put(request.network().id(), assign(owner, request.network(), request.addresses()));
            }
            return assigned;
        } catch (InvalidNetworkException refused) {
            releaseIn(owner, added);
            throw refused;
        }
    }

    /// Allocates the requested addresses, or else the lowest free addresses, to a container or task. Returns the
    /// existing addresses if the owner is already in the network.
    List<Cidr> assign(String owner, LocalNetwork network, RequestedAddresses requested) throws InvalidNetworkException {
        List<Cidr> existing = addressesOf(owner, network.id());
        if (!existing.isEmpty()) {
            return existing;
        }
        Set<InetAddress> used = usedAddresses(network);
        List<Cidr> assigned = new ArrayList<>();
        for (boolean ipv6 : new boolean[] {false, true}) {
            List<LocalNetwork.Subnet> subnets = network.subnets().stream()
                    .filter(subnet -> subnet.subnetCidr().isIpv6() == ipv6)
                    .toList();
            if (!subnets.isEmpty()) {
                String requestedIp = ipv6 ? requested.ipv6() : requested.ipv4();
                assigned.add(
                        requestedIp.isEmpty()
                                ? lowestFreeAddress(network, subnets, used)
                                : validateRequestedAddress(subnets, requestedIp, used));
            }
        }
        for (String linkLocal : requested.linkLocal()) {
            InetAddress address = BridgeOptions.parseAddress(linkLocal)
                    .orElseThrow(() -> InvalidNetworkException.invalid("invalid link-local IP address: " + linkLocal));
            assigned.add(new Cidr(address, address.getAddress().length == 4 ? 16 : 64));
        }
        recordLease(owner, network.id(), assigned);
        return assigned;
    }

    /// Counts the used and free addresses of a subnet. The network, broadcast, gateway and auxiliary addresses
    /// count as used.
    SubnetUsage usage(LocalNetwork network, LocalNetwork.Subnet subnet) {
        Cidr whole = subnet.subnetCidr();
        Cidr part = subnet.rangeCidr();
        Set<InetAddress> used = new HashSet<>(usedAddresses(network));
        used.add(whole.network().address());
        if (!whole.isIpv6()) {
            used.add(whole.last());
        }
        long taken = used.stream().filter(whole::contains).count();
        long within = used.stream().filter(part::contains).count();
        return SubnetUsage.of(whole.toString(), taken, part.bits() - part.prefix(), within);
    }

    /// Returns a network's unavailable IP addresses: allocated, gateway and auxiliary addresses.
    private Set<InetAddress> usedAddresses(LocalNetwork network) {
        Set<InetAddress> used = new HashSet<>();
        for (Map<String, List<Cidr>> leases : byOwner.values()) {
            leases.getOrDefault(network.id(), List.of()).forEach(address -> used.add(address.address()));
        }
        for (LocalNetwork.Subnet subnet : network.subnets()) {
            used.add(subnet.gatewayAddress());
            subnet.told()
                    .auxiliary()
                    .values()
                    .forEach(text -> BridgeOptions.parseAddress(text).ifPresent(used::add));
        }
        return used;
    }

    private static Cidr lowestFreeAddress(
            LocalNetwork network, List<LocalNetwork.Subnet> subnets, Set<InetAddress> used)
            throws InvalidNetworkException {
        return subnets.stream()
                .flatMap(subnet -> firstFree(subnet.subnetCidr(), subnet.rangeCidr(), used).stream()
                        .map(address -> new Cidr(address, subnet.subnetCidr().prefix())))
                .findFirst()
                .orElseThrow(() -> new InvalidNetworkException(
                        InvalidNetworkException.Reason.FAILED,
                        "no available IPv%s addresses on this network's address pools: %s (%s)"
                                .formatted(
                                        subnets.getFirst().subnetCidr().isIpv6() ? "6" : "4",
                                        network.name(),
                                        network.id())));
    }

    /// Verifies that a container's static IP is free and inside a subnet, and returns the address with the prefix
    /// length.
    private static Cidr validateRequestedAddress(
            List<LocalNetwork.Subnet> subnets, String requestedIp, Set<InetAddress> used)
            throws InvalidNetworkException {
        Cidr leased = BridgeOptions.parseAddress(requestedIp)
                .flatMap(address -> subnets.stream()
                        .map(LocalNetwork.Subnet::subnetCidr)
                        .filter(subnet -> subnet.contains(address))
                        .findFirst()
                        .map(subnet -> new Cidr(address, subnet.prefix())))
                .orElseThrow(() -> InvalidNetworkException.invalid(
                        "Invalid address %s: It does not belong to any of this network's subnets"
                                .formatted(requestedIp)));
        if (used.contains(leased.address()) || !isHostAddress(leased, leased.address())) {
            throw InvalidNetworkException.forbidden("Address already in use");
        }
        return leased;
    }

    /// Returns the lowest unused host address in an IP range of a subnet, or empty if the range is full.
    static Optional<InetAddress> firstFree(Cidr subnet, Cidr range, Set<InetAddress> used) {
        InetAddress last = range.last();
        InetAddress candidate = range.network().address();
        while (used.contains(candidate) || !isHostAddress(subnet, candidate)) {
            if (candidate.equals(last)) {
                return Optional.empty();
            }
            candidate = range.nextAddress(candidate);
        }
        return Optional.of(candidate);
    }

    /// Returns whether an address is assignable: neither the subnet's network address nor the IPv4 broadcast
    /// address.
    static boolean isHostAddress(Cidr subnet, InetAddress address) {
        return !address.equals(subnet.network().address()) && (subnet.isIpv6() || !address.equals(subnet.last()));
    }
}
