package io.panal.core.manager.allocator;

import io.panal.api.address.Ipv6Subnet;
import io.panal.api.address.Subnet;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.SlotAddress;
import io.panal.api.reason.NetworkText;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.AddressLeases;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Allocates IP addresses in the swarm's networks during one turn.
///
/// An address is free unless an object in the draft state holds the address. Callers must therefore add each
/// address to the draft before allocating again in the same network.
final class AddressAllocator {
    /// The allocatable IPv4 addresses of one subnet.
    ///
    /// @param pool the part of the subnet from which addresses are allocated
    /// @param reserved the addresses in the pool that are never allocated
    private record AddressRange(Id<Network> network, Subnet subnet, Subnet pool, NavigableSet<Long> reserved) {
        /// Creates a range that allocates from the requested pool, or from the whole subnet if the pool is not
        /// inside the subnet.
        static AddressRange of(Id<Network> network, Subnet subnet, Subnet requestedPool) {
            boolean isPart = subnet.contains(requestedPool.base()) && requestedPool.bits() >= subnet.bits();
            return new AddressRange(network, subnet, isPart ? requestedPool : subnet, new TreeSet<>());
        }

        /// Excludes an IPv4 address, such as the gateway, from allocation. Ignores an address outside the
        /// pool.
        void reserve(long address) {
            if (pool.contains(address)) {
                reserved.add(address);
            }
        }

        /// Returns the pool's highest IPv4 address, as a number.
        private long lastAddress() {
            return pool.base() + pool.size() - 1;
        }

        /// Returns the number of allocatable addresses in the pool, whether free or in use.
        long capacity() {
            return pool.size() - reserved.size();
        }

        /// Counts the pool's IP addresses that are in use.
        long countAllocated(AddressLeases leases) {
            return leases.count(network, pool.base(), lastAddress());
        }

        /// Returns whether an IPv4 address is in the pool, and neither reserved nor in use.
        boolean isFree(long address, AddressLeases leases) {
            return pool.contains(address) && !reserved.contains(address) && !leases.isTaken(network, address);
        }

        /// Returns the next free address after the most recently allocated address, in CIDR notation, wrapping
        /// around; empty if the pool is full.
        ///
        /// A released address is not reused immediately, because peers may still send packets to the previous
        /// owner.
        Optional<String> findFree(AddressLeases leases) {
            OptionalLong latest = leases.lastAllocated(network, pool.base(), lastAddress());
            OptionalLong found = findFreeFrom(latest.isPresent() ? latest.getAsLong() + 1 : pool.base(), leases);
            found = found.isPresent() ? found : findFreeFrom(pool.base(), leases);
            return found.isPresent() ? Optional.of(toCidr(found.getAsLong())) : Optional.empty();
        }

        /// Returns the lowest free, unreserved IPv4 address at or above `from`, without wrapping around.
        private OptionalLong findFreeFrom(long from, AddressLeases leases) {
            OptionalLong found = leases.firstFree(network, from, lastAddress());
            while (found.isPresent() && reserved.contains(found.getAsLong())) {
                found = leases.firstFree(network, found.getAsLong() + 1, lastAddress());
            }
            return found;
        }

        /// Formats a numeric IPv4 address with the subnet's prefix length.
        String toCidr(long address) {
            return Subnet.formatAddress(address) + "/" + subnet.bits();
        }
    }

    /// The IPv4 ranges and IPv6 subnets of one network.
    ///
    /// @param ipv6 the subnets in which every owner of an IPv4 address also has a derived IPv6 address
    private record AddressSpace(List<AddressRange> ranges, List<Ipv6Subnet> ipv6) {
        /// The empty address space of a network that has no subnet yet.
        static final AddressSpace NONE = new AddressSpace(List.of(), List.of());

        /// Creates a network's address space, reserving each subnet's first and last address, gateway and
        /// auxiliary addresses.
        static AddressSpace of(Id<Network> network, List<Network.Subnet> subnets) {
            List<AddressRange> ranges = subnets.stream()
                    .flatMap(config ->
                            Subnet.parse(config.subnet()).stream().map(subnet -> createRange(network, config, subnet)))
                    .toList();
            List<Ipv6Subnet> ipv6 = subnets.stream()
                    .flatMap(config -> Ipv6Subnet.parse(config.subnet()).stream())
                    .toList();
            for (Network.Subnet config : subnets) {
                for (Ipv6Subnet ipv6Subnet : ipv6) {
                    reservedAddresses(config)
                            .flatMap(text -> ipv6Subnet.ipv4Of(text).stream())
                            .forEach(number -> ranges.forEach(range -> range.reserve(number)));
                }
            }
            return new AddressSpace(ranges, ipv6);
        }

        /// Creates a subnet's allocation pool, excluding the network, broadcast, gateway and auxiliary
        /// addresses.
        private static AddressRange createRange(Id<Network> network, Network.Subnet config, Subnet subnet) {
            AddressRange range = AddressRange.of(
                    network, subnet, Subnet.parse(config.ipRange()).orElse(subnet));
            range.reserve(subnet.base());
            range.reserve(subnet.base() + subnet.size() - 1);
            reservedAddresses(config)
                    .flatMap(text -> Subnet.parseAddress(text).stream())
                    .forEach(range::reserve);
            return range;
        }

        /// Returns a subnet's gateway and auxiliary addresses, which are never allocated.
        private static Stream<String> reservedAddresses(Network.Subnet config) {
            return Stream.concat(Stream.of(config.gateway()), config.auxiliaryAddresses().values().stream());
        }

        /// Returns the IPv4 address, followed by the derived address in each IPv6 subnet.
        List<String> withIpv6(String ipv4Address) {
            List<String> all = new ArrayList<>(List.of(ipv4Address));
            for (Ipv6Subnet ipv6Subnet : ipv6) {
                Subnet.parseAddress(ipv4Address)
                        .ifPresent(number -> all.add(ipv6Subnet.addressOf(number) + "/" + ipv6Subnet.bits()));
            }
            return all;
        }
    }

    /// The current turn, whose draft state shows the IP addresses in use.
    private final Turn turn;
    /// Caches the parsed address pools of each network.
    private final NavigableMap<Id<Network>, AddressSpace> spaces = new TreeMap<>();
    /// Caches, per network, the number of IP addresses reserved for replicas that currently have no live task.
    private final NavigableMap<Id<Network>, Long> idleReservations = new TreeMap<>();

    AddressAllocator(Turn turn) {
        this.turn = turn;
    }

    /// Returns a network's cached address pools; no pools if the network has no subnet yet.
    private AddressSpace addressSpaceOf(Id<Network> id) {
        Optional<Network.Allocation> allocation =
                turn.view().networks().find(id).flatMap(Network::allocation);
        return allocation
                .map(allocated -> spaces.computeIfAbsent(id, _ -> AddressSpace.of(id, allocated.subnets())))
                .orElse(AddressSpace.NONE);
    }

    /// Returns the index of the IP addresses in use, including uncommitted allocations.
    private AddressLeases leases() {
        return turn.view().leases();
    }

    /// Returns a free IPv4 address in CIDR notation; empty if the network is full or has no subnet yet. Adds a
    /// subnet to a full network if [SubnetPools#canGrow] allows that.
    Optional<String> allocate(Id<Network> network) {
        Optional<Network> growing = turn.view().networks().find(network).filter(SubnetPools::canGrow);
        List<AddressRange> ranges = addressSpaceOf(network).ranges();
        // The newest subnet has the most room.
        Optional<String> free = (growing.isPresent() ? ranges.reversed() : ranges)
                .stream().flatMap(range -> range.findFree(leases()).stream()).findFirst();
        Optional<Network> grown =
                free.isEmpty() ? growing.flatMap(full -> SubnetPools.grow(full, turn.view())) : Optional.empty();
        if (grown.isEmpty()) {
            return free;
        }
        turn.put(grown.get());
        spaces.remove(network);
        return allocate(network);
    }

    /// Allocates the requested IPv4 address and the corresponding IPv6 addresses, in the format of
    /// [#allocateDualStack].
    ///
    /// @return empty if the address is in use or cannot be allocated in this network
    Optional<List<String>> allocateRequested(Id<Network> network, String requestedAddress) {
        AddressSpace space = addressSpaceOf(network);
        return Subnet.parseAddress(requestedAddress)
                .flatMap(number -> space.ranges().stream()
                        .filter(range -> range.isFree(number, leases()))
                        .findFirst()
                        .map(range -> space.withIpv6(range.toCidr(number))));
    }

    /// Returns a free address for each IP family of the network, in CIDR notation, IPv4 first.
    ///
    /// @return empty if the network is full or has no subnet yet
    Optional<List<String>> allocateDualStack(Id<Network> network) {
        return allocate(network).map(addressSpaceOf(network)::withIpv6);
    }

    /// Returns a slot's reserved IPv4 address, followed by the corresponding IPv6 addresses.
    List<String> withIpv6(SlotAddress reserved) {
        return addressSpaceOf(reserved.network()).withIpv6(reserved.address());
    }

    /// Describes how many addresses of a network are in use, for the error message about a full network.
    String describeUsage(Id<Network> network) {
        List<AddressRange> ranges = addressSpaceOf(network).ranges();
        long idle = idleReservations.computeIfAbsent(network, _ -> SlotAddresses.countIdle(network, turn.view()));
        long used = ranges.stream()
                .mapToLong(range -> range.countAllocated(leases()))
                .sum();
        long capacity = ranges.stream().mapToLong(AddressRange::capacity).sum();
        return idle == 0
                ? NetworkText.ADDRESSES_IN_USE.format(used, capacity)
                : NetworkText.ADDRESSES_HELD_BY_SLOTS.format(used, capacity, idle);
    }
}
