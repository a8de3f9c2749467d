package io.panal.network.encryption;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// A challenge-response message through which two nodes exchange their current run IDs.
///
/// A run ID identifies a single run of a node's daemon. A node trusts a run ID only in a response to the node's
/// own random challenge. An attacker who replays recorded packets therefore cannot make a node accept an old run
/// ID, or old frames after a restart.
///
/// @param runId the sender's run ID in this network
/// @param challenge the value that the receiver must echo; 0 requests no response
/// @param response the echo of the receiver's challenge; 0 if this message is not a response
/// @param decrypts the receiver's run ID for which the sender's kernel has IPsec keys; 0 for none
/// @param hasReceived whether the sender's kernel has received such an IPsec packet
/// @param from the sender's advertised address
record PeerHandshake(
        int vni,
        int generation,
        long runId,
        long challenge,
        long response,
        long decrypts,
        boolean hasReceived,
        InetAddress from) {
    /// The first byte of a packet that contains a handshake rather than an encrypted frame.
    static final byte PACKET_TYPE = 2;

    /// The size of a handshake message without the HMAC tag.
    private static final int CONTENT_BYTES = 45;
    /// The size of the truncated HMAC at the end of a handshake message.
    private static final int TAG_BYTES = 16;
    /// The exact size of a handshake's UDP payload, including the HMAC tag.
    private static final int PACKET_BYTES = CONTENT_BYTES + TAG_BYTES;
    /// The width of the VXLAN ID, which follows the packet's type byte.
    private static final int VNI_BITS = 24;
    /// The size of the sender's IPv4 address in a handshake message.
    private static final int ADDRESS_BYTES = 4;

    /// Parses a handshake message, or returns empty for any other packet. The content is untrusted until verified
    /// by [#isAuthentic].
    static Optional<PeerHandshake> read(byte[] packet, int length) throws UnknownHostException {
        if (length != PACKET_BYTES || packet[0] != PACKET_TYPE) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(packet);
        return Optional.of(new PeerHandshake(
                bytes.getInt(0) & ((1 << VNI_BITS) - 1),
                bytes.getInt(4),
                bytes.getLong(8),
                bytes.getLong(16),
                bytes.getLong(24),
                bytes.getLong(32),
                bytes.get(40) != 0,
                InetAddress.getByAddress(Arrays.copyOfRange(packet, CONTENT_BYTES - ADDRESS_BYTES, CONTENT_BYTES))));
    }

    /// Serializes this message, and appends an HMAC tag that also covers the receiver's address.
    ///
    /// @param to the receiver's advertised address
    byte[] encode(byte[] key, byte[] to) {
        ByteBuffer packet = ByteBuffer.allocate(PACKET_BYTES);
        packet.putInt((PACKET_TYPE << VNI_BITS) | vni).putInt(generation).putLong(runId);
        packet.putLong(challenge).putLong(response).putLong(decrypts);
        packet.put((byte) (hasReceived ? 1 : 0)).put(from.getAddress());
        packet.put(computeHmac(key, packet.array(), to), 0, TAG_BYTES);
        return packet.array();
    }

    /// Verifies the HMAC tag, which proves that a holder of the key created the packet for this receiver.
    static boolean isAuthentic(byte[] packet, byte[] key, byte[] receiver) {
        byte[] actual = Arrays.copyOfRange(packet, CONTENT_BYTES, PACKET_BYTES);
        return MessageDigest.isEqual(actual, Arrays.copyOf(computeHmac(key, packet, receiver), TAG_BYTES));
    }

    /// Computes HMAC-SHA256 over a handshake's content and the receiver's IP address.
    private static byte[] computeHmac(byte[] key, byte[] packet, byte[] receiver) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            mac.update(packet, 0, CONTENT_BYTES);
            return mac.doFinal(receiver);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java has HmacSHA256", missing);
        }
    }
}
