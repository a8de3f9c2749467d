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
    private static final String TABLE = "panal";
    static final TableCheck.Table TABLE_ID = new TableCheck.Table(Nftables.Family.INET, TABLE);

    private final Netlink netlink;
    private final Set<String> chains = new HashSet<>();
    private Map<HostPortKey, List<Target>> writtenPorts = new TreeMap<>();
    /// The inputs of the rules that are in the kernel; empty if the whole table must be rewritten.
    private Optional<RuleInputs> writtenInputs = Optional.empty();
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

        Optional<InetAddress> ipv4() {
            return isIpv6Only() ? Optional.empty() : Optional.of(address);
        }
    }

    /// The values, other than published ports, from which the host table's rules are generated.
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

        boolean isEmpty() {
            return gateway.isEmpty() && bridges.isEmpty();
        }

        /// Returns the interface names of all bridges, including the gateway bridge.
        List<String> devices() {
            return Stream.concat(
                            gateway.map(_ -> GATEWAY).stream(), bridges.stream().map(BridgeNetwork::device))
                    .toList();
        }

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

    /// Returns the map elements that assign a port's load-balancing slots to targets, by map name.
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

    /// Returns a load-balancing map element per target, for a single address family. The slots of targets that
    /// lack an address in the family point to the other targets.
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

    /// Returns the rule that distributes IPv4 connections round-robin over a port's slots by DNAT.
    private static Expression[] balance4(PortScope scope, Protocol protocol, int slots) {
        return all(
                isFamily(Expression.FAMILY_IPV4),
                scope.slotKey(protocol, slots),
                group(
                        Expression.lookUp(scope.ipv4SlotMapName(protocol), FIRST, FIRST),
                        Expression.newDestination(Expression.FAMILY_IPV4, FIRST, SECOND)));
    }

    /// Returns the rule that distributes IPv6 connections round-robin over a port's slots by DNAT.
    private static Expression[] balance6(PortScope scope, Protocol protocol, int slots) {
        return all(
                isFamily(Expression.FAMILY_IPV6),
                scope.slotKey(protocol, slots),
                group(
                        Expression.lookUp(scope.ipv6SlotMapName(protocol), FIRST, FIRST),
                        Expression.newDestination(Expression.FAMILY_IPV6, FIRST, FIRST + 4)));
    }
}
