package io.panal.kernel.system;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/// Sends forged TCP segments, so that an idle client notices a dead connection. Not thread-safe.
///
/// The client responds to the segment. If no host has the connection any more, the response triggers a reset. This
/// host cannot send a valid reset directly, because the sequence number is unknown.
///
/// The segment is a SYN-ACK, to which a client responds whatever the sequence numbers are (RFC 5961, section 4).
/// NAT devices forward a SYN-ACK, unlike a data segment outside the window.
public final class TcpProbes implements Closeable {
    private static final int IPV4_HEADER_BYTES = 20;
    private static final int IPV6_HEADER_BYTES = 40;
    private static final int TCP_HEADER_BYTES = 20;
    /// The IP protocol number of TCP.
    private static final byte TCP = 6;
    /// The TTL in the IP header of a probe packet.
    private static final byte HOP_LIMIT = 64;
    /// The TCP header's flag byte with SYN and ACK set.
    private static final byte SYN_ACK = 0x12;
    /// The placeholder for the IPv6 socket's descriptor if the kernel has no IPv6.
    private static final int NO_SOCKET = -1;

    /// The file descriptor of the raw socket for IPv4 probes.
    private final int ipv4;
    /// The file descriptor of the raw socket for IPv6 probes, or [#NO_SOCKET].
    private final int ipv6;
    /// Owns the native packet buffers until the sockets are closed.
    private final Arena arena = Arena.ofConfined();
    /// The reusable buffer for an outgoing IPv4 probe.
    private final MemorySegment packet4 = arena.allocate(IPV4_HEADER_BYTES + TCP_HEADER_BYTES);
    /// The reusable buffer for an outgoing IPv6 probe.
    private final MemorySegment packet6 = arena.allocate(IPV6_HEADER_BYTES + TCP_HEADER_BYTES);
    /// The reusable `sockaddr_in` for the destination of an IPv4 probe.
    private final MemorySegment target4 = Sockets.ipv4Target(arena);
    /// The reusable `sockaddr_in6` for the destination of an IPv6 probe.
    private final MemorySegment target6 = Sockets.ipv6Target(arena);
    /// The native memory that captures `errno` after each send.
    private final MemorySegment state = Bindings.state(arena);

    private TcpProbes(int ipv4, int ipv6) {
        this.ipv4 = ipv4;
        this.ipv6 = ipv6;
    }

    /// Opens the raw IPv4 and IPv6 sockets in a network namespace. Only the calling thread may use and close the
    /// result.
    public static TcpProbes open(NetworkNamespace namespace) throws IOException {
        int ipv4 = namespace.enter(() -> Sockets.packetSocket(Sockets.AF_INET));
        try {
            return new TcpProbes(ipv4, namespace.enter(TcpProbes::openIpv6IfSupported));
        } catch (IOException refused) {
            SystemCalls.close(ipv4);
            throw refused;
        }
    }

    /// Opens a raw IPv6 socket, and returns the descriptor; [#NO_SOCKET] if the kernel has no IPv6.
    private static int openIpv6IfSupported() throws KernelException {
        try {
            return Sockets.packetSocket(Sockets.AF_INET6);
        } catch (KernelException refused) {
            if (refused.error() == KernelException.EAFNOSUPPORT) {
                return NO_SOCKET;
            }
            throw refused;
        }
    }

    /// Sends the client a SYN-ACK in the server's name, to which the client must respond.
    ///
    /// @param server the address and port of the connection's other end, from the client's point of view
    /// @return false if the kernel could not send the segment, for example without a route
    public boolean send(InetSocketAddress server, InetSocketAddress client) {
        byte[] from = server.getAddress().getAddress();
        byte[] to = client.getAddress().getAddress();
        ByteBuffer segment = ByteBuffer.allocate(TCP_HEADER_BYTES)
                .putShort((short) server.getPort())
                .putShort((short) client.getPort())
                .putInt(0)
                .putInt(0)
                .put((byte) ((TCP_HEADER_BYTES / 4) << 4))
                .put(SYN_ACK);
        // The checksum's pseudo header has the same 16-bit words for IPv4 and IPv6, in another order.
        ByteBuffer checksumInput = ByteBuffer.allocate(2 * from.length + 4 + TCP_HEADER_BYTES)
                .put(from)
                .put(to)
                .put((byte) 0)
                .put(TCP)
                .putShort((short) TCP_HEADER_BYTES)
                .put(segment.array());
        segment.putShort(16, Checksums.of(checksumInput.array()));
        if (from.length == 4) {
            // The kernel fills in the header's length and checksum.
            ByteBuffer packet = ByteBuffer.allocate(IPV4_HEADER_BYTES + TCP_HEADER_BYTES)
                    .put((byte) 0x45)
                    .position(8)
                    .put(HOP_LIMIT)
                    .put(TCP)
                    .position(12)
                    .put(from)
                    .put(to)
                    .put(segment.array());
            packet4.copyFrom(MemorySegment.ofArray(packet.array()));
            return Sockets.sendTo(ipv4, packet4, target4, to, state);
        }
        ByteBuffer packet = ByteBuffer.allocate(IPV6_HEADER_BYTES + TCP_HEADER_BYTES)
                .put((byte) 0x60)
                .position(4)
                .putShort((short) TCP_HEADER_BYTES)
                .put(TCP)
                .put(HOP_LIMIT)
                .put(from)
                .put(to)
                .put(segment.array());
        packet6.copyFrom(MemorySegment.ofArray(packet.array()));
        return ipv6 != NO_SOCKET && Sockets.sendTo(ipv6, packet6, target6, to, state);
    }

    @Override
    public void close() throws IOException {
        try (arena) {
            SystemCalls.close(ipv4);
            if (ipv6 != NO_SOCKET) {
                SystemCalls.close(ipv6);
            }
        }
    }
}
