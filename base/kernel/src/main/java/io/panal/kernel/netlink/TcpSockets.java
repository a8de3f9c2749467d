package io.panal.kernel.netlink;

import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Inspects the TCP sockets of a namespace, and closes connections to hosts that have failed.
///
/// Source: sock_diag(7), `linux/inet_diag.h`, `linux/tcp.h`.
public final class TcpSockets implements Closeable {
    /// The netlink message type that reads or lists sockets.
    private static final int SOCK_DIAG_BY_FAMILY = 20;
    /// The netlink message type that forcibly closes a socket.
    private static final int SOCK_DESTROY = 21;
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    /// The IP protocol number of TCP.
    private static final int TCP = 6;
    /// The wildcard with all bits set, for the TCP states and the cookie in a socket query.
    private static final int ANY = -1;
    /// The kernel's number for the state `TCP_ESTABLISHED`.
    private static final int ESTABLISHED = 1;
    /// The kernel's number for the state `TCP_SYN_SENT`.
    private static final int CONNECTING = 2;
    /// The wildcard for a socket's unique kernel id, to search by addresses only (`INET_DIAG_NOCOOKIE`).
    private static final byte[] ANY_COOKIE = {ANY, ANY, ANY, ANY, ANY, ANY, ANY, ANY};
    /// The kernel's number for the state `TCP_LISTEN`.
    private static final int LISTENING = 10;
    /// The size of `struct inet_diag_sockid`, with a socket's ports and addresses.
    private static final int SOCKET_ID_BYTES = 48;
    /// The offset of the local port in the kernel's `inet_diag_msg`.
    private static final int PORT_OFFSET = 4;
    /// The offset of the local address in the kernel's `inet_diag_msg`; the peer's address follows.
    private static final int ADDRESS_OFFSET = 8;
    /// The offset of the socket's unique id in the kernel's `inet_diag_msg`.
    private static final int COOKIE_OFFSET = 44;
    /// The size of an address field in sock_diag messages, for both IPv4 and IPv6.
    private static final int ADDRESS_BYTES = 16;
    /// The size of `inet_diag_msg`, which precedes the attributes of a reply.
    private static final int FIXED_BYTES = 72;
    /// The type of the attribute that holds a socket's `tcp_info`.
    private static final int INET_DIAG_INFO = 2;
    /// The offset in `tcp_info` of the milliseconds since data was last received.
    private static final int LAST_DATA_RECEIVED = 52;
    /// The offset in `tcp_info` of the milliseconds since an acknowledgement was last received.
    private static final int LAST_ACK_RECEIVED = 56;

    /// The TCP states in which a socket may wait for the peer: established, SYN sent, FIN wait 1 and FIN wait 2.
    private static final Set<Integer> STATES_AWAITING_PEER = Set.of(1, 2, 4, 5);

    /// The sock_diag socket in the inspected network namespace.
    private final Netlink netlink;

    private TcpSockets(Netlink netlink) {
        this.netlink = netlink;
    }

    /// Opens a sock_diag netlink socket to inspect the TCP sockets of a network namespace.
    public static TcpSockets open(NetworkNamespace namespace) throws IOException {
        return new TcpSockets(Netlink.sockets(namespace));
    }

    /// Aborts a TCP connection that may be waiting for the peer, so that reads and writes on the socket fail at
    /// once.
    ///
    /// @param local the socket's local address and port
    /// @return false if the connection does not exist, or is in a state that does not wait
    /// @throws KernelException with [KernelException#EOPNOTSUPP] if the kernel was built without this function
    public boolean abort(InetSocketAddress local, InetSocketAddress peer) throws IOException {
        NetlinkMessage query = request("find TCP socket", SOCK_DIAG_BY_FAMILY, local, peer, ANY_COOKIE)
                .ignoreErrors(KernelException.ENOENT);
        List<NetlinkReply> found = netlink.query(query);
        if (found.isEmpty()
                || !STATES_AWAITING_PEER.contains((int) found.getFirst().body().get(1))) {
            // The kernel also returns a listening socket with the same port.
            return false;
        }
        byte[] cookie = new byte[8];
        found.getFirst().body().get(COOKIE_OFFSET, cookie);
        netlink.send(request("abort TCP connection", SOCK_DESTROY, local, peer, cookie)
                .ignoreErrors(KernelException.ENOENT));
        return true;
    }

    /// Returns the ports of all listening TCP sockets, except sockets that are bound to a loopback address.
    public Set<Integer> listeningPorts() throws IOException {
        Set<Integer> ports = new HashSet<>();
        for (int family : new int[] {AF_INET, AF_INET6}) {
            // Without the kernel's module for TCP diagnostics, no socket can be listed.
            NetlinkMessage query = new NetlinkMessage("list listening TCP sockets", SOCK_DIAG_BY_FAMILY, 0)
                    .fixed8(family)
                    .fixed8(TCP)
                    .fixed16(0)
                    .fixed32(1 << LISTENING)
                    .fixedBytes(new byte[SOCKET_ID_BYTES])
                    .ignoreErrors(KernelException.ENOENT);
            for (NetlinkReply reply : netlink.dump(query)) {
                ByteBuffer body = reply.body().duplicate().order(ByteOrder.BIG_ENDIAN);
                byte[] address = new byte[family == AF_INET ? 4 : ADDRESS_BYTES];
                body.get(ADDRESS_OFFSET, address);
                if (!InetAddress.getByAddress(address).isLoopbackAddress()) {
                    ports.add(Short.toUnsignedInt(body.getShort(PORT_OFFSET)));
                }
            }
        }
        return ports;
    }

    /// Returns whether a TCP connection to an IPv4 address and port is established or is being opened.
    public boolean isConnectedTo(InetSocketAddress peer) throws IOException {
        return connectionsTo(List.of(peer)) > 0;
    }

    /// Counts the TCP connections to any of the IPv4 peers that are established or are being opened.
    public int connectionsTo(List<InetSocketAddress> peers) throws IOException {
        int count = 0;
        for (var port : peers.stream()
                .collect(Collectors.groupingBy(
                        InetSocketAddress::getPort,
                        Collectors.mapping(
                                peer -> ByteBuffer.wrap(peer.getAddress().getAddress()), Collectors.toSet())))
                .entrySet()) {
            count += connectionsTo(port.getKey(), port.getValue());
        }
        return count;
    }

    /// Counts the established or opening TCP connections to this port at any of the IPv4 addresses.
    private int connectionsTo(int port, Set<ByteBuffer> addresses) throws IOException {
        // The kernel selects by the port, but not by the address.
        NetlinkMessage query = new NetlinkMessage("list TCP connections", SOCK_DIAG_BY_FAMILY, 0)
                .fixed8(AF_INET)
                .fixed8(TCP)
                .fixed16(0)
                .fixed32(1 << ESTABLISHED | 1 << CONNECTING)
                .fixedBytes(ByteBuffer.allocate(SOCKET_ID_BYTES)
                        .putShort(2, (short) port)
                        .array());
        return (int) netlink.dump(query).stream()
                .filter(reply -> addresses.contains(reply.body().slice(ADDRESS_OFFSET + ADDRESS_BYTES, 4)))
                .count();
    }

    /// Returns the addresses of the clients with an established connection to any of the local ports. An IPv4
    /// client of an IPv6 socket appears with the IPv4 address.
    public Set<InetAddress> clientsOf(Set<Integer> ports) throws IOException {
        Set<InetAddress> clients = new HashSet<>();
        for (int family : List.of(AF_INET, AF_INET6)) {
            NetlinkMessage query = new NetlinkMessage("list TCP connections", SOCK_DIAG_BY_FAMILY, 0)
                    .fixed8(family)
                    .fixed8(TCP)
                    .fixed16(0)
                    .fixed32(1 << ESTABLISHED)
                    .fixedBytes(new byte[SOCKET_ID_BYTES]);
            for (var reply : netlink.dump(query)) {
                if (ports.contains(
                        Short.toUnsignedInt(reply.body().slice(PORT_OFFSET, 2).getShort()))) {
                    byte[] address = new byte[family == AF_INET ? 4 : ADDRESS_BYTES];
                    reply.body().get(ADDRESS_OFFSET + ADDRESS_BYTES, address);
                    clients.add(InetAddress.getByAddress(address));
                }
            }
        }
        return clients;
    }

    /// Returns the time since the last data or acknowledgement arrived from the peer's kernel.
    ///
    /// Queries a single socket, because even a short dump takes a millisecond on a host with much memory.
    ///
    /// @return empty if no such connection is established
    public Optional<Duration> sinceLastSegment(InetSocketAddress local, InetSocketAddress peer) throws IOException {
        NetlinkMessage query = request("read TCP socket", SOCK_DIAG_BY_FAMILY, local, peer, ANY_COOKIE)
                .ignoreErrors(KernelException.ENOENT);
        return netlink.query(query).stream()
                .filter(reply -> reply.body().get(1) == ESTABLISHED)
                .flatMap(reply -> reply.attributes(FIXED_BYTES).bytes(INET_DIAG_INFO).stream())
                .map(info -> sinceLastSegment(ByteBuffer.wrap(info).order(ByteOrder.nativeOrder())))
                .findFirst();
    }

    /// Returns the time since data or an acknowledgement last arrived, from a socket's `tcp_info`.
    private static Duration sinceLastSegment(ByteBuffer info) {
        return Duration.ofMillis(Math.min(
                Integer.toUnsignedLong(info.getInt(LAST_DATA_RECEIVED)),
                Integer.toUnsignedLong(info.getInt(LAST_ACK_RECEIVED))));
    }

    /// Builds a sock_diag request that reads or destroys a single TCP connection. `what` describes the request in
    /// errors.
    private static NetlinkMessage request(
            String what, int type, InetSocketAddress local, InetSocketAddress peer, byte[] cookie) {
        boolean isIpv4 = local.getAddress().getAddress().length == 4;
        NetlinkMessage message = new NetlinkMessage(what, type, 0);
        message.fixed8(isIpv4 ? AF_INET : AF_INET6)
                .fixed8(TCP)
                .fixed8(1 << (INET_DIAG_INFO - 1))
                .fixed8(0)
                .fixed32(ANY);
        ByteBuffer ends = ByteBuffer.allocate(4 + 2 * ADDRESS_BYTES).order(ByteOrder.BIG_ENDIAN);
        ends.putShort((short) local.getPort()).putShort((short) peer.getPort());
        ends.put(Arrays.copyOf(local.getAddress().getAddress(), ADDRESS_BYTES));
        ends.put(Arrays.copyOf(peer.getAddress().getAddress(), ADDRESS_BYTES));
        return message.fixedBytes(ends.array()).fixed32(0).fixedBytes(cookie);
    }

    @Override
    public void close() throws IOException {
        netlink.close();
    }
}
