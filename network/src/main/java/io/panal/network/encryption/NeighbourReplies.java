package io.panal.network.encryption;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongPredicate;

/// Responds locally to ARP requests (RFC 826) and neighbour solicitations (RFC 4861) for remote endpoints. No
/// other node needs to be queried, because an endpoint's MAC is derived from the IP address.
final class NeighbourReplies {
    private static final int ETHER_TYPE_OFFSET = 12;
    private static final int ETHER_TYPE_ARP = 0x0806;
    private static final int ETHER_TYPE_IPV6 = 0x86dd;
    /// The size of an ARP frame, including the Ethernet header.
    private static final int ARP_BYTES = 42;
    private static final int ARP_REQUEST = 1;
    private static final int ARP_REPLY = 2;
    /// The minimum size of an Ethernet frame with an IPv6 neighbour solicitation.
    private static final int SOLICITATION_BYTES = 78;
    /// The size of an Ethernet frame with an IPv6 neighbour advertisement and a MAC option.
    private static final int ADVERTISEMENT_BYTES = 86;
    /// The IP protocol number of ICMPv6.
    private static final int ICMPV6 = 58;
    /// The ICMPv6 message type of a neighbour solicitation.
    private static final byte SOLICITATION = (byte) 135;
    /// The ICMPv6 message type of a neighbour advertisement.
    private static final byte ADVERTISEMENT = (byte) 136;
    /// The flags that mark a neighbour advertisement as a reply that replaces a cached MAC.
    private static final int SOLICITED_AND_OVERRIDE = 0x60000000;
    /// The bytes `02:42` with which each container's MAC in an overlay begins.
    private static final long ENDPOINT_MAC_PREFIX = 0x0242L << 32;

    private NeighbourReplies() {}

    /// Builds the reply to an ARP request or neighbour solicitation.
    ///
    /// @param isRemoteMac the test whether a MAC belongs to a remote endpoint
    /// @return the reply frame; empty if the frame is not a request for a remote endpoint
    static Optional<byte[]> reply(byte[] frame, int length, LongPredicate isRemoteMac) {
        ByteBuffer request = ByteBuffer.wrap(frame, 0, length);
        int type = request.getShort(ETHER_TYPE_OFFSET) & 0xffff;
        if (type == ETHER_TYPE_ARP && length >= ARP_BYTES && request.getShort(20) == ARP_REQUEST) {
            return arpReply(frame, isRemoteMac);
        }
        boolean isSolicitation = type == ETHER_TYPE_IPV6
                && length >= SOLICITATION_BYTES
                && request.get(20) == ICMPV6
                && request.get(54) == SOLICITATION;
        return isSolicitation ? neighbourAdvertisement(frame, isRemoteMac) : Optional.empty();
    }

    /// Builds the reply to an ARP request for a container on another node; empty for any other request.
    private static Optional<byte[]> arpReply(byte[] frame, LongPredicate isRemoteMac) {
        ByteBuffer request = ByteBuffer.wrap(frame);
        long mac = mac(request.getInt(38));
        // A host that asks for its own address looks for duplicates, and must get no reply.
        if (!isRemoteMac.test(mac) || request.getInt(28) == request.getInt(38)) {
            return Optional.empty();
        }
        ByteBuffer reply = ByteBuffer.allocate(ARP_BYTES);
        reply.put(frame, 6, 6);
        putMac(reply, mac);
        reply.put(frame, ETHER_TYPE_OFFSET, 8).putShort((short) ARP_REPLY);
        putMac(reply, mac);
        reply.putInt(request.getInt(38)).put(frame, 22, 10);
        return Optional.of(reply.array());
    }

    /// Builds the reply to an IPv6 neighbour solicitation for a container on another node; empty for any other
    /// request.
    private static Optional<byte[]> neighbourAdvertisement(byte[] frame, LongPredicate isRemoteMac) {
        ByteBuffer request = ByteBuffer.wrap(frame);
        long mac = mac(request.getInt(74));
        // Duplicate address detection uses the unspecified source address. The managers assign
        // each address only once.
        boolean isUnspecified = request.getLong(22) == 0 && request.getLong(30) == 0;
        if (!isRemoteMac.test(mac) || isUnspecified) {
            return Optional.empty();
        }
        ByteBuffer reply = ByteBuffer.allocate(ADVERTISEMENT_BYTES);
        reply.put(frame, 6, 6);
        putMac(reply, mac);
        reply.putShort((short) ETHER_TYPE_IPV6)
                .putInt(6 << 28)
                .putShort((short) 32)
                .put((byte) ICMPV6);
        reply.put((byte) 255).put(frame, 62, 16).put(frame, 22, 16);
        reply.put(ADVERTISEMENT).put((byte) 0).putShort((short) 0).putInt(SOLICITED_AND_OVERRIDE);
        reply.put(frame, 62, 16).put((byte) 2).put((byte) 1);
        putMac(reply, mac);
        reply.putShort(56, checksum(reply));
        return Optional.of(reply.array());
    }

    /// Computes the checksum of the frame's ICMPv6 message, including the pseudo header (RFC 4443, RFC 1071).
    private static short checksum(ByteBuffer frame) {
        int total = 32 + ICMPV6;
        for (int at = 22; at < ADVERTISEMENT_BYTES; at += 2) {
            total += frame.getShort(at) & 0xffff;
        }
        total = (total & 0xffff) + (total >>> 16);
        return (short) ~(total + (total >>> 16));
    }

    /// Returns an endpoint's MAC, `02:42` followed by four address bytes, in the lower 48 bits.
    ///
    /// @param address the last four bytes of the endpoint's IP address
    private static long mac(int address) {
        return ENDPOINT_MAC_PREFIX | Integer.toUnsignedLong(address);
    }

    /// Appends the lower 48 bits of `mac` to a frame as an Ethernet address.
    private static void putMac(ByteBuffer frame, long mac) {
        frame.putShort((short) (mac >>> 32)).putInt((int) mac);
    }
}
