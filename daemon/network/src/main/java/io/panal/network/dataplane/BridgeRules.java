package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.incoming;
import static io.panal.kernel.netfilter.Expression.isFamily;
import static io.panal.kernel.netfilter.Expression.outgoing;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netfilter.Protocol;
import io.panal.network.plan.BridgeNetwork;
import io.panal.network.plan.HostPortKey;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/// Generates the nf_tables rules for this host's bridge networks. The rules follow the rules of [HostRules] in the
/// same chains.
final class BridgeRules {
    /// The IP protocol number of ICMP.
    private static final byte ICMP = 1;
    /// The IP protocol number of ICMPv6.
    private static final byte ICMP6 = 58;

    private BridgeRules() {}

    /// Adds the isolation, gateway mode and source NAT rules of all bridge networks to the host's table.
    static void add(Nftables table, HostTable.ContainerNetworks networks) {
        boolean guardsHost = !networks.routed().closed().isEmpty()
                || networks.bridges().stream().anyMatch(bridge -> bridge.hasMode(BridgeNetwork.Mode.ISOLATED));
        if (guardsHost) {
            table.chain("received", "filter", Nftables.Hook.INPUT, 0);
            table.chain("sent", "filter", Nftables.Hook.OUTPUT, 0);
        }
        // These come first, because later rules accept packets from any interface.
        networks.bridges().stream()
                .filter(bridge -> bridge.traffic().internal())
                .forEach(bridge -> addInternal(table, bridge));
        for (BridgeNetwork bridge : networks.bridges()) {
            for (boolean ipv6 : List.of(false, true)) {
                addGatewayModeRules(table, bridge, ipv6, networks);
                addSourceNat(table, bridge, ipv6);
            }
            // With br_netfilter, this hook also sees packets between two ports of the bridge.
            Expression[] filtered =
                    bridge.traffic().betweenContainers() ? entering(bridge) : outgoing(true, bridge.device());
            table.rule("forwarded", all(filtered, HostRules.dropUnpublished()));
        }
        networks.routed().closed().forEach(closed -> addPortRejection(table, closed));
    }

    /// Drops all forwarded traffic into and out of an internal network's bridge.
    private static void addInternal(Nftables table, BridgeNetwork bridge) {
        table.rule("forwarded", all(entering(bridge), group(Expression.drop())));
        table.rule("forwarded", all(leaving(bridge), group(Expression.drop())));
    }

    /// Adds the nftables rules for a bridge network's gateway mode, such as `routed` or `isolated`, in one IP
    /// version.
    private static void addGatewayModeRules(
            Nftables table, BridgeNetwork bridge, boolean ipv6, HostTable.ContainerNetworks networks) {
        Expression[] in = all(isIpVersion(ipv6), entering(bridge));
        switch (bridge.mode(ipv6)) {
            case NAT -> {}
            case NAT_UNPROTECTED -> {
                // Containers of other networks still reach only published ports, as in Docker.
                for (String other : Stream.concat(networks.devices().stream(), Stream.of(HostTable.INGRESS))
                        .filter(device -> !device.equals(bridge.device()))
                        .toList()) {
                    table.rule("forwarded", all(in, incoming(true, other), HostRules.dropUnpublished()));
                }
                table.rule("forwarded", all(in, group(Expression.accept())));
            }
            case ROUTED -> {
                Expression isIcmp = Expression.equal(FIRST, new byte[] {ipv6 ? ICMP6 : ICMP});
                table.rule(
                        "forwarded",
                        all(in, group(Expression.load(Expression.Meta.PROTOCOL, FIRST), isIcmp, Expression.accept())));
                for (HostPortKey port : networks.routed().open()) {
                    InetAddress address = InetAddress.ofLiteral(port.address());
                    if (bridge.gateways().stream()
                            .anyMatch(gateway -> gateway.isIpv6() == ipv6 && gateway.contains(address))) {
                        table.rule("forwarded", all(in, toAddress(address), toPort(port), group(Expression.accept())));
                    }
                }
            }
            case ISOLATED -> {
                table.rule(
                        "received", all(isIpVersion(ipv6), incoming(true, bridge.device()), group(Expression.drop())));
                table.rule("sent", all(isIpVersion(ipv6), outgoing(true, bridge.device()), group(Expression.drop())));
            }
        }
    }

    /// Adds the SNAT or masquerade rule for packets that leave a bridge network, unless the network is internal,
    /// routed or has masquerading disabled.
    private static void addSourceNat(Nftables table, BridgeNetwork bridge, boolean ipv6) {
        BridgeNetwork.Traffic traffic = bridge.traffic();
        BridgeNetwork.Gateway gateway = traffic.gateway(ipv6);
        if (traffic.masquerade() && !traffic.internal() && gateway.mode() != BridgeNetwork.Mode.ROUTED) {
            Expression[] translation = gateway.source()
                    .map(address -> group(
                            Expression.load(address.getAddress(), FIRST), Expression.newSource(family(ipv6), FIRST)))
                    .orElseGet(() -> group(Expression.masquerade()));
            table.rule("leaving", all(isIpVersion(ipv6), leaving(bridge), translation));
        }
    }

    /// Adds a rule that rejects new connections to a published host port, for an IP version in which the bridge
    /// network uses routing instead of NAT. Without NAT, such connections would reach the socket with which
    /// [PortReservations] reserves the port, instead of the container.
    private static void addPortRejection(Nftables table, RoutedPorts.RejectedPort closed) {
        HostPortKey port = closed.port();
        Expression[] toAddress = port.hasAddress() ? toAddress(InetAddress.ofLiteral(port.address())) : group();
        Expression refusal =
                port.protocol() == Protocol.TCP ? Expression.resetConnection() : Expression.portUnreachable();
        Expression[] isNew = Expression.hasBits(Expression.Connection.STATE, Expression.STATE_NEW, true);
        table.rule("received", all(isIpVersion(closed.ipv6()), toAddress, toPort(port), isNew, group(refusal)));
    }

    /// Matches packets with the given destination address.
    private static Expression[] toAddress(InetAddress address) {
        byte[] bytes = address.getAddress();
        int offset = bytes.length == 4 ? HostRules.IPV4_DESTINATION_OFFSET : HostRules.IPV6_DESTINATION_OFFSET;
        return group(
                Expression.load(Expression.Base.NETWORK, offset, bytes.length, FIRST), Expression.equal(FIRST, bytes));
    }

    /// Matches packets with the given protocol and destination port.
    private static Expression[] toPort(HostPortKey port) {
        return all(
                Expression.isProtocol(port.protocol()),
                group(
                        Expression.load(Expression.Base.TRANSPORT, 2, 2, FIRST),
                        Expression.equal(FIRST, Expression.port(port.port()))));
    }

    /// Matches packets that are forwarded to the bridge from another interface.
    private static Expression[] entering(BridgeNetwork bridge) {
        return all(incoming(false, bridge.device()), outgoing(true, bridge.device()));
    }

    /// Matches packets that are forwarded from the bridge to another interface.
    private static Expression[] leaving(BridgeNetwork bridge) {
        return all(incoming(true, bridge.device()), outgoing(false, bridge.device()));
    }

    /// Returns the nftables expressions that match only IPv6 packets, or only IPv4 packets.
    private static Expression[] isIpVersion(boolean ipv6) {
        return isFamily(family(ipv6));
    }

    /// Returns netfilter's protocol family number for IPv6 or IPv4.
    private static int family(boolean ipv6) {
        return ipv6 ? Expression.FAMILY_IPV6 : Expression.FAMILY_IPV4;
    }
}
