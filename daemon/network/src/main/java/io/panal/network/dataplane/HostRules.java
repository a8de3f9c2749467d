package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.hasBits;
import static io.panal.kernel.netfilter.Expression.host32;
import static io.panal.kernel.netfilter.Expression.incoming;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.outgoing;
import static io.panal.kernel.netfilter.Expression.toThisHost;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Field;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.network.plan.Cidr;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;

/// Generates the chains and rules of the host's nf_tables table, except the elements of the maps. Start at [#add].
final class HostRules {
    private static final int IPV4_SOURCE_OFFSET = 12;
    static final int IPV4_DESTINATION_OFFSET = 16;
    private static final int IPV6_SOURCE_OFFSET = 8;
    static final int IPV6_DESTINATION_OFFSET = 24;
    /// The hook priority of Panal's DNAT chains, just ahead of iptables. Docker Swarm redirects a port at
    /// priority -100 even after failing to bind the port, and at equal priority the later rule would win.
    private static final int DNAT_PRIORITY = -101;

    private HostRules() {}

    /// Adds all sets, maps and chains for published ports, NAT and filtering to an empty host table.
    static void add(Nftables table, HostTable.RuleInputs inputs) {
        table.chain("arriving", "nat", Nftables.Hook.PREROUTING, DNAT_PRIORITY);
        table.chain("own", "nat", Nftables.Hook.OUTPUT, DNAT_PRIORITY);
        // A nat chain sees only the first packet of each connection.
        table.chain("refuse", "nat", Nftables.Hook.INPUT, 100);
        // Otherwise a route would give the tasks of internal networks a way outside.
        table.rule(
                "arriving",
                all(incoming(true, HostTable.INGRESS), AntiSpoofingRules.isFromRoutedTask(), group(Expression.drop())));
        // With br_netfilter this hook comes before the kernel's own check.
        table.rule("arriving", all(inSubnet(IPV6_DESTINATION_OFFSET, Cidr.of("::1/128")), group(Expression.drop())));
        for (PortScope scope : PortScope.values()) {
            addMaps(table, scope);
            addPublishing(table, scope, inputs.ipv6());
        }
        addMeshSource(table, inputs);
        if (!inputs.ingress().isEmpty()) {
            table.chain("returning", "filter", Nftables.Hook.PREROUTING, -150);
            inputs.ingress().forEach(subnet -> addReturnMark(table, subnet));
        }
        addMasquerading(table);
        addFilters(table);
        BridgeRules.add(table, inputs.networks());
        inputs.tunnels().ifPresent(port -> addTunnelExceptions(table, port));
    }

    /// Declares the empty nftables maps from published ports to tasks, and the set of ports without tasks.
    private static void addMaps(Nftables table, PortScope scope) {
        Nftables.Type[] port =
                scope.keyTypes(Nftables.Type.PROTOCOL, Nftables.Type.PORT).toArray(Nftables.Type[]::new);
        table.verdictMap(scope.publishedMapName(), port);
        table.set(scope.closedSetName(), port);
        for (Protocol protocol : Protocol.values()) {
            List<Field> slot = scope.slotFields(protocol);
            if (scope.hasIpv4()) {
                table.map(scope.ipv4SlotMapName(protocol), slot, List.of(Field.DESTINATION4, Field.port(protocol)));
            }
            if (scope.hasIpv6()) {
                table.map(scope.ipv6SlotMapName(protocol), slot, List.of(Field.DESTINATION6, Field.port(protocol)));
            }
        }
    }

    /// Adds the rules that redirect connections to published ports, and reject connections to ports without tasks.
    /// A port published on a single address works only while this host has that address.
    private static void addPublishing(Nftables table, PortScope scope, boolean ipv6) {
        Expression[] publish =
                all(toThisHost(), scope.portKey(), group(Expression.dispatch(scope.publishedMapName(), FIRST)));
        for (String chain : List.of("arriving", "own")) {
            if (scope.hasIpv4()) {
                table.rule(chain, all(isFamily(Expression.FAMILY_IPV4), publish));
            }
            if (scope.hasIpv6() && ipv6) {
                table.rule(chain, all(fromRoutableIpv6(), publish));
            }
        }
        Expression[] closed = all(scope.portKey(), group(Expression.isInSet(scope.closedSetName(), FIRST)));
        table.rule("refuse", all(closed, Expression.isProtocol(Protocol.TCP), group(Expression.resetConnection())));
        table.rule("refuse", all(closed, group(Expression.portUnreachable())));
        // Packets over `lo` do not pass the input hook's nat chain.
        Expression[] closedHere = all(toThisHost(), closed);
        table.rule("own", all(closedHere, Expression.isProtocol(Protocol.TCP), group(Expression.resetConnection())));
        table.rule("own", all(closedHere, group(Expression.portUnreachable())));
    }

    /// Matches IPv6 packets whose source address the kernel can forward: neither `::1` nor link-local.
    private static Expression[] fromRoutableIpv6() {
        Cidr linkLocal = Cidr.of("fe80::/10");
        return all(
                isFamily(Expression.FAMILY_IPV6),
                group(
                        Expression.load(Expression.Base.NETWORK, IPV6_SOURCE_OFFSET, 16, FIRST),
                        Expression.notEqual(FIRST, Cidr.of("::1/128").address().getAddress()),
                        Expression.and(FIRST, linkLocal.mask()),
                        Expression.notEqual(FIRST, linkLocal.address().getAddress())));
    }

    /// Adds the source NAT rules for connections to published ports. The client's address is preserved, except for
    /// clients on this host.
    private static void addMeshSource(Nftables table, HostTable.RuleInputs inputs) {
        addLocalClients(table, inputs);
        table.chain("entering", "nat", Nftables.Hook.POSTROUTING, 95);
        table.rule(
                "entering",
                all(
                        hasBits(Expression.Connection.STATUS, Expression.STATUS_DESTINATION_CHANGED, false),
                        group(Expression.accept())));
        List<Expression[]> localClients = new ArrayList<>(List.of(fromLoopback(), incoming(true, HostTable.INGRESS)));
        inputs.networks().subnets().forEach(subnet -> localClients.add(fromSubnet(subnet)));
        for (Expression[] client : localClients) {
            table.rule("entering", all(client, group(Expression.goTo("local_clients"))));
        }
    }

    /// Adds the chain that rewrites the source address of local containers and programs to the host's address,
    /// because the original addresses are not routable from other nodes.
    private static void addLocalClients(Nftables table, HostTable.RuleInputs inputs) {
        table.chain("local_clients");
        for (String device : inputs.networks().devices()) {
            table.rule("local_clients", all(outgoing(true, device), group(Expression.masquerade())));
        }
        // A swarm of one node may advertise 127.0.0.1, to which a task could not reply.
        if (inputs.address() instanceof Inet4Address && !inputs.address().isLoopbackAddress()) {
            table.rule(
                    "local_clients",
                    all(
                            outgoing(true, HostTable.INGRESS),
                            group(
                                    Expression.load(inputs.address().getAddress(), FIRST),
                                    Expression.newSource(Expression.FAMILY_IPV4, FIRST))));
        }
        // The rule before changes only IPv4 packets, or only IPv6 packets; this one handles the
        // others.
        table.rule("local_clients", all(outgoing(true, HostTable.INGRESS), group(Expression.masquerade())));
    }

    /// Marks replies to external clients whose addresses overlap the ingress subnet, so that the replies take the
    /// route of [ReturnRoutes]. Replies to tasks are unaffected: at this hook, the destination of such a reply is
    /// this node.
    private static void addReturnMark(Nftables table, Cidr ingress) {
        table.rule(
                "returning",
                all(
                        incoming(true, HostTable.INGRESS),
                        inSubnet(IPV4_DESTINATION_OFFSET, ingress),
                        hasBits(Expression.Connection.STATUS, Expression.STATUS_SOURCE_CHANGED, false),
                        group(
                                Expression.load(Expression.Connection.DIRECTION, FIRST),
                                Expression.equal(FIRST, new byte[] {1}),
                                Expression.load(host32(ReturnRoutes.MARK), FIRST),
                                Expression.store(Expression.Meta.MARK, FIRST))));
    }

    /// Adds the source NAT rules for tasks' outbound traffic from the gateway bridge and the ingress network.
    private static void addMasquerading(Nftables table) {
        table.chain("leaving", "nat", Nftables.Hook.POSTROUTING, 100);
        for (String device : List.of(HostTable.GATEWAY, HostTable.INGRESS)) {
            table.rule(
                    "leaving",
                    all(
                            incoming(true, device),
                            outgoing(false, HostTable.GATEWAY),
                            outgoing(false, HostTable.INGRESS),
                            group(Expression.masquerade())));
        }
    }

    /// Adds the rules that let other hosts reach containers only by published ports, and never reach
    /// `127.0.0.0/8`.
    private static void addFilters(Nftables table) {
        table.chain("loopback", "filter", Nftables.Hook.PREROUTING, -300);
        // Publishing needs the setting route_localnet, which would also let neighbours reach
        // 127.0.0.0/8.
        table.rule("loopback", all(loopbackAddress(16), incoming(false, "lo"), group(Expression.drop())));

        table.chain("forwarded", "filter", Nftables.Hook.FORWARD, 0);
        // Most packets belong to known connections and need no further rule.
        table.rule(
                "forwarded",
                all(
                        hasBits(Expression.Connection.STATE, Expression.STATE_ESTABLISHED_OR_RELATED, true),
                        group(Expression.accept())));
        table.rule(
                "forwarded",
                all(
                        outgoing(true, HostTable.INGRESS),
                        Expression.isProtocol(Protocol.TCP),
                        Expression.clampSegments()));
        table.rule(
                "forwarded",
                all(
                        incoming(true, HostTable.INGRESS),
                        hasBits(Expression.Connection.STATE, Expression.STATE_INVALID, true),
                        group(Expression.drop())));
        // From outside, containers are reachable only by published ports.
        for (String device : List.of(HostTable.INGRESS, HostTable.GATEWAY)) {
            table.rule("forwarded", all(outgoing(true, device), dropUnpublished()));
            table.rule(
                    "forwarded",
                    all(
                            outgoing(true, device),
                            hasBits(Expression.Connection.STATE, Expression.STATE_NEW, false),
                            group(Expression.drop())));
        }
    }

    /// Exempts VXLAN packets from conntrack. Otherwise each overlay connection would need a second conntrack entry
    /// on both nodes.
    private static void addTunnelExceptions(Nftables table, int port) {
        Expression[] tunnelled = all(
                Expression.isProtocol(Protocol.UDP),
                group(
                        Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST),
                        Expression.equal(FIRST, Expression.port(port))));
        // Tunnels that containers create themselves are tracked like other packets.
        table.rule("loopback", all(tunnelled, toThisHost(), group(Expression.noTrack())));
        table.chain("tunnelling", "filter", Nftables.Hook.OUTPUT, -300);
        table.rule("tunnelling", all(tunnelled, group(Expression.noTrack())));
    }

    /// Returns the expressions that drop new connections that did not arrive through a published port.
    static Expression[] dropUnpublished() {
        return all(
                hasBits(Expression.Connection.STATUS, Expression.STATUS_DESTINATION_CHANGED, false),
                hasBits(Expression.Connection.STATE, Expression.STATE_NEW, true),
                group(Expression.drop()));
    }

    /// Returns the nftables expressions that match packets from `127.0.0.0/8`.
    private static Expression[] fromLoopback() {
        return loopbackAddress(12);
    }

    /// Matches packets whose source address is in a subnet. Used instead of an interface match, because with
    /// br_netfilter, packets between bridge ports have no incoming interface.
    private static Expression[] fromSubnet(Cidr subnet) {
        return inSubnet(subnet.isIpv6() ? IPV6_SOURCE_OFFSET : IPV4_SOURCE_OFFSET, subnet);
    }

    /// Matches packets whose source or destination address is in a subnet.
    ///
    /// @param offset the byte offset of the address in the IP header
    private static Expression[] inSubnet(int offset, Cidr subnet) {
        return all(
                isFamily(subnet.isIpv6() ? Expression.FAMILY_IPV6 : Expression.FAMILY_IPV4),
                group(
                        Expression.load(Expression.Base.NETWORK, offset, subnet.bits() / 8, FIRST),
                        Expression.and(FIRST, subnet.mask()),
                        Expression.equal(FIRST, subnet.network().address().getAddress())));
    }

    /// Matches packets whose address at the given IPv4 header offset is in `127.0.0.0/8`.
    private static Expression[] loopbackAddress(int offset) {
        return all(
                isFamily(Expression.FAMILY_IPV4),
                group(
                        Expression.load(Expression.Base.NETWORK, offset, 1, FIRST),
                        Expression.equal(FIRST, new byte[] {127})));
    }
}
