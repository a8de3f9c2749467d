package io.panal.kernel.netfilter;

import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.NetlinkMessage;
import io.panal.kernel.netlink.NetlinkReply;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Lists and deletes entries of the kernel's connection tracking table (conntrack).
///
/// Source: `linux/netfilter/nfnetlink_conntrack.h`, `nf_conntrack_tcp.h`.
public final class Conntrack {
    /// The conntrack subsystem's id (`NFNL_SUBSYS_CTNETLINK`), in the high byte of a netlink message type.
    private static final int SUBSYSTEM = 1 << 8;
    /// The netlink message type that lists conntrack entries (`IPCTNL_MSG_CT_GET`).
    private static final int GET = 1;
    /// The netlink message type that deletes a conntrack entry (`IPCTNL_MSG_CT_DELETE`).
    private static final int DELETE = 2;
    /// The netlink message type that returns the number of conntrack entries (`IPCTNL_MSG_CT_GET_STATS`).
    private static final int GET_COUNT = 5;

    /// The netlink attribute with the addresses and ports of the client-to-server direction (`CTA_TUPLE_ORIG`).
    private static final int ORIGINAL = 1;
    /// The netlink attribute with the addresses and ports of the server-to-client direction (`CTA_TUPLE_REPLY`).
    private static final int REPLY = 2;
    /// The netlink attribute with a connection's protocol-specific state (`CTA_PROTOINFO`).
    private static final int PROTOCOL_STATE = 4;
    /// The netlink attribute with a conntrack tuple's IP addresses (`CTA_TUPLE_IP`).
    private static final int TUPLE_IP = 1;
    /// The netlink attribute with a conntrack tuple's protocol and ports (`CTA_TUPLE_PROTO`).
    private static final int TUPLE_PROTOCOL = 2;
    /// The netlink attribute with the IP protocol number (`CTA_PROTO_NUM`).
    private static final int PROTOCOL_NUMBER = 1;
    /// The netlink attribute with a tuple's source port (`CTA_PROTO_SRC_PORT`).
    private static final int SOURCE_PORT = 2;
    /// The netlink attribute with a tuple's destination port (`CTA_PROTO_DST_PORT`).
    private static final int TARGET_PORT = 3;
    /// The netlink attribute with a tuple's IPv4 source address (`CTA_IP_V4_SRC`).
    private static final int IPV4_SOURCE = 1;
    /// The netlink attribute with a tuple's IPv4 destination address (`CTA_IP_V4_DST`).
    private static final int IPV4_TARGET = 2;
    /// The netlink attribute with a tuple's IPv6 source address (`CTA_IP_V6_SRC`).
    private static final int IPV6_SOURCE = 3;
    /// The netlink attribute with a tuple's IPv6 destination address (`CTA_IP_V6_DST`).
    private static final int IPV6_TARGET = 4;
    /// The netlink attribute that nests a connection's TCP details (`CTA_PROTOINFO_TCP`).
    private static final int PROTOCOL_STATE_TCP = 1;
    /// The netlink attribute with the tracked TCP state (`CTA_PROTOINFO_TCP_STATE`).
    private static final int TCP_STATE = 1;
    /// The conntrack TCP state `TCP_CONNTRACK_TIME_WAIT`; connections in lower states count as open.
    private static final int TIME_WAIT = 7;
    /// The flag of a netlink attribute that contains further attributes (`NLA_F_NESTED`).
    private static final int NESTED = 0x8000;

    private Conntrack() {}

    /// A conntrack entry from the client's point of view, before address translation.
    ///
    /// @param destination the address that the client sends to, such as a virtual IP with a published port
    /// @param server the address from which replies come; differs from the destination after DNAT
    /// @param isSourceChanged whether SNAT has changed the client's address
    /// @param protocol the protocol number in the IP header
    /// @param isOpen whether the TCP connection may still transfer data; false for other protocols
    /// @param removal the request that deletes exactly this entry. The request identifies the entry by the reply
    ///     tuple, because a client that reuses a port may already have another connection with the same original
    ///     tuple
    public record Connection(
            InetSocketAddress client,
            InetSocketAddress destination,
            InetSocketAddress server,
            boolean isSourceChanged,
            byte protocol,
            boolean isOpen,
            NetlinkMessage removal) {
        /// Returns whether DNAT has changed the connection's destination IP address.
        public boolean isRedirected() {
            return !server.getAddress().equals(destination.getAddress());
        }

        /// Returns whether NAT has changed neither the source nor the destination IP address.
        public boolean isUntranslated() {
            return !isRedirected() && !isSourceChanged;
        }
    }

    /// Returns the conntrack entries whose replies come from an address that the predicate accepts.
    public static List<Connection> listByServer(Netlink netlink, Predicate<InetAddress> isServer) throws IOException {
        return list(netlink, connection -> isServer.test(connection.server().getAddress()));
    }

    /// Returns the conntrack entries of the socket's network namespace that match a filter.
    public static List<Connection> list(Netlink netlink, Predicate<Connection> filter) throws IOException {
        List<Connection> connections = new ArrayList<>();
        // The count is per namespace and cheap, but a dump walks through the entries of all namespaces.
        if (netlink.queryNumber("count connections", SUBSYSTEM | GET_COUNT).equals(Optional.of(0))) {
            return connections;
        }
        NetlinkMessage request = new NetlinkMessage("list connections", SUBSYSTEM | GET, 0);
        request.fixed8(0).fixed8(0).fixed16(0);
        for (NetlinkReply reply : netlink.dump(request)) {
            parseConnection(reply.body().get(0), reply.attributes(4))
                    .filter(filter)
                    .ifPresent(connections::add);
        }
        return connections;
    }

    /// Deletes conntrack entries, and ignores entries that are already gone. The next packet of such a connection
    /// creates a new entry.
    public static void delete(Netlink netlink, List<Connection> connections) throws IOException {
        netlink.send(connections.stream().map(Connection::removal).toList());
    }

    /// Decodes a conntrack entry from netlink attributes; empty if an address is missing.
    private static Optional<Connection> parseConnection(int family, NetlinkReply.Attributes attributes) {
        Optional<InetAddress> client = source(attributes, ORIGINAL);
        Optional<InetAddress> destination = target(attributes, ORIGINAL);
        Optional<InetAddress> server = source(attributes, REPLY);
        Optional<byte[]> replyTuple = attributes.bytes(REPLY);
        if (client.isEmpty() || destination.isEmpty() || server.isEmpty() || replyTuple.isEmpty()) {
            return Optional.empty();
        }
        boolean isOpen = attributes
                .children(PROTOCOL_STATE)
                .flatMap(protocol -> protocol.children(PROTOCOL_STATE_TCP))
                .flatMap(tcp -> tcp.bytes(TCP_STATE))
                .filter(state -> state[0] < TIME_WAIT)
                .isPresent();
        return Optional.of(new Connection(
                new InetSocketAddress(client.get(), port(attributes, ORIGINAL, SOURCE_PORT)),
                new InetSocketAddress(destination.get(), port(attributes, ORIGINAL, TARGET_PORT)),
                new InetSocketAddress(server.get(), port(attributes, REPLY, SOURCE_PORT)),
                !target(attributes, REPLY).equals(client),
                protocol(attributes),
                isOpen,
                deleteRequest(family, replyTuple.get())));
    }

    /// Builds the netlink request that deletes the conntrack entry with this reply tuple, ignoring a missing
    /// entry.
    private static NetlinkMessage deleteRequest(int family, byte[] replyTuple) {
        NetlinkMessage message = new NetlinkMessage("delete conntrack entry", SUBSYSTEM | DELETE, 0);
        message.fixed8(family).fixed8(0).fixed16(0);
        return message.bytes(REPLY | NESTED, replyTuple).ignoreErrors(KernelException.ENOENT);
    }

    /// Returns a conntrack entry's source IP address in the direction [#ORIGINAL] or [#REPLY].
    private static Optional<InetAddress> source(NetlinkReply.Attributes connection, int direction) {
        return address(connection, direction, IPV4_SOURCE, IPV6_SOURCE);
    }

    /// Returns a conntrack entry's destination IP address in the direction [#ORIGINAL] or [#REPLY].
    private static Optional<InetAddress> target(NetlinkReply.Attributes connection, int direction) {
        return address(connection, direction, IPV4_TARGET, IPV6_TARGET);
    }

    /// Returns a conntrack entry's IP protocol number, such as 6 for TCP; 0 if missing.
    private static byte protocol(NetlinkReply.Attributes connection) {
        return connection
                .children(ORIGINAL)
                .flatMap(tuple -> tuple.children(TUPLE_PROTOCOL))
                .flatMap(protocol -> protocol.bytes(PROTOCOL_NUMBER))
                .map(bytes -> bytes[0])
                .orElse((byte) 0);
    }

    /// Reads an IP address from a conntrack tuple. `ipv4` and `ipv6` are the netlink attribute types to try.
    private static Optional<InetAddress> address(
            NetlinkReply.Attributes connection, int direction, int ipv4, int ipv6) {
        return connection
                .children(direction)
                .flatMap(tuple -> tuple.children(TUPLE_IP))
                .flatMap(ip -> ip.bytes(ipv4).or(() -> ip.bytes(ipv6)))
                .map(Routes::address);
    }

    /// Returns the source or destination port of a conntrack entry's tuple; 0 for a protocol without ports.
    private static int port(NetlinkReply.Attributes connection, int direction, int which) {
        return connection
                .children(direction)
                .flatMap(tuple -> tuple.children(TUPLE_PROTOCOL))
                .flatMap(protocol -> protocol.bytes(which))
                .map(bytes -> Short.toUnsignedInt(
                        ByteBuffer.wrap(bytes).order(ByteOrder.BIG_ENDIAN).getShort()))
                .orElse(0);
    }
}
