package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.accept;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.isInSet;
import static io.panal.kernel.netfilter.Expression.drop;
import static io.panal.kernel.netfilter.Expression.equal;
import static io.panal.kernel.netfilter.Expression.goTo;
import static io.panal.kernel.netfilter.Expression.load;
import static io.panal.kernel.netfilter.Expression.group;

import io.panal.kernel.netfilter.Expression;
import io.panal.kernel.netfilter.Expression.Base;
import io.panal.kernel.netfilter.Expression.Meta;
import io.panal.kernel.netfilter.Nftables;
import io.panal.kernel.netlink.Links;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.TaskEndpoint;
import io.panal.network.plan.TaskPlan;
import io.panal.network.task.Ipv6Aliases;
import io.panal.network.task.SetTable.Member;
import io.panal.network.task.TableCheck;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// The tables `bridge panal`, which let a task send only under its own addresses. They are at the bridge's end
/// of its veth pairs, so they see what raw sockets send, and no task can change them.
final class AntiSpoofingRules {
    static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.BRIDGE, "panal");

    /// In the ingress network these replace a task's source MAC, so that nodes know the frames of tasks.
    private static final byte[] TASK_SOURCE_MAC = {2, 0x43, 0, 0, 0, 1};

    private static final byte[] ROUTED_TASK_SOURCE_MAC = {2, 0x43, 0, 0, 0, 2};

    /// Before br_netfilter translates addresses.
    private static final int PRIORITY = -200;

    private static final int ETHER_TYPE_IPV4 = 0x0800;
    private static final int ETHER_TYPE_ARP = 0x0806;
    private static final int ETHER_TYPE_IPV6 = 0x86dd;
    private static final int ICMPV6 = 58;
    private static final int ROUTER_ADVERTISEMENT = 134;
    private static final int NEIGHBOUR_ADVERTISEMENT = 136;
    private static final int ICMPV6_REDIRECT = 137;

    private AntiSpoofingRules() {}

    /// The rules of an overlay other than the ingress network.
    static void addOverlay(Nftables table) {
        addChains(table, accept(), true);
        table.interfaceSet("admins");
        addOverlayHooks(table);
        table.rule("sent", all(comesFrom("admins"), group(accept())));
        table.rule("sent", drop());
        table.rule("forwarded", all(Expression.incomingByAny(TaskPlan.PORT_PREFIX), group(goTo("sent"))));
    }

    /// All stacks share the ingress network, so `NET_ADMIN` gives no right there.
    static void addIngress(Nftables table) {
        table.interfaceSet("routed").chain("stamped");
        table.rule("stamped", rewriteSourceMac(TASK_SOURCE_MAC));
        table.rule("stamped", all(comesFrom("routed"), rewriteSourceMac(ROUTED_TASK_SOURCE_MAC)));
        addChains(table, goTo("stamped"), false);
        table.rule("sent", drop());
        table.chain("to_task");
        table.rule("to_task", all(Expression.incomingByAny(TaskPlan.PORT_PREFIX), group(drop())));
        table.rule("to_task", load(Base.LINK, 6, 2, FIRST), equal(FIRST, new byte[] {TASK_SOURCE_MAC[0], TASK_SOURCE_MAC[1]}), drop());
        addOverlayHooks(table);
        table.rule("forwarded", all(Expression.outgoingByAny(TaskPlan.PORT_PREFIX), group(goTo("to_task"))));
        table.rule("forwarded", all(Expression.incomingByAny(TaskPlan.PORT_PREFIX), group(goTo("sent"))));
    }

    private static void addOverlayHooks(Nftables table) {
        table.chain("forwarded", "filter", Nftables.Hook.FORWARD, PRIORITY);
        // The namespace of an encrypted overlay has a VXLAN socket, which would unpack any frame.
        table.chain("local", "filter", Nftables.Hook.INPUT, PRIORITY).rule("local", drop());
    }

    /// The rules of the gateway bridge, which shares its namespace with other bridges, and learns addresses.
    static void addGateway(Nftables table) {
        table.interfaceSet("tasks").chain("to_node");
        table.rule("to_node", load(Meta.PACKET_TYPE, FIRST), Expression.notEqual(FIRST, new byte[1]), drop());
        addChains(table, goTo("to_node"), false);
        table.rule("sent", drop());
        table.chain("arriving", "filter", Nftables.Hook.PREROUTING, PRIORITY);
        table.rule("arriving", all(comesFrom("tasks"), group(goTo("sent"))));
        // Frames to the group addresses of IEEE 802.1D pass only this hook.
        Expression[] toGroup =
                group(load(Base.LINK, 0, 3, FIRST), equal(FIRST, HexFormat.of().parseHex("0180c2")));
        table.chain("local", "filter", Nftables.Hook.INPUT, PRIORITY);
        table.rule("local", all(toGroup, comesFrom("tasks"), group(drop())));
    }

    /// Begins the chain `sent`; the caller decides about the frames that reach its end.
    ///
    /// @param passed the verdict for IP packets with the task's own addresses
    /// @param hasDiscovery whether tasks answer IPv6 neighbour discovery
    private static void addChains(Nftables table, Expression passed, boolean hasDiscovery) {
        table.set("own4", Nftables.Type.INTERFACE, Nftables.Type.MAC, Nftables.Type.ADDRESS4);
        table.set("own6", Nftables.Type.INTERFACE, Nftables.Type.MAC, Nftables.Type.ADDRESS6);
        table.chain("sent6");
        if (hasDiscovery) {
            Expression[] isOwnTarget = isSendersAddress(Base.TRANSPORT, 8, 16);
            table.rule("sent6", all(isIcmp6(NEIGHBOUR_ADVERTISEMENT), isOwnTarget, group(passed)));
        }
        for (int type : List.of(ROUTER_ADVERTISEMENT, NEIGHBOUR_ADVERTISEMENT, ICMPV6_REDIRECT)) {
            table.rule("sent6", all(isIcmp6(type), group(drop())));
        }
        // A packet whose headers the kernel could not follow has no protocol.
        table.rule("sent6", load(Meta.PROTOCOL, FIRST), Expression.notEqual(FIRST, new byte[1]), passed);
        table.rule("sent6", drop());
        table.chain("sent");
        table.rule("sent", all(isEtherType(ETHER_TYPE_IPV4), isSendersAddress(Base.NETWORK, 12, 4), group(passed)));
        table.rule("sent", all(isEtherType(ETHER_TYPE_IPV6), isSendersAddress(Base.NETWORK, 8, 16), group(goTo("sent6"))));
        Expression[] namesOwnMac = group(
                load(Meta.INCOMING, FIRST),
                load(Base.NETWORK, 8, 6, FIRST + 4),
                load(Base.NETWORK, 14, 4, FIRST + 6),
                isInSet("own4", FIRST));
        table.rule("sent", all(isEtherType(ETHER_TYPE_ARP), isSendersAddress(Base.NETWORK, 14, 4), namesOwnMac, group(accept())));
    }

    /// The frame's port, its source MAC and an address in it belong together.
    private static Expression[] isSendersAddress(Base base, int offset, int bytes) {
        return group(
                load(Meta.INCOMING, FIRST),
                load(Base.LINK, 6, 6, FIRST + 4),
                load(base, offset, bytes, FIRST + 6),
                isInSet(bytes == 4 ? "own4" : "own6", FIRST));
    }

    private static Expression[] isEtherType(int type) {
        return group(load(Base.LINK, 12, 2, FIRST), equal(FIRST, Expression.port(type)));
    }

    private static Expression[] isIcmp6(int type) {
        return group(
                load(Meta.PROTOCOL, FIRST),
                equal(FIRST, new byte[] {ICMPV6}),
                load(Base.TRANSPORT, 0, 1, FIRST),
                equal(FIRST, new byte[] {(byte) type}));
    }

    private static Expression[] comesFrom(String set) {
        return group(load(Meta.INCOMING, FIRST), isInSet(set, FIRST));
    }

    private static Expression[] rewriteSourceMac(byte[] mac) {
        return group(load(mac, FIRST), Expression.store(Base.LINK, 6, 6, FIRST));
    }

    /// The packet is from a task that is in the ingress network [only for routes][TaskEndpoint#isForRoutes].
    static Expression[] isFromRoutedTask() {
        return group(load(Base.LINK, 6, 6, FIRST), equal(FIRST, ROUTED_TASK_SOURCE_MAC));
    }

    /// A program may bind to the task's address in another overlay, which nobody else has in the swarm.
    static List<Member> overlayMembers(TaskPlan plan, TaskEndpoint endpoint, boolean hasNetAdmin) {
        if (hasNetAdmin) {
            return List.of(Member.of("admins", Expression.interfaceName(plan.port(endpoint))));
        }
        InetAddress sender = endpoint.address().address();
        byte[] bytes = sender.getAddress();
        // The kernel derives it from the MAC (RFC 4291, appendix A).
        InetAddress linkLocal = InetAddress.ofLiteral(
                "fe80::42:%02xff:fe%02x:%02x%02x".formatted(bytes[0], bytes[1], bytes[2], bytes[3]));
        Stream<InetAddress> addresses = plan.endpoints().stream()
                .filter(taskEndpoint -> taskEndpoint.local().isEmpty())
                .flatMap(taskEndpoint -> taskEndpoint.addresses().stream())
                .map(Cidr::address);
        return Stream.concat(addresses, Stream.of(linkLocal))
                .map(address -> member(plan.port(endpoint), sender, address))
                .toList();
    }

    static List<Member> ingressMembers(TaskPlan plan, TaskEndpoint endpoint) {
        String port = plan.port(endpoint);
        InetAddress sender = endpoint.address().address();
        return List.of(
                member(port, sender, sender),
                endpoint.isForRoutes()
                        ? Member.of("routed", Expression.interfaceName(port))
                        : member(port, sender, Ipv6Aliases.of(sender)));
    }

    /// A container without an overlay is left out, because it may start again before there are orders.
    static List<Member> gatewayMembers(TaskPlan plan, boolean hasNetAdmin) {
        boolean isOfSwarm = !plan.task().isStandalone()
                || plan.endpoints().stream().anyMatch(endpoint -> endpoint.local().isEmpty());
        if (hasNetAdmin || !isOfSwarm || plan.gatewayAddress().isEmpty()) {
            return List.of();
        }
        String port = plan.gatewayPort();
        InetAddress sender = plan.gatewayAddress().get().address();
        return List.of(
                member(port, sender, sender),
                member(port, sender, Ipv6Aliases.of(sender)),
                Member.of("tasks", Expression.interfaceName(port)));
    }

    /// @param sender determines the MAC
    private static Member member(String port, InetAddress sender, InetAddress address) {
        String set = address instanceof Inet4Address ? "own4" : "own6";
        return Member.of(set, Expression.interfaceName(port), Links.macOf(sender), address.getAddress());
    }
}
