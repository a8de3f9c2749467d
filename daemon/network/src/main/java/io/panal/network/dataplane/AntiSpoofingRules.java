package io.panal.network.dataplane;

import static io.panal.kernel.netfilter.Expression.FIRST;
import static io.panal.kernel.netfilter.Expression.accept;
import static io.panal.kernel.netfilter.Expression.all;
import static io.panal.kernel.netfilter.Expression.drop;
import static io.panal.kernel.netfilter.Expression.equal;
import static io.panal.kernel.netfilter.Expression.goTo;
import static io.panal.kernel.netfilter.Expression.group;
import static io.panal.kernel.netfilter.Expression.isInSet;
import static io.panal.kernel.netfilter.Expression.load;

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

/// Generates the nf_tables tables `bridge panal`, which let a task send only from the task's own MAC and IP
/// addresses.
///
/// The rules apply at the bridge end of the veth pairs, so the rules also cover raw sockets, and no task can
/// change the rules.
final class AntiSpoofingRules {
    /// The nftables table `bridge panal`, which holds the anti-spoofing rules.
    static final TableCheck.Table TABLE = new TableCheck.Table(Nftables.Family.BRIDGE, "panal");

    /// The MAC that replaces a task's source MAC in the ingress network, so that nodes can recognize frames from
    /// tasks.
    private static final byte[] TASK_SOURCE_MAC = {2, 0x43, 0, 0, 0, 1};

    /// The MAC that marks frames from tasks that are in the ingress network only as backends of the HTTP proxy.
    /// Replaces the task's own source MAC.
    private static final byte[] ROUTED_TASK_SOURCE_MAC = {2, 0x43, 0, 0, 0, 2};

    /// The hook priority of the filter chains, early enough to run before br_netfilter translates addresses.
    private static final int PRIORITY = -200;

    private static final int ETHER_TYPE_IPV4 = 0x0800;
    private static final int ETHER_TYPE_ARP = 0x0806;
    private static final int ETHER_TYPE_IPV6 = 0x86dd;
    /// The IP protocol number of ICMPv6.
    private static final int ICMPV6 = 58;
    /// The ICMPv6 type of router advertisements, which tasks may not send.
    private static final int ROUTER_ADVERTISEMENT = 134;
    /// The ICMPv6 type of neighbour advertisements, with which a task could claim another task's address.
    private static final int NEIGHBOUR_ADVERTISEMENT = 136;
    /// The ICMPv6 type of redirects, which tasks may not send.
    private static final int ICMPV6_REDIRECT = 137;

    private AntiSpoofingRules() {}

    /// Adds the anti-spoofing rules for an overlay other than the ingress network. Tasks with `NET_ADMIN` are
    /// exempt.
    static void addOverlay(Nftables table) {
        addChains(table, accept(), true);
        table.interfaceSet("admins");
        addOverlayHooks(table);
        table.rule("sent", all(comesFrom("admins"), group(accept())));
        table.rule("sent", drop());
        table.rule("forwarded", all(Expression.incomingByAny(TaskPlan.PORT_PREFIX), group(goTo("sent"))));
    }

    /// Adds the anti-spoofing rules for the ingress network, and blocks task-to-task traffic there. The rules
    /// apply even to tasks with `NET_ADMIN`, because all stacks share this network.
    static void addIngress(Nftables table) {
        table.interfaceSet("routed").chain("stamped");
        table.rule("stamped", rewriteSourceMac(TASK_SOURCE_MAC));
        table.rule("stamped", all(comesFrom("routed"), rewriteSourceMac(ROUTED_TASK_SOURCE_MAC)));
        addChains(table, goTo("stamped"), false);
        table.rule("sent", drop());
        table.chain("to_task");
        table.rule("to_task", all(Expression.incomingByAny(TaskPlan.PORT_PREFIX), group(drop())));
        table.rule(
                "to_task",
                load(Base.LINK, 6, 2, FIRST),
                equal(FIRST, new byte[] {TASK_SOURCE_MAC[0], TASK_SOURCE_MAC[1]}),
                drop());
        addOverlayHooks(table);
        table.rule("forwarded", all(Expression.outgoingByAny(TaskPlan.PORT_PREFIX), group(goTo("to_task"))));
        table.rule("forwarded", all(Expression.incomingByAny(TaskPlan.PORT_PREFIX), group(goTo("sent"))));
    }

    /// Adds an overlay bridge's base chains: a forward chain, and an input chain that drops all frames.
    private static void addOverlayHooks(Nftables table) {
        table.chain("forwarded", "filter", Nftables.Hook.FORWARD, PRIORITY);
        // No frame is meant for the overlay's namespace itself.
        table.chain("local", "filter", Nftables.Hook.INPUT, PRIORITY).rule("local", drop());
    }

    /// Adds the anti-spoofing rules for the gateway bridge. These rules differ from an overlay's rules, because
    /// this bridge learns MAC addresses and shares a namespace with other bridges.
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

    /// Adds the chain `sent`, which validates the source addresses of a task's frames. The caller appends the
    /// verdict for the remaining frames.
    ///
    /// @param passed the verdict for IP packets with the task's own addresses
    /// @param hasDiscovery whether tasks respond to IPv6 neighbour discovery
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
        table.rule(
                "sent", all(isEtherType(ETHER_TYPE_IPV6), isSendersAddress(Base.NETWORK, 8, 16), group(goTo("sent6"))));
        Expression[] namesOwnMac = group(
                load(Meta.INCOMING, FIRST),
                load(Base.NETWORK, 8, 6, FIRST + 4),
                load(Base.NETWORK, 14, 4, FIRST + 6),
                isInSet("own4", FIRST));
        table.rule(
                "sent",
                all(isEtherType(ETHER_TYPE_ARP), isSendersAddress(Base.NETWORK, 14, 4), namesOwnMac, group(accept())));
    }

    /// Matches frames whose incoming bridge port, source MAC and IP address at the given offset belong to the same
    /// task.
    private static Expression[] isSendersAddress(Base base, int offset, int bytes) {
        return group(
                load(Meta.INCOMING, FIRST),
                load(Base.LINK, 6, 6, FIRST + 4),
                load(base, offset, bytes, FIRST + 6),
                isInSet(bytes == 4 ? "own4" : "own6", FIRST));
    }

    /// Returns the nftables expressions that match frames of an EtherType.
    private static Expression[] isEtherType(int type) {
        return group(load(Base.LINK, 12, 2, FIRST), equal(FIRST, Expression.port(type)));
    }

    /// Returns the nftables expressions that match ICMPv6 messages of a type.
    private static Expression[] isIcmp6(int type) {
        return group(
                load(Meta.PROTOCOL, FIRST),
                equal(FIRST, new byte[] {ICMPV6}),
                load(Base.TRANSPORT, 0, 1, FIRST),
                equal(FIRST, new byte[] {(byte) type}));
    }

    /// Matches frames whose incoming interface is in the named set.
    private static Expression[] comesFrom(String set) {
        return group(load(Meta.INCOMING, FIRST), isInSet(set, FIRST));
    }

    /// Returns the nftables expressions that overwrite a frame's source MAC.
    private static Expression[] rewriteSourceMac(byte[] mac) {
        return group(load(mac, FIRST), Expression.store(Base.LINK, 6, 6, FIRST));
    }

    /// Matches packets from a task that is in the ingress network
    /// [only for the HTTP proxy's routes][TaskEndpoint#isForRoutes].
    static Expression[] isFromRoutedTask() {
        return group(load(Base.LINK, 6, 6, FIRST), equal(FIRST, ROUTED_TASK_SOURCE_MAC));
    }

    /// Returns the set elements that allow a task's source addresses on an overlay, or that exempt a task with
    /// `NET_ADMIN`.
    ///
    /// The task's addresses in other overlays are included: a program may bind to such an address, which is unique
    /// in the swarm.
    static List<Member> overlayMembers(TaskPlan plan, TaskEndpoint endpoint, boolean hasNetAdmin) {
        if (hasNetAdmin) {
            return List.of(Member.of("admins", Expression.interfaceName(plan.port(endpoint))));
        }
        InetAddress sender = endpoint.address().address();
        byte[] bytes = sender.getAddress();
        // The kernel derives the link-local address from the MAC (RFC 4291, appendix A).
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

    /// Returns the set elements that allow a task's source addresses on the ingress network.
    static List<Member> ingressMembers(TaskPlan plan, TaskEndpoint endpoint) {
        String port = plan.port(endpoint);
        InetAddress sender = endpoint.address().address();
        return List.of(
                member(port, sender, sender),
                endpoint.isForRoutes()
                        ? Member.of("routed", Expression.interfaceName(port))
                        : member(port, sender, Ipv6Aliases.of(sender)));
    }

    /// Returns the nftables set elements that restrict a task's source addresses on the gateway bridge.
    ///
    /// A task with `NET_ADMIN` is exempt. So is a standalone container without an overlay, which may restart
    /// before the leader has sent the desired state.
    static List<Member> gatewayMembers(TaskPlan plan, boolean hasNetAdmin) {
        boolean isOfSwarm = !plan.task().isStandalone()
                || plan.endpoints().stream()
                        .anyMatch(endpoint -> endpoint.local().isEmpty());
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

    /// Returns the set element that allows a source address on a bridge port.
    ///
    /// @param sender the address from which the source MAC is derived
    private static Member member(String port, InetAddress sender, InetAddress address) {
        String set = address instanceof Inet4Address ? "own4" : "own6";
        return Member.of(set, Expression.interfaceName(port), Links.macOf(sender), address.getAddress());
    }
}
