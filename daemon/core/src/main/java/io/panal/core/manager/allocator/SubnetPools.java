package io.panal.core.manager.allocator;

import io.panal.api.address.Ipv6Subnet;
import io.panal.api.address.Subnet;
import io.panal.api.model.Cluster;
import io.panal.api.model.Network;
import io.panal.api.model.Network.Allocation;
import io.panal.api.model.Node;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Allocates free subnets from the swarm's address pools, and free VXLAN IDs, to networks.
public final class SubnetPools {
    /// Docker's network driver option that requests a specific VXLAN ID.
    public static final String VXLAN_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

    /// The lowest VXLAN ID that is assigned automatically.
    private static final int FIRST_VXLAN_ID = 4096;
    /// The prefix length of automatic IPv4 subnets, unless the swarm sets a subnet size.
    private static final int DEFAULT_PREFIX_LENGTH = 24;
    /// The prefix length of generated unique local IPv6 subnets.
    private static final int ULA_PREFIX_LENGTH = 64;
    /// The upper 64 bits of `fd00::`, the prefix of unique local IPv6 addresses.
    private static final long ULA_PREFIX = 0xFD00_0000_0000_0000L;

    private SubnetPools() {}

    /// Chooses a network's VXLAN ID and subnets, using the requested subnets where the spec has any.
    ///
    /// @return empty if no IPv4 subnet is requested or free
    static Optional<Allocation> allocate(Network network, View view) {
        int vxlanId = chooseVxlanId(network, view);
        List<Network.Subnet> requestedSubnets =
                network.spec().ipam().map(Network.Ipam::config).orElse(List.of()).stream()
                        .filter(subnet -> !subnet.subnet().isEmpty())
                        .toList();
        List<Network.Subnet> ipv4 = requestedSubnets.stream()
                .filter(subnet -> Subnet.parse(subnet.subnet()).isPresent())
                .map(SubnetPools::withGateway)
                .toList();
        List<Network.Subnet> subnets = new ArrayList<>(ipv4);
        if (ipv4.isEmpty()) {
            findFreeSubnet(view, defaultPrefixLength(view))
                    .map(subnet -> withGateway(Network.Subnet.of(subnet.toString(), "", "")))
                    .ifPresent(subnets::add);
        }
        if (subnets.isEmpty()) {
            return Optional.empty();
        }
        if (network.spec().enableIpv6()) {
            List<Network.Subnet> ipv6 = requestedSubnets.stream()
                    .filter(subnet -> Ipv6Subnet.parse(subnet.subnet()).isPresent())
                    .toList();
            subnets.addAll(
                    ipv6.isEmpty()
                            ? List.of(Network.Subnet.of(
                                    generateUlaSubnet(vxlanId, view).toString(), "", ""))
                            : ipv6);
        }
        return Optional.of(new Allocation(vxlanId, subnets));
    }

    /// Returns whether a full network gets another subnet automatically.
    ///
    /// Only the ingress network grows, because each node needs an address there. A subnet chosen by the user
    /// prevents the growth.
    static boolean canGrow(Network network) {
        return network.spec().ingress()
                && !network.departing()
                && network.spec().ipam().map(Network.Ipam::config).orElse(List.of()).stream()
                        .noneMatch(config -> Subnet.parse(config.subnet()).isPresent());
    }

    /// Returns the network with an added subnet that doubles the address count, or else with an added subnet of
    /// the default size. Returns empty if the pools have room for neither.
    static Optional<Network> grow(Network network, View view) {
        return network.allocation().flatMap(allocation -> {
            long size = parseIpv4Subnets(allocation.subnets().stream().map(Network.Subnet::subnet)).stream()
                    .mapToLong(Subnet::size)
                    .sum();
            return findFreeSubnet(view, Integer.SIZE - Long.numberOfTrailingZeros(Long.highestOneBit(size)))
                    .or(() -> findFreeSubnet(view, defaultPrefixLength(view)))
                    .map(addedSubnet -> withGateway(Network.Subnet.of(addedSubnet.toString(), "", "")))
                    .map(addedSubnet -> network.withAllocation(new Allocation(
                            allocation.vxlanId(),
                            Stream.concat(allocation.subnets().stream(), Stream.of(addedSubnet))
                                    .toList())));
        });
    }

    /// Returns the subnet with the first usable address as gateway, like Docker, unless a gateway is already set.
    private static Network.Subnet withGateway(Network.Subnet config) {
        Optional<Subnet> whole = Subnet.parse(config.subnet());
        if (!config.gateway().isEmpty() || whole.isEmpty()) {
            return config;
        }
        Subnet pool = Subnet.parse(config.ipRange()).orElse(whole.get());
        List<Long> auxiliary = config.auxiliaryAddresses().values().stream()
                .flatMap(text -> Subnet.parseAddress(text).stream())
                .toList();
        long gateway = Math.max(pool.base(), whole.get().base() + 1);
        while (auxiliary.contains(gateway)) {
            gateway++;
        }
        return new Network.Subnet(
                config.subnet(), config.ipRange(), Subnet.formatAddress(gateway), config.auxiliaryAddresses());
    }

    /// Returns the VXLAN ID from a network's options, or else the lowest free ID from 4096 on.
    private static int chooseVxlanId(Network network, View view) {
        NavigableMap<Integer, Network> taken = vxlanIds(view);
        String requested = network.spec().options().getOrDefault(VXLAN_OPTION, "");
        if (!requested.isEmpty()) {
            return Integer.parseInt(requested);
        }
        int id = FIRST_VXLAN_ID;
        while (taken.containsKey(id)) {
            id++;
        }
        return id;
    }

    /// Returns the networks by VXLAN ID, including IDs that are requested but not yet allocated.
    public static NavigableMap<Integer, Network> vxlanIds(View view) {
        NavigableMap<Integer, Network> taken = new TreeMap<>();
        for (Network network : view.networks().all()) {
            String requested = network.spec().options().getOrDefault(VXLAN_OPTION, "");
            if (!requested.isEmpty()) {
                taken.put(Integer.parseInt(requested), network);
            }
            network.allocation().ifPresent(allocation -> taken.put(allocation.vxlanId(), network));
        }
        return taken;
    }

    /// Returns the CIDRs of all networks: the allocated subnets, or the requested subnets of a network without an
    /// allocation.
    ///
    /// @param includeRemoved whether to include networks that a user has removed but that are not yet deleted
    public static List<String> subnets(View view, boolean includeRemoved) {
        return view.networks().all().stream()
                .filter(network -> includeRemoved || !network.departing())
                .flatMap(network -> network
                        .allocation()
                        .map(Allocation::subnets)
                        .or(() -> network.spec().ipam().map(Network.Ipam::config))
                        .orElse(List.of())
                        .stream())
                .map(Network.Subnet::subnet)
                .toList();
    }

    /// Returns the first subnet in the pools that overlaps neither another network, nor an address or route of any
    /// node. If routes cover all pools, such as a route to 10.0.0.0/8, the routes are ignored and only networks
    /// and node addresses are avoided.
    private static Optional<Subnet> findFreeSubnet(View view, int bits) {
        List<Subnet> taken = new ArrayList<>(parseIpv4Subnets(subnets(view, true).stream()));
        taken.addAll(parseIpv4Subnets(
                view.nodes().all().stream().map(node -> node.status().addr())));
        List<Subnet> routed = new ArrayList<>(taken);
        routed.addAll(parseIpv4Subnets(view.nodes().all().stream()
                .flatMap(node -> node.description().stream())
                .map(Node.Description::hostSubnets)
                .flatMap(List::stream)));
        return findFreeInPools(addressPools(view), bits, routed)
                .or(() -> findFreeInPools(addressPools(view), bits, taken));
    }

    /// Parses CIDR strings, and skips IPv6 and malformed entries.
    private static List<Subnet> parseIpv4Subnets(Stream<String> texts) {
        return texts.flatMap(text -> Subnet.parse(text).stream()).toList();
    }

    /// Returns the ranges from which overlay subnets are allocated (`--default-addr-pool`).
    private static List<Subnet> addressPools(View view) {
        List<String> named = view.cluster()
                .map(Cluster::addressing)
                .map(Cluster.Addressing::defaultAddrPool)
                .filter(pools -> !pools.isEmpty())
                .orElse(List.of(Cluster.Addressing.DEFAULT_POOL));
        return parseIpv4Subnets(named.stream());
    }

    /// Returns the swarm's prefix length for automatic IPv4 subnets; 24 if unset.
    private static int defaultPrefixLength(View view) {
        return view.cluster()
                .map(cluster -> cluster.addressing().subnetSize())
                .filter(size -> size > 0)
                .orElse(DEFAULT_PREFIX_LENGTH);
    }

    /// Returns the first subnet with prefix length `bits` that lies in a pool and overlaps no taken subnet.
    private static Optional<Subnet> findFreeInPools(List<Subnet> pools, int bits, List<Subnet> taken) {
        long step = 1L << (32 - bits);
        for (Subnet pool : pools) {
            for (long base = pool.base(); base + step <= pool.base() + pool.size(); base += step) {
                Subnet candidate = new Subnet(base, bits);
                if (!candidate.overlapsAny(taken)) {
                    return Optional.of(candidate);
                }
            }
        }
        return Optional.empty();
    }

    /// Generates an unused unique local IPv6 subnet (RFC 4193) from the swarm's ID and the network's VXLAN ID.
    private static Ipv6Subnet generateUlaSubnet(int vxlanId, View view) {
        List<Ipv6Subnet> taken = subnets(view, true).stream()
                .flatMap(text -> Ipv6Subnet.parse(text).stream())
                .toList();
        long swarm =
                view.cluster().map(cluster -> cluster.id().value()).orElse("").hashCode() & 0xFFFF_FFFFL;
        long number = vxlanId;
        while (true) {
            Ipv6Subnet candidate =
                    new Ipv6Subnet(ULA_PREFIX | swarm << 24 | (number & 0xFF_FFFFL), 0, ULA_PREFIX_LENGTH);
            if (taken.stream().noneMatch(candidate::overlaps)) {
                return candidate;
            }
            number++;
        }
    }
}
