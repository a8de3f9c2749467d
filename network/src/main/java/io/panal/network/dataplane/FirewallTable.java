package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.hasBits;
import static io.panal.kernel.netfilter.Expression.host32;
import static io.panal.kernel.netfilter.Expression.incoming;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.outgoing;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.kernel.netfilter.TableContent;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.plan.HostPortKey;
import io.panal.network.task.Deviations;
import io.panal.network.task.TableCheck;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The host's table `inet panal_firewall`: drops VXLAN of strangers, and marks the packets of [FirewallOpenings].
///
/// A packet has the mark only while the other firewalls' chains see it. A mark from before would let anything
/// pass, and one that remained would pass to the packets inside a tunnel.
final class FirewallTable {
    /// One bit of a packet's mark.
    static final int MARK = 0x02000000;

    private static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.INET, "panal_firewall");
    private static final int PRIORITY_BEFORE_OTHERS = -400;
    private static final int PRIORITY_AFTER_OTHERS = 1000;
    private static final int VRRP = 112;

    /// ICMP, ESP, ICMPv6 and VRRP.
    private static final List<Integer> PROTOCOLS_OF_NODES = List.of(1, 50, 58, VRRP);

    /// Also begins the names of the bridges of `panal machine`, which need their way out like containers.
    private static final String BRIDGE_NAME_PREFIX = "panal-";

    private final Netlink netlink;
    private Optional<FirewallOpenings> written = Optional.empty();

    FirewallTable(Netlink netlink) {
        this.netlink = netlink;
    }

    /// Makes the table match in one transaction. Nodes and open ports are elements of sets, so they change no rule.
    void reconcile(FirewallOpenings desired) throws IOException {
        if (written.equals(Optional.of(desired))) {
            return;
        }
        Nftables change = new Nftables(TABLE.family(), TABLE.name());
        Optional<FirewallOpenings> before = written.filter(old -> !old.equals(FirewallOpenings.NONE)
                && old.devices().equals(desired.devices())
                && old.direct().equals(desired.direct())
                && old.dockerBridges().equals(desired.dockerBridges())
                && old.nodePorts().equals(desired.nodePorts())
                && old.vxlanPort().equals(desired.vxlanPort()));
        if (desired.equals(FirewallOpenings.NONE)) {
            change.removeTable();
        } else {
            if (before.isEmpty()) {
                addRules(change.recreateTable(), desired);
            }
            changeElements(change, before.orElse(FirewallOpenings.NONE), desired);
        }
        written = Optional.empty();
        try {
            change.commit(netlink);
            written = Optional.of(desired);
        } catch (IOException failed) {
            if (before.isEmpty()) {
                throw failed;
            }
            // Another program has removed the table or an element.
            reconcile(desired);
        }
    }

    /// Compares the kernel's table with what was written last. If it differs, the next [#reconcile] writes all of
    /// it.
    void check(Deviations findings) throws IOException {
        if (written.isEmpty()) {
            return;
        }
        FirewallOpenings last = written.get();
        Optional<String> difference = last.equals(FirewallOpenings.NONE)
                ? TableContent.read(netlink, TABLE.family(), TABLE.name()).map(_ -> "left over")
                : findings.tables().difference(netlink, TABLE, other -> new FirewallTable(other).reconcile(last));
        if (difference.isPresent() && findings.report("node", TABLE.displayName(), difference.get(), TableCheck.AS_WRITTEN)) {
            written = Optional.empty();
        }
    }

    private static void changeElements(Nftables change, FirewallOpenings before, FirewallOpenings desired) {
        for (boolean isIpv6 : List.of(false, true)) {
            change.remove(nodeSetName(isIpv6), addressKeys(before.nodes(), desired.nodes(), isIpv6));
            change.add(nodeSetName(isIpv6), elements(addressKeys(desired.nodes(), before.nodes(), isIpv6)));
        }
        for (PortScope scope : PortScope.values()) {
            change.remove(scope.openSetName(), portKeys(before.publicPorts(), desired.publicPorts(), scope));
            change.add(scope.openSetName(), elements(portKeys(desired.publicPorts(), before.publicPorts(), scope)));
        }
    }

    private static List<byte[]> addressKeys(Set<InetAddress> all, Set<InetAddress> except, boolean isIpv6) {
        return all.stream()
                .filter(node -> (node instanceof Inet6Address) == isIpv6 && !except.contains(node))
                .map(InetAddress::getAddress)
                .toList();
    }

    private static List<byte[]> portKeys(Set<HostPortKey> all, Set<HostPortKey> except, PortScope scope) {
        return all.stream()
                .filter(port -> PortScope.of(port) == scope && !except.contains(port))
                .map(HostPortKey::mapKey)
                .toList();
    }

    private static List<Nftables.Element> elements(List<byte[]> keys) {
        return keys.stream().map(Nftables.Element::of).toList();
    }

    private static String nodeSetName(boolean isIpv6) {
        return isIpv6 ? "nodes6" : "nodes4";
    }

    private static void addRules(Nftables table, FirewallOpenings desired) {
        table.set(nodeSetName(false), Nftables.Type.ADDRESS4).set(nodeSetName(true), Nftables.Type.ADDRESS6);
        addInput(table, desired);
        addForwarding(table, desired);
        desired.vxlanPort().ifPresent(port -> addTunnelGuards(table, desired, port));
        table.chain("after_input", "filter", Nftables.Hook.INPUT, PRIORITY_AFTER_OTHERS);
        table.rule("after_input", unmark());
        table.chain("after_forward", "filter", Nftables.Hook.FORWARD, PRIORITY_AFTER_OTHERS);
        table.rule("after_forward", unmark());
    }

    /// Keeps this host from forwarding VXLAN that other nodes would take for a node's. Swarms inside containers and
    /// machines talk over their bridge with their own addresses, which no rule here concerns.
    private static void addTunnelGuards(Nftables table, FirewallOpenings desired, int port) {
        table.chain("tunnel_of_container");
        for (Expression[] node : List.of(isNode(false, 12), isNode(false, 16), isNode(true, 8), isNode(true, 24))) {
            table.rule("tunnel_of_container", all(node, group(Expression.drop())));
        }
        table.chain("forwarded_tunnels", "filter", Nftables.Hook.FORWARD, PRIORITY_AFTER_OTHERS);
        table.chain("masqueraded_tunnel");
        for (String device : desired.containerDevices()) {
            table.rule(
                    "forwarded_tunnels",
                    all(
                            toPort(Protocol.UDP, port),
                            incoming(true, device),
                            group(Expression.goTo("tunnel_of_container"))));
            table.rule("masqueraded_tunnel", all(outgoing(true, device), group(Expression.accept())));
        }
        // With this node's address as its source, a container could make the holder give a moving address up.
        table.chain("vrrp");
        desired.containerDevices()
                .forEach(device ->
                        table.rule("vrrp", all(incoming(true, device), group(Expression.goTo("tunnel_of_container")))));
        table.rule("forwarded_tunnels", all(isProtocol(VRRP), group(Expression.goTo("vrrp"))));
        // To any address, because a node may have some that it has not reported.
        table.rule("masqueraded_tunnel", Expression.drop());
        table.chain("after_nat", "filter", Nftables.Hook.POSTROUTING, PRIORITY_AFTER_OTHERS);
        table.rule(
                "after_nat",
                all(
                        toPort(Protocol.UDP, port),
                        hasBits(Expression.Connection.STATUS, Expression.STATUS_SOURCE_CHANGED, true),
                        group(Expression.goTo("masqueraded_tunnel"))));
    }

    private static void addInput(Nftables table, FirewallOpenings desired) {
        table.chain("from_nodes");
        for (HostPortKey port : desired.nodePorts()) {
            table.rule("from_nodes", all(toPort(port.protocol(), port.port()), markAndAccept()));
        }
        for (int protocol : PROTOCOLS_OF_NODES) {
            table.rule("from_nodes", all(isProtocol(protocol), markAndAccept()));
        }
        table.chain("before_input", "filter", Nftables.Hook.INPUT, PRIORITY_BEFORE_OTHERS);
        table.rule("before_input", unmark());
        for (PortScope scope : PortScope.values()) {
            table.set(
                    scope.openSetName(),
                    scope.keyTypes(Nftables.Type.PROTOCOL, Nftables.Type.PORT).toArray(Nftables.Type[]::new));
            table.rule("before_input", all(scope.portKey(), group(Expression.isInSet(scope.openSetName(), FIRST)), markAndAccept()));
        }
        table.rule(
                "before_input", all(toPort(Protocol.TCP, PeerProbes.PORT), incoming(true, HostTable.INGRESS), markAndAccept()));
        table.chain("from_strangers");
        desired.vxlanPort()
                .ifPresent(port ->
                        table.rule("from_strangers", all(toPort(Protocol.UDP, port), group(Expression.drop()))));
        for (String device : desired.containerDevices()) {
            table.rule("before_input", all(incoming(true, device), group(Expression.goTo("from_strangers"))));
        }
        for (Expression[] fromNode : List.of(isNode(false, 12), isNode(true, 8))) {
            table.rule("before_input", all(fromNode, group(Expression.goTo("from_nodes"))));
        }
        table.rule("before_input", Expression.goTo("from_strangers"));
    }

    /// Marks what containers send, the answers to it, and connections to published ports.
    private static void addForwarding(Nftables table, FirewallOpenings desired) {
        table.chain("to_containers");
        table.chain("before_forward", "filter", Nftables.Hook.FORWARD, PRIORITY_BEFORE_OTHERS);
        table.rule("before_forward", unmark());
        // Docker's rules decide who reaches the unpublished ports of its containers.
        for (String device : desired.dockerBridges()) {
            table.rule(
                    "before_forward",
                    all(
                            outgoing(true, device),
                            hasBits(Expression.Connection.STATE, Expression.STATE_ESTABLISHED_OR_RELATED, false),
                            group(Expression.accept())));
        }
        table.rule("before_forward", all(Expression.incomingByAny(BRIDGE_NAME_PREFIX), markAndAccept()));
        table.rule("to_containers", all(Expression.outgoingByAny(BRIDGE_NAME_PREFIX), markAndAccept()));
        for (String device : desired.devices()) {
            table.rule("before_forward", all(incoming(true, device), markAndAccept()));
            table.rule("to_containers", all(outgoing(true, device), markAndAccept()));
        }
        // The host's table decides which of these packets pass.
        desired.direct().forEach(device -> table.rule("before_forward", all(outgoing(true, device), markAndAccept())));
        for (Expression[] expected : List.of(
                hasBits(Expression.Connection.STATE, Expression.STATE_ESTABLISHED_OR_RELATED, true),
                hasBits(Expression.Connection.STATUS, Expression.STATUS_DESTINATION_CHANGED, true))) {
            table.rule("before_forward", all(expected, group(Expression.goTo("to_containers"))));
        }
    }

    /// @param offset the offset of the address in the IP header
    private static Expression[] isNode(boolean isIpv6, int offset) {
        return all(
                isFamily(isIpv6 ? Expression.FAMILY_IPV6 : Expression.FAMILY_IPV4),
                group(
                        Expression.load(Expression.Base.NETWORK, offset, isIpv6 ? 16 : 4, FIRST),
                        Expression.isInSet(nodeSetName(isIpv6), FIRST)));
    }

    private static Expression[] isProtocol(int number) {
        return group(
                Expression.load(Expression.Meta.PROTOCOL, FIRST), Expression.equal(FIRST, new byte[] {(byte) number}));
    }

    private static Expression[] toPort(Protocol protocol, int port) {
        return all(
                Expression.isProtocol(protocol),
                group(
                        Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST),
                        Expression.equal(FIRST, Expression.port(port))));
    }

    static Expression[] isMarked() {
        return group(
                Expression.load(Expression.Meta.MARK, FIRST),
                Expression.and(FIRST, host32(MARK)),
                Expression.equal(FIRST, host32(MARK)));
    }

    private static Expression[] markAndAccept() {
        return all(setMarkBit(MARK), group(Expression.accept()));
    }

    private static Expression[] unmark() {
        return setMarkBit(0);
    }

    private static Expression[] setMarkBit(int bit) {
        return group(
                Expression.load(Expression.Meta.MARK, FIRST),
                Expression.merge(FIRST, host32(~MARK), host32(bit)),
                Expression.store(Expression.Meta.MARK, FIRST));
    }
}
