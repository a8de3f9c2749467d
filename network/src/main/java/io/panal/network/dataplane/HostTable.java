package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.SECOND;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.group;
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

/// The host's nf_tables table `inet panal`: published ports, the containers' access to the outside, and filters.
///
/// The rules of [HostRules] change only with [RuleInputs]; each published port is an element of a map of its
/// [PortScope], and leads to a chain that balances its tasks. A new daemon replaces the whole table in one
/// transaction. Existing connections continue, because the kernel translates addresses only by a connection's first
/// packet.
final class HostTable {
    static final String INGRESS = "panal_ingress";
    static final String GATEWAY = "panal_gwbridge";
    private static final String TABLE = "panal";
    static final TableCheck.Table TABLE_ID = new TableCheck.Table(Nftables.Family.INET, TABLE);

    private final Netlink netlink;
    private final Set<String> chains = new HashSet<>();
    private Map<HostPortKey, List<Target>> writtenPorts = new TreeMap<>();
    private Optional<RuleInputs> writtenInputs = Optional.empty();
    private boolean isRemoved;

    HostTable(Netlink netlink) {
        this.netlink = netlink;
    }

    /// A task's address and port.
    ///
    /// @param address IPv4; IPv6 for a task that has no other. IPv4 clients then connect to the socket of
    ///     [PortReservations]
    /// @param ipv6 the task's address for IPv6 clients. Without one they connect to that socket, too
    record Target(InetAddress address, int port, Optional<InetAddress> ipv6) {
        boolean isIpv6Only() {
            return address instanceof Inet6Address;
        }

        Optional<InetAddress> ipv4() {
            return isIpv6Only() ? Optional.empty() : Optional.of(address);
        }
    }

    /// What the rules depend on, apart from the published ports.
    ///
    /// @param address source address for clients on this node
    /// @param ingress the ingress network's IPv4 subnets, if this node is part of it
    /// @param networks the networks of this host
    /// @param ipv6 whether the kernel redirects IPv6 connections
    /// @param tunnels UDP port of VXLAN, if there are overlays
    record RuleInputs(
            InetAddress address,
            List<Cidr> ingress,
            ContainerNetworks networks,
            boolean ipv6,
            Optional<Integer> tunnels) {}

    /// The networks of containers in the host's namespace.
    ///
    /// @param gateway the gateway bridge's address and prefix, if it exists
    record ContainerNetworks(Optional<Cidr> gateway, List<BridgeNetwork> bridges, RoutedPorts routed) {
        ContainerNetworks {
            bridges = List.copyOf(bridges);
        }

        boolean isEmpty() {
            return gateway.isEmpty() && bridges.isEmpty();
        }

        /// The interfaces of all bridges, including the gateway bridge.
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

    /// Makes the table match in one transaction.
    ///
    /// @param ports the tasks behind each port; an empty list rejects connections
    /// @return the ports that lead to a task now and did not before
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

    /// The difference between the kernel's table and what this object wrote last.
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

    /// The addresses and ports of all targets.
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

    /// Makes the next match write the whole table, and the next removal look for one.
    void invalidate() {
        writtenInputs = Optional.empty();
        isRemoved = false;
    }

    /// Removes the table, also one that this object has not written, such as a saved copy that was loaded at boot.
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

    /// The existing chains, and whether they need rules for IPv6.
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

    /// The elements for a port's targets, by map.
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

    /// As many slots as there are targets; slots of targets without an address of the family lead to the others.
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

    private static Expression[] balance4(PortScope scope, Protocol protocol, int slots) {
        return all(
                isFamily(Expression.FAMILY_IPV4),
                scope.slotKey(protocol, slots),
                group(
                        Expression.lookUp(scope.ipv4SlotMapName(protocol), FIRST, FIRST),
                        Expression.newDestination(Expression.FAMILY_IPV4, FIRST, SECOND)));
    }

    private static Expression[] balance6(PortScope scope, Protocol protocol, int slots) {
        return all(
                isFamily(Expression.FAMILY_IPV6),
                scope.slotKey(protocol, slots),
                group(
                        Expression.lookUp(scope.ipv6SlotMapName(protocol), FIRST, FIRST),
                        Expression.newDestination(Expression.FAMILY_IPV6, FIRST, FIRST + 4)));
    }
}
