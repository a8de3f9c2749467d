package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.hasBits;
import static io.panal.kernel.netfilter.Expression.host32;
import static io.panal.kernel.netfilter.Expression.incoming;
import static io.panal.kernel.netfilter.Expression.isFamily;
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

/// Maintains the host's nf_tables table `inet panal_firewall`, which drops VXLAN packets from untrusted hosts, and
/// marks the packets that [FirewallOpenings] allows.
///
/// A packet carries the mark only while traversing the other firewalls' chains. A pre-existing mark would let any
/// packet pass, and a leftover mark would be inherited by the packets inside a tunnel.
final class FirewallTable {
    /// The bit of the packet mark (fwmark) that makes Panal's rule in other firewalls accept a packet.
    static final int MARK = 0x02000000;

    /// The nftables table `inet panal_firewall`, which marks the packets that other firewalls should accept.
    private static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.INET, "panal_firewall");
    /// The nftables priority of the chains that mark packets before other firewalls run.
    private static final int PRIORITY_BEFORE_OTHERS = -400;
    /// The nftables priority of the chains that run after other firewalls, for example to clear the mark.
    private static final int PRIORITY_AFTER_OTHERS = 1000;
    /// The IP protocol number of VRRP.
    private static final int VRRP = 112;

    /// The IP protocols that are accepted from other swarm nodes: ICMP, ICMPv6 and VRRP.
    private static final List<Integer> PROTOCOLS_OF_NODES = List.of(1, 58, VRRP);

    /// The name prefix of the bridges whose traffic is forwarded. Also covers the bridges of `panal machine`,
    /// because machines need outbound access like containers.
    private static final String BRIDGE_NAME_PREFIX = "panal-";

    /// The netfilter socket through which the table is read and written.
    private final Netlink netlink;
    /// The content last written to the kernel; empty if the whole table must be rewritten.
    private Optional<FirewallOpenings> written = Optional.empty();

    FirewallTable(Netlink netlink) {
        this.netlink = netlink;
    }

    /// Updates the kernel's table in a single transaction. Nodes and open ports are set elements, so changes to
    /// nodes or ports rewrite no rule.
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

    /// Compares the kernel's table with the last written content. After a difference, the next [#reconcile]
    /// rewrites the whole table.
    void check(Deviations findings) throws IOException {
        if (written.isEmpty()) {
            return;
        }
        FirewallOpenings last = written.get();
        Optional<String> difference = last.equals(FirewallOpenings.NONE)
                ? TableContent.read(netlink, TABLE.family(), TABLE.name()).map(_ -> "left over")
                : findings.tables().difference(netlink, TABLE, other -> new FirewallTable(other).reconcile(last));
        if (difference.isPresent()
                && findings.report("node", TABLE.displayName(), difference.get(), TableCheck.AS_WRITTEN)) {
            written = Optional.empty();
        }
    }

    /// Adds the differences in node addresses and public ports to an nftables transaction.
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

    /// Returns the IPv4 or IPv6 addresses that are in `all` but not in `except`, encoded as keys of an nftables
    /// set.
    private static List<byte[]> addressKeys(Set<InetAddress> all, Set<InetAddress> except, boolean isIpv6) {
        return all.stream()
                .filter(node -> (node instanceof Inet6Address) == isIpv6 && !except.contains(node))
                .map(InetAddress::getAddress)
                .toList();
    }

    /// Returns the nf_tables set keys of the published ports to open or close in the firewall. Selects the ports
    /// that are in `all` but not in `except`, and whose bind address matches `scope`.
    private static List<byte[]> portKeys(Set<HostPortKey> all, Set<HostPortKey> except, PortScope scope) {
        return all.stream()
                .filter(port -> PortScope.of(port) == scope && !except.contains(port))
                .map(HostPortKey::mapKey)
                .toList();
    }

    /// Wraps raw keys as elements of an nftables set.
    private static List<Nftables.Element> elements(List<byte[]> keys) {
        return keys.stream().map(Nftables.Element::of).toList();
    }

    /// Returns the name of the nftables set with the swarm nodes' IPv4 or IPv6 addresses.
    private static String nodeSetName(boolean isIpv6) {
        return isIpv6 ? "nodes6" : "nodes4";
    }

    /// Adds all sets, chains and rules of Panal's firewall table to a transaction, without the sets' elements.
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

    /// Adds rules that stop containers from impersonating a node with VXLAN or VRRP packets.
    ///
    /// Swarms nested in containers or machines communicate over a bridge with different addresses, and are not
    /// affected.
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
        // With this node's source address, a container could make the VRRP master release a moving address.
        table.chain("vrrp");
        desired.containerDevices()
                .forEach(device ->
                        table.rule("vrrp", all(incoming(true, device), group(Expression.goTo("tunnel_of_container")))));
        table.rule("forwarded_tunnels", all(isProtocol(VRRP), group(Expression.goTo("vrrp"))));
        // Drop regardless of the destination, because a node may have unreported addresses.
        table.rule("masqueraded_tunnel", Expression.drop());
        table.chain("after_nat", "filter", Nftables.Hook.POSTROUTING, PRIORITY_AFTER_OTHERS);
        table.rule(
                "after_nat",
                all(
                        toPort(Protocol.UDP, port),
                        hasBits(Expression.Connection.STATUS, Expression.STATUS_SOURCE_CHANGED, true),
                        group(Expression.goTo("masqueraded_tunnel"))));
    }

    /// Adds the input chains, which mark packets to open ports and drop VXLAN packets that do not come from a
    /// node.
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
            table.rule(
                    "before_input",
                    all(scope.portKey(), group(Expression.isInSet(scope.openSetName(), FIRST)), markAndAccept()));
        }
        table.rule(
                "before_input",
                all(toPort(Protocol.TCP, PeerProbes.PORT), incoming(true, HostTable.INGRESS), markAndAccept()));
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

    /// Adds the forward chains, which mark outbound container traffic, the replies, and connections to published
    /// ports.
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

    /// Matches packets whose source or destination address belongs to a swarm node.
    ///
    /// @param offset the byte offset of the address in the IP header
    private static Expression[] isNode(boolean isIpv6, int offset) {
        return all(
                isFamily(isIpv6 ? Expression.FAMILY_IPV6 : Expression.FAMILY_IPV4),
                group(
                        Expression.load(Expression.Base.NETWORK, offset, isIpv6 ? 16 : 4, FIRST),
                        Expression.isInSet(nodeSetName(isIpv6), FIRST)));
    }

    /// Returns the nftables expressions that match an IP protocol number.
    private static Expression[] isProtocol(int number) {
        return group(
                Expression.load(Expression.Meta.PROTOCOL, FIRST), Expression.equal(FIRST, new byte[] {(byte) number}));
    }

    /// Returns the nftables expressions that match a protocol and destination port.
    private static Expression[] toPort(Protocol protocol, int port) {
        return all(
                Expression.isProtocol(protocol),
                group(
                        Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST),
                        Expression.equal(FIRST, Expression.port(port))));
    }

    /// Returns the nftables expressions that match the packets that Panal has marked as allowed.
    static Expression[] isMarked() {
        return group(
                Expression.load(Expression.Meta.MARK, FIRST),
                Expression.and(FIRST, host32(MARK)),
                Expression.equal(FIRST, host32(MARK)));
    }

    /// Returns the nftables expressions that accept a packet, and mark the packet as allowed for other firewalls.
    private static Expression[] markAndAccept() {
        return all(setMarkBit(MARK), group(Expression.accept()));
    }

    /// Returns the nftables expressions that clear Panal's bit in the packet mark.
    private static Expression[] unmark() {
        return setMarkBit(0);
    }

    /// Returns the nftables expressions that overwrite only Panal's bit of the packet mark; `bit` is [#MARK] or 0.
    private static Expression[] setMarkBit(int bit) {
        return group(
                Expression.load(Expression.Meta.MARK, FIRST),
                Expression.merge(FIRST, host32(~MARK), host32(bit)),
                Expression.store(Expression.Meta.MARK, FIRST));
    }
}
