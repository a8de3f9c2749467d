package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.SECOND;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.port;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netfilter.TableContent;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.HostPortKey;
import io.panal.network.task.BackendChains;
import io.panal.network.task.Ipv6Aliases;
import io.panal.network.task.TableCheck;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Maintains the host's nf_tables table `inet panal`, which implements published ports, outbound NAT for
/// containers, and filters.
///
/// The rules of [HostRules] change only with [RuleInputs]. Each published port is an element in a map of the
/// port's [PortScope], and points to a chain that load-balances over the tasks.
///
/// A restarted daemon replaces the whole table in a single transaction. Existing connections continue, because the
/// kernel decides on NAT only at a connection's first packet.
final class HostTable {
    /// The name of the host's interface in the ingress network.
    static final String INGRESS = "panal_ingress";
    /// The interface name of the gateway bridge.
    static final String GATEWAY = "panal_gwbridge";
    /// The name of the nftables table for published ports and NAT.
    private static final String TABLE = "panal";
    /// Identifies the nftables table `inet panal` in drift checks.
    static final TableCheck.Table TABLE_ID = new TableCheck.Table(Nftables.Family.INET, TABLE);

    /// The netfilter socket through which the table is read and written.
    private final Netlink netlink;
    /// The names of the load-balancing chains that already exist in the kernel's table.
    private final Set<String> chains = new HashSet<>();
    /// The backends of each published port, as last written to nftables.
    private Map<HostPortKey, List<Target>> writtenPorts = new TreeMap<>();
    /// The settings from which the kernel's current nftables rules were generated, kept to detect when the table
    /// needs rewriting. Empty forces a full rewrite.
    private Optional<RuleInputs> writtenInputs = Optional.empty();
    /// Indicates that the nftables table has been deleted, and should not exist.
    private boolean isRemoved;

    HostTable(Netlink netlink) {
        this.netlink = netlink;
    }

    /// A task's address and port, as a backend of a published port.
    ///
    /// @param address the IPv4 address, or the IPv6 address of an IPv6-only task, whose IPv4 clients are relayed
    ///     by [PortReservations]
    /// @param ipv6 the address for IPv6 clients; if empty, these clients are relayed too
    record Target(InetAddress address, int port, Optional<InetAddress> ipv6) {
        boolean isIpv6Only() {
            return address instanceof Inet6Address;
        }

        /// Returns the backend task's IPv4 address; empty for an IPv6-only task.
        Optional<InetAddress> ipv4() {
            return isIpv6Only() ? Optional.empty() : Optional.of(address);
        }
    }

    /// The inputs for generating the host's nftables rules, apart from the published ports.
    ///
    /// @param address the source NAT address for clients on this node
    /// @param ingress the ingress network's IPv4 subnets, if this node is attached
    /// @param networks the host-local networks
    /// @param ipv6 whether the kernel redirects IPv6 connections
    /// @param tunnels the VXLAN UDP port, if there are overlays
    record RuleInputs(
            InetAddress address,
            List<Cidr> ingress,
            ContainerNetworks networks,
            boolean ipv6,
            Optional<Integer> tunnels) {}

    /// The container networks that have a bridge in the host's namespace.
    ///
    /// @param gateway the gateway bridge's address and prefix length; empty without a gateway bridge
    record ContainerNetworks(Optional<Cidr> gateway, List<BridgeNetwork> bridges, RoutedPorts routed) {
        ContainerNetworks {
            bridges = List.copyOf(bridges);
        }

        /// Returns whether the host has neither a gateway bridge nor a bridge network.
        boolean isEmpty() {
            return gateway.isEmpty() && bridges.isEmpty();
        }

        /// Returns the interface names of all bridges, including the gateway bridge.
        List<String> devices() {
            return Stream.concat(
                            gateway.map(_ -> GATEWAY).stream(), bridges.stream().map(BridgeNetwork::device))
                    .toList();
        }

        /// Returns the IPv4 and IPv6 subnets of the gateway bridge and of all bridge networks.
        List<Cidr> subnets() {
            return Stream.concat(
                            gateway.stream().flatMap(address -> Stream.of(address, Ipv6Aliases.of(address))),
                            bridges.stream().flatMap(bridge -> bridge.gateways().stream()))
                    .toList();
        }
    }

    /// Updates the rules and published ports of the kernel's table in a single transaction.
    ///
    /// @param ports the tasks behind each port; an empty list rejects connections
    /// @return the ports that now have a task and previously had none
    Set<HostPortKey> reconcile(RuleInputs inputs, Map<HostPortKey, List<Target>> ports) throws IOException {
        Nftables change = new Nftables(Nftables.Family.INET, TABLE);
        Set<String> newChains = new HashSet<>();
        Map<HostPortKey, List<Target>> before = writtenPorts;
        boolean isNewTable = !writtenInputs.equals(Optional.of(inputs));
        if (isNewTable) {
            HostRules.add(change.recreateTable(), inputs);
            before = new TreeMap<>();
        } else {
            newChains.addAll(chains);
        }
        Set<HostPortKey> keys = new TreeSet<>(before.keySet());
        keys.addAll(ports.keySet());
        for (HostPortKey key : keys) {
            List<Target> old = before.get(key);
            List<Target> now = ports.get(key);
            if (old != null && !old.equals(now)) {
                unpublish(change, key, old);
            }
            if (now != null && !now.equals(old)) {
                publish(change, key, now, new Chains(newChains, inputs.ipv6()));
            }
        }
        invalidate();
        change.commit(netlink);
        writtenInputs = Optional.of(inputs);
        Set<HostPortKey> opened = new TreeSet<>();
        for (Map.Entry<HostPortKey, List<Target>> port : ports.entrySet()) {
            if (!port.getValue().isEmpty()
                    && before.getOrDefault(port.getKey(), List.of()).isEmpty()) {
                opened.add(port.getKey());
            }
        }
        writtenPorts = new TreeMap<>(ports);
        chains.clear();
        chains.addAll(newChains);
        return opened;
    }

    /// Describes how the kernel's table differs from the last written content, or returns empty if there is no
    /// difference.
    Optional<String> difference(TableCheck check) throws IOException {
        if (isRemoved) {
            return existsInKernel() ? Optional.of("left over") : Optional.empty();
        }
        Optional<RuleInputs> lastEntry = writtenInputs;
        Map<HostPortKey, List<Target>> ports = writtenPorts;
        return lastEntry.isEmpty()
                ? Optional.empty()
                : check.difference(netlink, TABLE_ID, other -> new HostTable(other).reconcile(lastEntry.get(), ports));
    }

    /// Returns the socket addresses of all tasks behind the published ports, as last written.
    Set<InetSocketAddress> backendAddresses() {
        return writtenPorts.values().stream()
                .flatMap(List::stream)
                .flatMap(target -> Stream.concat(Stream.of(target.address()), target.ipv6().stream())
                        .map(address -> new InetSocketAddress(address, target.port())))
                .collect(Collectors.toSet());
    }

    private boolean existsInKernel() throws IOException {
        return TableContent.read(netlink, TABLE_ID.family(), TABLE).isPresent();
    }

    /// Discards the cached table state, so that the next [#reconcile] rewrites the whole table, and the next
    /// [#remove] queries the kernel.
    void invalidate() {
        writtenInputs = Optional.empty();
        isRemoved = false;
    }

    /// Deletes the table from the kernel, even a table that this daemon did not write, such as a saved copy loaded
    /// at boot.
    void remove() throws IOException {
        if (!isRemoved && existsInKernel()) {
            new Nftables(Nftables.Family.INET, TABLE).removeTable().commit(netlink);
        }
        isRemoved = true;
        writtenInputs = Optional.empty();
        writtenPorts = new TreeMap<>();
        chains.clear();
    }

    /// Adds the removal of a published port and the port's previous backends to an nftables transaction.
    private static void unpublish(Nftables change, HostPortKey key, List<Target> old) {
        PortScope scope = PortScope.of(key);
        if (old.isEmpty()) {
            change.remove(scope.closedSetName(), List.of(key.mapKey()));
            return;
        }
        change.remove(scope.publishedMapName(), List.of(key.mapKey()));
        slotsByMap(key, old)
                .forEach((map, slots) -> change.remove(
                        map,
                        IntStream.range(0, slots.size()).mapToObj(key::slotKey).toList()));
    }

    /// The names of the load-balancing chains that already exist, and whether new chains need IPv6 rules.
    private record Chains(Set<String> names, boolean ipv6) {}

    /// Adds a published port to an nftables transaction: load-balanced over the targets, or rejecting connections
    /// without targets.
    private static void publish(Nftables change, HostPortKey key, List<Target> targets, Chains chains) {
        PortScope scope = PortScope.of(key);
        if (targets.isEmpty()) {
            change.add(scope.closedSetName(), List.of(Nftables.Element.of(key.mapKey())));
            return;
        }
        String chain = BackendChains.chainName(scope.chainNamePrefix(key.protocol()), targets.size(), key.port());
        if (chains.names().add(chain)) {
            change.chain(chain);
            // During a commit a packet may find its slot missing. Slot 0 always exists.
            for (int slots : List.of(targets.size(), 1)) {
                if (scope.hasIpv4()) {
                    change.rule(chain, balance4(scope, key.protocol(), slots));
                }
                if (scope.hasIpv6() && chains.ipv6()) {
                    change.rule(chain, balance6(scope, key.protocol(), slots));
                }
            }
        }
        slotsByMap(key, targets).forEach(change::add);
        change.goTo(scope.publishedMapName(), key.mapKey(), chain);
    }

    /// Returns the nftables map entries that load-balance a published port over the tasks, by map name.
    private static Map<String, List<Nftables.Element>> slotsByMap(HostPortKey key, List<Target> targets) {
        PortScope scope = PortScope.of(key);
        Map<String, List<Nftables.Element>> slots = new TreeMap<>();
        if (scope.hasIpv4()) {
            slots.put(scope.ipv4SlotMapName(key.protocol()), slots(key, targets, Target::ipv4));
        }
        if (scope.hasIpv6()) {
            slots.put(scope.ipv6SlotMapName(key.protocol()), slots(key, targets, Target::ipv6));
        }
        return slots;
    }

    /// Builds the nftables map elements that load-balance a published port across backends, for one address
    /// family. There is one element per backend. If a backend has no address in the family, another backend takes
    /// its place.
    private static List<Nftables.Element> slots(
            HostPortKey key, List<Target> targets, Function<Target, Optional<InetAddress>> family) {
        List<byte[]> able = targets.stream()
                .flatMap(target -> family.apply(target).stream()
                        .map(address -> Nftables.concatenate(address.getAddress(), port(target.port()))))
                .toList();
        return able.isEmpty()
                ? List.of()
                : IntStream.range(0, targets.size())
                        .mapToObj(slot -> new Nftables.Element(key.slotKey(slot), able.get(slot % able.size())))
                        .toList();
    }

    /// Returns the DNAT rule that distributes a published port's IPv4 connections round-robin over the backends.
    /// `slots` is the number of entries in the port's backend map.
    private static Expression[] balance4(PortScope scope, Protocol protocol, int slots) {
        return all(
                isFamily(Expression.FAMILY_IPV4),
                scope.slotKey(protocol, slots),
                group(
                        Expression.lookUp(scope.ipv4SlotMapName(protocol), FIRST, FIRST),
                        Expression.newDestination(Expression.FAMILY_IPV4, FIRST, SECOND)));
    }

    /// Returns the DNAT rule that load-balances a published port's IPv6 connections round-robin.
    ///
    /// @param slots the number of entries in the port's backend map
    private static Expression[] balance6(PortScope scope, Protocol protocol, int slots) {
        return all(
                isFamily(Expression.FAMILY_IPV6),
                scope.slotKey(protocol, slots),
                group(
                        Expression.lookUp(scope.ipv6SlotMapName(protocol), FIRST, FIRST),
                        Expression.newDestination(Expression.FAMILY_IPV6, FIRST, FIRST + 4)));
    }
}
