package io.panal.kernel.system;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;

/// Finds the other hosts on a link that have an IPv6 address, even if this host has the address too. Not
/// thread-safe.
///
/// Unlike duplicate address detection, the solicitation gets unicast responses, which change no other host's
/// neighbour cache. Source: RFC 4861, sections 4.3 and 4.4; ipv6(7).
public final class NeighbourSolicitation implements Closeable {
    /// The socket option level `IPPROTO_IPV6`.
    private static final int IPV6 = 41;
    /// The IP protocol number of ICMPv6.
    private static final int ICMPV6 = 58;
    /// The socket option that selects the ICMPv6 message types to discard.
    private static final int ICMPV6_FILTER = 1;
    /// The socket option `IPV6_MULTICAST_IF`, which selects the outgoing interface.
    private static final int MULTICAST_INTERFACE = 17;
    /// The socket option `IPV6_MULTICAST_HOPS`, which sets the hop limit.
    private static final int MULTICAST_HOPS = 18;
    /// The socket option `IPV6_MULTICAST_LOOP`, which delivers sent packets to this host too.
    private static final int MULTICAST_LOOP = 19;
    /// The ICMPv6 message type of a neighbour solicitation.
    private static final int SOLICITATION = 135;
    /// The ICMPv6 message type of a neighbour advertisement.
    private static final int ADVERTISEMENT = 136;
    /// The byte position of the queried IPv6 address in a neighbour discovery message.
    private static final int TARGET_OFFSET = 8;
    /// The byte position of the first option in a neighbour discovery message.
    private static final int OPTION_OFFSET = 24;
    /// The size of a neighbour discovery message with one MAC address option.
    private static final int MESSAGE_BYTES = 32;
    /// The type of the option that contains the responder's MAC address.
    private static final int TARGET_MAC_OPTION = 2;
    /// Limits the neighbour advertisements that one call of [#readMacs] reads.
    private static final int RESPONSES_MAX = 256;

    /// The file descriptor of the raw ICMPv6 socket that receives the advertisements.
    private final int descriptor;
    /// The IPv6 address whose owners are queried.
    private final InetAddress target;

    private NeighbourSolicitation(int descriptor, InetAddress target) {
        this.descriptor = descriptor;
        this.target = target;
    }

    /// Sends one neighbour solicitation for `target` in the calling thread's namespace; [#readMacs] reads the
    /// responses later.
    ///
    /// @param link the interface's index
    /// @param mac the six bytes of the interface's MAC
    public static NeighbourSolicitation send(InetAddress target, int link, byte[] mac) throws IOException {
        byte[] group = InetAddress.ofLiteral("ff02::1:ff00:0").getAddress();
        System.arraycopy(target.getAddress(), 13, group, 13, 3);
        byte[] message = ByteBuffer.allocate(MESSAGE_BYTES)
                .put((byte) SOLICITATION)
                .position(TARGET_OFFSET)
                .put(target.getAddress())
                .put(new byte[] {1, 1})
                .put(mac)
                .array();
        int[] blockedTypes = new int[8];
        Arrays.fill(blockedTypes, -1);
        blockedTypes[ADVERTISEMENT / 32] = ~(1 << (ADVERTISEMENT % 32));
        int descriptor = Sockets.ipv6Socket(ICMPV6);
        try (Arena arena = Arena.ofConfined()) {
            Sockets.setOption(descriptor, ICMPV6, ICMPV6_FILTER, blockedTypes);
            Sockets.setOption(descriptor, IPV6, MULTICAST_INTERFACE, link);
            Sockets.setOption(descriptor, IPV6, MULTICAST_HOPS, 255);
            Sockets.setOption(descriptor, IPV6, MULTICAST_LOOP, 0);
            if (!Sockets.sendTo(
                    descriptor,
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, message),
                    Sockets.ipv6Target(arena),
                    group,
                    Bindings.state(arena))) {
                throw new IOException("could not send a neighbour solicitation on interface " + link);
            }
            return new NeighbourSolicitation(descriptor, target);
        } catch (IOException failure) {
            SystemCalls.close(descriptor);
            throw failure;
        }
    }

    /// Returns the MACs that have advertised the address so far, without waiting.
    public Set<String> readMacs() throws IOException {
        Set<String> macs = new TreeSet<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(MESSAGE_BYTES);
            for (int count = 0;
                    count < RESPONSES_MAX && Sockets.receiveNow(descriptor, buffer.fill((byte) 0)) >= 0;
                    count++) {
                byte[] message = buffer.toArray(ValueLayout.JAVA_BYTE);
                if (Arrays.equals(message, TARGET_OFFSET, OPTION_OFFSET, target.getAddress(), 0, 16)
                        && message[OPTION_OFFSET] == TARGET_MAC_OPTION) {
                    macs.add(HexFormat.ofDelimiter(":").formatHex(message, OPTION_OFFSET + 2, MESSAGE_BYTES));
                }
            }
        }
        return macs;
    }

    @Override
    public void close() throws IOException {
        SystemCalls.close(descriptor);
    }
}
