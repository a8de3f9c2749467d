package io.panal.kernel.system;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// Pings hosts with ICMP echo requests over raw IPv4 and IPv6 sockets. Not thread-safe.
///
/// Source: RFC 792, RFC 4443 (4.1, 4.2); icmp(7), raw(7); RFC 3542 (3.1, 3.2) for the content and filters of IPv6
/// sockets.
public final class IcmpEcho implements Closeable {
    /// The IP protocol number of ICMP.
    private static final int ICMP = 1;
    private static final int SOL_RAW = 255;
    /// The socket option that selects the ICMP message types to discard.
    private static final int ICMP_FILTER = 1;
    private static final byte ECHO_REPLY = 0;
    private static final byte ECHO_REQUEST = 8;

    /// The IP protocol number of ICMPv6.
    private static final int ICMPV6 = 58;
    /// The socket option that selects the ICMPv6 message types to discard.
    private static final int ICMPV6_FILTER = 1;
    private static final byte ECHO_REPLY6 = (byte) 129;
    private static final byte ECHO_REQUEST6 = (byte) 128;
    /// The ICMPv6 socket filter, with a bit set for each message type to discard: all types except echo replies.
    private static final int[] ONLY_REPLIES6 = {-1, -1, -1, -1, ~(1 << 1), -1, -1, -1};

    private static final int HEADER_BYTES = 8;
    private static final int IPV6_BYTES = 16;
    /// The position of the sender's address in an IPv4 header, in bytes.
    private static final int SOURCE_ADDRESS_OFFSET = 12;
    /// The size of the buffer for one received packet.
    private static final int RECEIVE_BYTES = 2048;

    /// The file descriptor of the raw ICMP socket for IPv4.
    private final int descriptor;
    /// The file descriptor of the raw ICMPv6 socket; empty if the kernel has no IPv6.
    private final Optional<Integer> descriptor6;
    /// The random echo identifier, which separates replies to this instance from replies to other programs.
    private final byte[] identifier = new byte[2];
    /// Owns the native packet buffers until the sockets are closed.
    private final Arena arena = Arena.ofConfined();
    /// The prebuilt ping packet for IPv4 hosts.
    private final MemorySegment echoRequest = arena.allocate(HEADER_BYTES);
    /// The ping packet for IPv6 hosts, whose payload is the destination address.
    private final MemorySegment echoRequest6 = arena.allocate(HEADER_BYTES + IPV6_BYTES);
    /// The buffer that holds the last received packet.
    private final MemorySegment response = arena.allocate(RECEIVE_BYTES);
    /// The reusable `sockaddr_in` for the destination of an IPv4 ping.
    private final MemorySegment target = Sockets.ipv4Target(arena);
    /// The reusable `sockaddr_in6` for the destination of an IPv6 ping.
    private final MemorySegment target6 = Sockets.ipv6Target(arena);
    /// The native memory that captures `errno` after each socket call.
    private final MemorySegment callState = Bindings.state(arena);

    private IcmpEcho(int descriptor, Optional<Integer> descriptor6) {
        this.descriptor = descriptor;
        this.descriptor6 = descriptor6;
        new Random().nextBytes(identifier);
        byte[] message = {ECHO_REQUEST, 0, 0, 0, identifier[0], identifier[1], 0, 0};
        ByteBuffer.wrap(message).putShort(2, Checksums.of(message));
        echoRequest.copyFrom(MemorySegment.ofArray(message));
        // The kernel computes the checksum of ICMPv6 messages.
        echoRequest6.copyFrom(
                MemorySegment.ofArray(new byte[] {ECHO_REQUEST6, 0, 0, 0, identifier[0], identifier[1], 0, 0}));
    }

    /// Opens the raw ICMP sockets in a network namespace. Only the calling thread may use and close the result.
    ///
    /// @throws KernelException without the capability CAP_NET_RAW
    public static IcmpEcho open(NetworkNamespace namespace) throws IOException {
        int descriptor = namespace.enter(() -> Sockets.ipv4Socket(ICMP));
        Sockets.setOption(descriptor, SOL_RAW, ICMP_FILTER, ~(1 << ECHO_REPLY));
        return new IcmpEcho(descriptor, namespace.enter(IcmpEcho::openIpv6));
    }

    /// Opens a raw ICMPv6 socket that receives only echo replies.
    ///
    /// @return the descriptor, or empty if the kernel has no IPv6
    private static Optional<Integer> openIpv6() throws KernelException {
        int descriptor;
        try {
            descriptor = Sockets.ipv6Socket(ICMPV6);
        } catch (KernelException refused) {
            if (refused.error() == KernelException.EAFNOSUPPORT) {
                return Optional.empty();
            }
            throw refused;
        }
        Sockets.setOption(descriptor, ICMPV6, ICMPV6_FILTER, ONLY_REPLIES6);
        return Optional.of(descriptor);
    }

    /// Sends an echo request to a host; [#replies] returns the reply later.
    ///
    /// @return false if the kernel could not send the request, for example without a route
    public boolean request(InetAddress host) {
        byte[] address = host.getAddress();
        if (host instanceof Inet4Address) {
            return Sockets.sendTo(descriptor, echoRequest, target, address, callState);
        }
        // A raw IPv6 socket does not return the sender's address, but a reply repeats the request's content.
        MemorySegment.copy(address, 0, echoRequest6, ValueLayout.JAVA_BYTE, HEADER_BYTES, IPV6_BYTES);
        return descriptor6.isPresent() && Sockets.sendTo(descriptor6.get(), echoRequest6, target6, address, callState);
    }

    /// Returns the hosts whose echo replies have arrived since the last call. Does not block.
    public Set<InetAddress> replies() throws IOException {
        Set<InetAddress> responders = new HashSet<>();
        for (int length = Sockets.receiveNow(descriptor, response, callState);
                length >= 0;
                length = Sockets.receiveNow(descriptor, response, callState)) {
            int message = length == 0 ? 0 : (responseByteAt(0) & 0xf) * 4;
            if (length >= message + HEADER_BYTES && isReplyToOwnRequest(message, ECHO_REPLY)) {
                responders.add(responseAddressAt(SOURCE_ADDRESS_OFFSET, 4));
            }
        }
        if (descriptor6.isPresent()) {
            for (int length = Sockets.receiveNow(descriptor6.get(), response, callState);
                    length >= 0;
                    length = Sockets.receiveNow(descriptor6.get(), response, callState)) {
                if (length == HEADER_BYTES + IPV6_BYTES && isReplyToOwnRequest(0, ECHO_REPLY6)) {
                    responders.add(responseAddressAt(HEADER_BYTES, IPV6_BYTES));
                }
            }
        }
        return responders;
    }

    /// Reads an IP address from the last received packet.
    private InetAddress responseAddressAt(int offset, int length) throws IOException {
        return InetAddress.getByAddress(response.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE));
    }

    private byte responseByteAt(int offset) {
        return response.get(ValueLayout.JAVA_BYTE, offset);
    }

    private boolean isReplyToOwnRequest(int icmpOffset, byte replyType) {
        return responseByteAt(icmpOffset) == replyType
                && responseByteAt(icmpOffset + 4) == identifier[0]
                && responseByteAt(icmpOffset + 5) == identifier[1];
    }

    @Override
    public void close() throws IOException {
        try (arena) {
            SystemCalls.close(descriptor);
            if (descriptor6.isPresent()) {
                SystemCalls.close(descriptor6.get());
            }
        }
    }
}
