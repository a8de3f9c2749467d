package io.panal.kernel.netlink;

import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists IP addresses and routes, and builds the rtnetlink requests that add and remove addresses, routes and
/// routing rules.
///
/// Source: rtnetlink(7), `linux/rtnetlink.h`, `linux/fib_rules.h`.
public final class Routes {
    static final int AF_INET = 2;
    static final int AF_INET6 = 10;

    /// The netlink message type that adds an IP address (`RTM_NEWADDR`).
    private static final int NEW_ADDRESS = 20;
    /// The netlink message type that removes an IP address (`RTM_DELADDR`).
    private static final int DELETE_ADDRESS = 21;
    /// The netlink message type that lists IP addresses (`RTM_GETADDR`).
    private static final int GET_ADDRESS = 22;
    /// The netlink message type that adds an IP route (`RTM_NEWROUTE`).
    private static final int NEW_ROUTE = 24;
    /// The netlink message type that removes an IP route (`RTM_DELROUTE`).
    private static final int DELETE_ROUTE = 25;
    /// The netlink message type that lists IP routes (`RTM_GETROUTE`).
    private static final int GET_ROUTE = 26;
    /// The netlink message type that adds a policy routing rule (`RTM_NEWRULE`).
    private static final int NEW_RULE = 32;
    /// The netlink message type that removes a policy routing rule (`RTM_DELRULE`).
    private static final int DELETE_RULE = 33;

    /// The netlink attribute with an interface's IP address, or the peer's on a point-to-point link.
    private static final int IFA_ADDRESS = 1;
    /// The netlink attribute with an interface's own IP address.
    private static final int IFA_LOCAL = 2;
    /// The netlink attribute with a subnet's broadcast address.
    private static final int IFA_BROADCAST = 4;
    /// The netlink attribute with an IP address's `IFA_F_…` flags.
    private static final int IFA_FLAGS = 8;
    /// The address flag that skips IPv6 duplicate address detection (`IFA_F_NODAD`).
    private static final int NO_DUPLICATE_DETECTION = 2;

    /// The netlink attribute with a route's destination network (`RTA_DST`).
    private static final int ROUTE_DESTINATION = 1;
    /// The netlink attribute with the index of a route's outgoing interface (`RTA_OIF`).
    private static final int ROUTE_LINK = 4;
    /// The netlink attribute with a route's next hop (`RTA_GATEWAY`).
    private static final int ROUTE_GATEWAY = 5;
    /// The netlink attribute with a route's preferred source address (`RTA_PREFSRC`).
    private static final int ROUTE_SOURCE = 7;
    /// The netlink attribute with the number of a route's table (`RTA_TABLE`).
    private static final int ROUTE_TABLE = 15;
    /// The number of the kernel's main routing table.
    private static final int TABLE_MAIN = 254;
    /// Marks a route as created by the kernel (`RTPROT_KERNEL`).
    private static final int PROTOCOL_KERNEL = 2;
    /// Marks a route as statically configured (`RTPROT_STATIC`).
    private static final int PROTOCOL_STATIC = 4;
    /// The scope of a route to a directly attached network (`RT_SCOPE_LINK`).
    private static final int SCOPE_LINK = 253;
    /// The scope of a route to this host's own addresses (`RT_SCOPE_HOST`).
    private static final int SCOPE_HOST = 254;
    /// The type of an ordinary direct or gateway route (`RTN_UNICAST`).
    private static final int TYPE_UNICAST = 1;
    /// The route flag that treats the gateway as directly reachable (`RTNH_F_ONLINK`).
    private static final int ON_LINK = 4;
    /// The type of a route that delivers packets to this host (`RTN_LOCAL`).
    private static final int TYPE_LOCAL = 2;
    /// The number of the kernel's routing table for local addresses.
    private static final int TABLE_LOCAL = 255;
    /// The interface index of `lo` in every network namespace.
    private static final int LOOPBACK_INDEX = 1;

    /// The netlink attribute with a routing rule's priority (`FRA_PRIORITY`).
    private static final int RULE_PRIORITY = 6;
    /// The priority of the routing rule for all marked packets. Lower numbers are evaluated first; the rule for
    /// the main table has 32766.
    private static final int PRIORITY_ANY_MARK = 32765;
    /// The priority of routing rules for a specific fwmark, which precede the rule for all marked packets.
    private static final int PRIORITY_ONE_MARK = 32764;
    /// The netlink attribute with the fwmark that a routing rule matches (`FRA_FWMARK`).
    private static final int RULE_MARK = 10;
    /// The netlink attribute with the table that a routing rule selects (`FRA_TABLE`).
    private static final int RULE_TABLE = 15;
    /// The netlink attribute with the fwmark bits that a routing rule compares (`FRA_FWMASK`).
    private static final int RULE_MASK = 16;
    /// The flag that negates a routing rule's condition (`FIB_RULE_INVERT`).
    private static final int RULE_INVERT = 2;
    /// The routing rule action that looks the packet up in a table (`FR_ACT_TO_TBL`).
    private static final int ACTION_TO_TABLE = 1;

    private Routes() {}

    /// An IP address that is assigned to an interface.
    ///
    /// @param link the interface's index
    /// @param prefix the prefix length: 0 to 32, or to 128 for IPv6
    public record LinkAddress(int link, InetAddress address, int prefix) {}

    /// The destination network and the outgoing interface of a route in the main table. The default route has the
    /// prefix length 0.
    public record Destination(int link, Optional<InetAddress> network, int prefix) {}

    /// Returns the IPv4 and IPv6 addresses of all interfaces in the socket's namespace.
    public static List<LinkAddress> addresses(Netlink netlink) throws IOException {
        NetlinkMessage request = new NetlinkMessage("list addresses", GET_ADDRESS, 0);
        request.fixed8(0).fixed8(0).fixed8(0).fixed8(0).fixed32(0);
        return netlink.dump(request).stream()
                .flatMap(reply -> {
                    NetlinkReply.Attributes attributes = reply.attributes(8);
                    return attributes
                            .bytes(IFA_LOCAL)
                            .or(() -> attributes.bytes(IFA_ADDRESS))
                            .map(bytes -> new LinkAddress(
                                    reply.body().getInt(4),
                                    address(bytes),
                                    Byte.toUnsignedInt(reply.body().get(1))))
                            .stream();
                })
                .toList();
    }

    /// Builds the idempotent request that adds an address to an interface, without duplicate address detection.
    public static NetlinkMessage addAddress(int link, InetAddress address, int prefix) {
        NetlinkMessage message = new NetlinkMessage(
                "add address " + address.getHostAddress(), NEW_ADDRESS, Links.CREATE | Links.REPLACE);
        appendAddressHeader(message, link, address, prefix);
        if (address instanceof Inet4Address && prefix < 31) {
            byte[] broadcast = address.getAddress();
            for (int bit = prefix; bit < 32; bit++) {
                broadcast[bit / 8] |= (byte) (0x80 >> bit % 8);
            }
            message.bytes(IFA_BROADCAST, broadcast);
        }
        return message.number32(IFA_FLAGS, NO_DUPLICATE_DETECTION);
    }

    /// Builds the request that removes an address from an interface; a missing address is no error.
    public static NetlinkMessage removeAddress(LinkAddress address) {
        NetlinkMessage message =
                new NetlinkMessage("remove address " + address.address().getHostAddress(), DELETE_ADDRESS, 0);
        appendAddressHeader(message, address.link(), address.address(), address.prefix());
        return message.ignoreErrors(KernelException.EADDRNOTAVAIL);
    }

    /// Appends `struct ifaddrmsg` and the address attributes, for the interface with the index `link`.
    private static void appendAddressHeader(NetlinkMessage message, int link, InetAddress address, int prefix) {
        message.fixed8(family(address)).fixed8(prefix).fixed8(0).fixed8(0).fixed32(link);
        message.bytes(IFA_LOCAL, address.getAddress()).bytes(IFA_ADDRESS, address.getAddress());
    }

    /// A route of the main table that reaches the destination through a gateway.
    public record GatewayRoute(Destination to, InetAddress gateway) {}

    /// Returns the destinations of all IPv4 routes in the main table.
    public static List<Destination> destinations(Netlink netlink) throws IOException {
        return mainTable(netlink).map(Routes::destination).toList();
    }

    /// Returns the IPv4 routes of the main table that have a gateway.
    public static List<GatewayRoute> gatewayRoutes(Netlink netlink) throws IOException {
        return mainTable(netlink)
                .flatMap(reply -> reply
                        .attributes(12)
                        .bytes(ROUTE_GATEWAY)
                        .map(gateway -> new GatewayRoute(destination(reply), address(gateway)))
                        .stream())
                .toList();
    }

    /// Lists the IPv4 routes of the main routing table, as raw netlink replies.
    private static Stream<NetlinkReply> mainTable(Netlink netlink) throws IOException {
        NetlinkMessage request = new NetlinkMessage("list routes", GET_ROUTE, 0);
        appendRouteHeader(request, AF_INET, 0, 0);
        return netlink.dump(request).stream()
                .filter(reply -> Byte.toUnsignedInt(reply.body().get(4)) == TABLE_MAIN);
    }

    /// Decodes a route's destination network and outgoing interface.
    private static Destination destination(NetlinkReply reply) {
        NetlinkReply.Attributes attributes = reply.attributes(12);
        return new Destination(
                attributes.number32(ROUTE_LINK).orElse(0),
                attributes.bytes(ROUTE_DESTINATION).map(Routes::address),
                reply.body().get(1));
    }

    /// Builds the request that adds the route to an interface's own subnet, identical to the route that the kernel
    /// creates for a new address.
    public static NetlinkMessage connectedRoute(int link, InetAddress source, InetAddress network, int prefix) {
        NetlinkMessage message = new NetlinkMessage(
                "add route to " + network.getHostAddress() + "/" + prefix, NEW_ROUTE, Links.CREATE | Links.REPLACE);
        message.fixed8(family(source)).fixed8(prefix).fixed8(0).fixed8(0);
        message.fixed8(TABLE_MAIN).fixed8(PROTOCOL_KERNEL).fixed8(SCOPE_LINK).fixed8(TYPE_UNICAST);
        return message.fixed32(0)
                .bytes(ROUTE_DESTINATION, network.getAddress())
                .number32(ROUTE_LINK, link)
                .bytes(ROUTE_SOURCE, source.getAddress());
    }

    /// Builds the request that makes all addresses of a subnet local addresses of this namespace.
    public static NetlinkMessage localRoute(InetAddress network, int prefix) {
        NetlinkMessage message = new NetlinkMessage(
                "add local route to " + network.getHostAddress() + "/" + prefix,
                NEW_ROUTE,
                Links.CREATE | Links.REPLACE);
        message.fixed8(family(network)).fixed8(prefix).fixed8(0).fixed8(0);
        message.fixed8(TABLE_LOCAL)
                .fixed8(PROTOCOL_STATIC)
                .fixed8(network instanceof Inet4Address ? SCOPE_HOST : 0)
                .fixed8(TYPE_LOCAL);
        return message.fixed32(0).bytes(ROUTE_DESTINATION, network.getAddress()).number32(ROUTE_LINK, LOOPBACK_INDEX);
    }

    /// Builds the request that sets the default route of the main table.
    public static NetlinkMessage defaultRoute(InetAddress gateway, int link) {
        return defaultRoute(gateway, link, TABLE_MAIN);
    }

    /// Builds the request that sets the default route of a routing table. Another route must lead to the gateway.
    public static NetlinkMessage defaultRoute(InetAddress gateway, int link, int table) {
        return defaultRoute(gateway, link, table, 0);
    }

    /// Builds the request that sets a table's default route with the flag `onlink`, so that the gateway counts as
    /// directly reachable regardless of other routes.
    public static NetlinkMessage defaultRouteOnLink(InetAddress gateway, int link, int table) {
        return defaultRoute(gateway, link, table, ON_LINK);
    }

    /// Builds the request that sets a table's default route, through `gateway` on the interface with the index
    /// `link`.
    private static NetlinkMessage defaultRoute(InetAddress gateway, int link, int table, int flags) {
        NetlinkMessage message = new NetlinkMessage(
                "add default route via " + gateway.getHostAddress(), NEW_ROUTE, Links.CREATE | Links.REPLACE);
        appendRouteHeader(message, family(gateway), table, TYPE_UNICAST, flags);
        return message.bytes(ROUTE_GATEWAY, gateway.getAddress())
                .number32(ROUTE_LINK, link)
                .number32(ROUTE_TABLE, table);
    }

    /// Builds the request that removes a table's IPv4 default route; a missing route is no error.
    public static NetlinkMessage removeDefaultRoute(int table) {
        NetlinkMessage message = new NetlinkMessage("remove default route", DELETE_ROUTE, 0);
        appendRouteHeader(message, AF_INET, table, 0);
        return message.number32(ROUTE_TABLE, table).ignoreErrors(KernelException.ESRCH);
    }

    /// Appends a preferred source address to a route request, for sockets that are not bound to an address.
    public static NetlinkMessage withSource(InetAddress source, NetlinkMessage route) {
        return route.bytes(ROUTE_SOURCE, source.getAddress());
    }

    /// Returns the table number for the header's one-byte field, or 0 for a number above 255, in which case the
    /// kernel uses the table attribute.
    private static int headerTableNumber(int table) {
        return table >= 0 && table <= 255 ? table : 0;
    }

    /// Appends a `struct rtmsg` with the prefix length 0 and no flags.
    private static void appendRouteHeader(NetlinkMessage message, int family, int table, int type) {
        appendRouteHeader(message, family, table, type, 0);
    }

    /// Appends a `struct rtmsg` with the prefix length 0, as for a default route.
    private static void appendRouteHeader(NetlinkMessage message, int family, int table, int type, int flags) {
        message.fixed8(family).fixed8(0).fixed8(0).fixed8(0);
        message.fixed8(headerTableNumber(table))
                .fixed8(PROTOCOL_STATIC)
                .fixed8(0)
                .fixed8(type);
        message.fixed32(flags);
    }

    /// Builds the request that adds a routing rule, which routes packets with any non-zero fwmark by `table`,
    /// before the main table.
    public static NetlinkMessage anyMarkRule(boolean ipv6, int table) {
        return rule("add routing rule for marked packets", ipv6, RULE_INVERT, table)
                .number32(RULE_PRIORITY, PRIORITY_ANY_MARK)
                .number32(RULE_MARK, 0)
                .number32(RULE_MASK, -1)
                .number32(RULE_TABLE, table);
    }

    /// Builds the request that adds a routing rule, which routes packets with the fwmark `mark` by `table`, before
    /// the main table.
    public static NetlinkMessage markRule(boolean ipv6, int mark, int table) {
        return rule("add routing rule for a mark", ipv6, 0, table)
                .number32(RULE_PRIORITY, PRIORITY_ONE_MARK)
                .number32(RULE_MARK, mark)
                .number32(RULE_MASK, -1)
                .number32(RULE_TABLE, table);
    }

    /// Builds the request that removes the routing rule of [#markRule]; a missing rule is no error.
    public static NetlinkMessage removeMarkRule(boolean ipv6, int mark, int table) {
        NetlinkMessage message = new NetlinkMessage("remove routing rule for a mark", DELETE_RULE, 0);
        appendRuleHeader(message, ipv6, 0, table);
        return message.number32(RULE_MARK, mark)
                .number32(RULE_MASK, -1)
                .number32(RULE_TABLE, table)
                .ignoreErrors(KernelException.ENOENT);
    }

    /// Begins the idempotent request that adds a policy routing rule for `table`. `what` describes the request in
    /// errors.
    private static NetlinkMessage rule(String what, boolean ipv6, int flags, int table) {
        NetlinkMessage message = new NetlinkMessage(what, NEW_RULE, Links.CREATE | Links.EXCLUSIVE);
        // The caller adds a priority; without one the kernel would add the same rule again.
        return appendRuleHeader(message, ipv6, flags, table).ignoreErrors(KernelException.EEXIST);
    }

    /// Appends the `struct fib_rule_hdr` of a routing rule that selects `table`.
    private static NetlinkMessage appendRuleHeader(NetlinkMessage message, boolean ipv6, int flags, int table) {
        message.fixed8(ipv6 ? AF_INET6 : AF_INET).fixed8(0).fixed8(0).fixed8(0);
        message.fixed8(headerTableNumber(table)).fixed8(0).fixed8(0).fixed8(ACTION_TO_TABLE);
        return message.fixed32(flags);
    }

    /// Returns `AF_INET` or `AF_INET6` for an address.
    static int family(InetAddress address) {
        return address instanceof Inet4Address ? AF_INET : AF_INET6;
    }

    /// Converts 4 or 16 bytes to an IP address.
    ///
    /// @throws IllegalStateException for any other length
    public static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (java.net.UnknownHostException wrongLength) {
            throw new IllegalStateException("an IP address cannot have %d bytes".formatted(bytes.length), wrongLength);
        }
    }
}
