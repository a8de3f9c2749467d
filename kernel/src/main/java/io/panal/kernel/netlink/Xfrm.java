package io.panal.kernel.netlink;

import io.panal.kernel.system.KernelException;
import java.io.IOException;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/// Configures the kernel's IPsec associations and policies: ESP (RFC 4303) in tunnel mode between two hosts, with
/// AES-256-GCM (RFC 4106), a replay window and 64-bit sequence numbers.
///
/// Each association and policy has an interface id, and applies only to the IPsec interface ([Links#ipsec]) with
/// that id. Source: `linux/xfrm.h`, `net/xfrm/xfrm_user.c`.
public final class Xfrm {
    /// The length of an IPsec key: 32 bytes for AES and 4 bytes of salt.
    public static final int KEY_BYTES = 36;

    /// The netlink message type that adds an IPsec security association (`XFRM_MSG_NEWSA`).
    private static final int NEW_STATE = 0x10;
    /// The netlink message type that removes an IPsec security association (`XFRM_MSG_DELSA`).
    private static final int DELETE_STATE = 0x11;
    /// The netlink message type that reads IPsec security associations (`XFRM_MSG_GETSA`).
    private static final int GET_STATE = 0x12;
    /// The netlink message type that removes an IPsec policy (`XFRM_MSG_DELPOLICY`).
    private static final int DELETE_POLICY = 0x14;
    /// The netlink message type that lists IPsec policies (`XFRM_MSG_GETPOLICY`).
    private static final int GET_POLICY = 0x15;
    /// The netlink message type that adds or replaces an IPsec policy (`XFRM_MSG_UPDPOLICY`).
    private static final int UPDATE_POLICY = 0x19;

    /// The netlink attribute that names the tunnel required by an IPsec policy (`XFRMA_TMPL`).
    private static final int TEMPLATE = 5;
    /// The netlink attribute with an IPsec association's cipher and key (`XFRMA_ALG_AEAD`).
    private static final int AEAD = 18;
    /// The netlink attribute with an IPsec association's anti-replay settings (`XFRMA_REPLAY_ESN_VAL`).
    private static final int REPLAY_WINDOW = 23;
    /// The netlink attribute that ties an association or policy to an IPsec interface (`XFRMA_IF_ID`).
    private static final int INTERFACE_ID = 31;

    /// The IP protocol number of IPsec's Encapsulating Security Payload.
    private static final int ESP = 50;
    /// The IPsec mode that encapsulates whole IP packets (`XFRM_MODE_TUNNEL`).
    private static final int MODE_TUNNEL = 1;
    /// The direction of an IPsec policy for received packets.
    private static final int POLICY_IN = 0;
    /// The direction of an IPsec policy for sent packets.
    private static final int POLICY_OUT = 1;
    /// The flag that gives an IPsec association 64-bit sequence numbers (`XFRM_STATE_ESN`).
    private static final int EXTENDED_SEQUENCE_NUMBERS = 128;
    /// The size of IPsec's anti-replay window, within which packets may arrive out of order.
    private static final int REPLAY_WINDOW_PACKETS = 4096;
    /// The length of each IPsec packet's AES-GCM authentication tag.
    private static final int TAG_BITS = 128;

    /// The offset of an IPsec association's packet counter in `struct xfrm_usersa_info`.
    private static final int PACKETS_OFFSET = 168;
    /// The size of `struct xfrm_selector`, which begins each IPsec association and policy.
    private static final int SELECTOR_BYTES = 56;
    /// The size of an address field in IPsec messages; IPv4 addresses are padded.
    private static final int ADDRESS_BYTES = 16;
    /// The size of `struct xfrm_usersa_info`, which precedes an IPsec association's attributes.
    private static final int STATE_BYTES = 224;
    /// The size of `struct xfrm_userpolicy_info`, which precedes an IPsec policy's attributes.
    private static final int POLICY_BYTES = 168;
    /// The offset of an IPsec policy's direction in `struct xfrm_userpolicy_info`.
    private static final int DIRECTION_OFFSET = 160;
    /// The IPv4 wildcard address 0.0.0.0.
    private static final byte[] ANY_ADDRESS = new byte[4];

    private Xfrm() {}

    /// A security association, for packets in one direction between two hosts.
    ///
    /// @param spi the security parameter index that the receiver has chosen, at least 256 as an unsigned number
    public record Association(Inet4Address from, Inet4Address to, int spi) {}

    /// Builds the request that adds an IPsec association.
    ///
    /// @param key a key of [#KEY_BYTES] bytes that has never encrypted a packet
    public static NetlinkMessage add(Association association, int interfaceId, byte[] key) {
        NetlinkMessage message = new NetlinkMessage(
                "add IPsec association with " + association.to().getHostAddress(),
                NEW_STATE,
                Links.CREATE | Links.EXCLUSIVE);
        appendZeros(message, SELECTOR_BYTES);
        appendAssociationId(message, association);
        appendAddress(message, association.from().getAddress());
        appendUnlimitedLifetime(message);
        appendZeros(message, 32 + 12 + 4 + 4);
        message.fixed16(Routes.AF_INET).fixed8(MODE_TUNNEL).fixed8(0).fixed8(EXTENDED_SEQUENCE_NUMBERS);
        appendZeros(message, 7);
        byte[] cipher = new byte[64 + 4 + 4 + key.length];
        nativeOrder(cipher).put("rfc4106(gcm(aes))".getBytes(StandardCharsets.US_ASCII));
        nativeOrder(cipher).putInt(64, key.length * 8).putInt(68, TAG_BITS).put(72, key);
        byte[] window = new byte[6 * 4 + REPLAY_WINDOW_PACKETS / 8];
        nativeOrder(window).putInt(0, REPLAY_WINDOW_PACKETS / 32).putInt(20, REPLAY_WINDOW_PACKETS);
        return message.bytes(AEAD, cipher).bytes(REPLAY_WINDOW, window).number32(INTERFACE_ID, interfaceId);
    }

    /// Builds the request that removes an IPsec association; a missing association is no error.
    public static NetlinkMessage remove(Association association) {
        return associationRequest("remove IPsec association", DELETE_STATE, association);
    }

    /// Builds a netlink request to read or delete an IPsec security association, identified by destination and
    /// SPI. A missing association is not an error.
    private static NetlinkMessage associationRequest(String what, int type, Association association) {
        NetlinkMessage message = new NetlinkMessage(what, type, 0);
        appendAddress(message, association.to().getAddress());
        appendSpi(message, association.spi());
        return message.fixed16(Routes.AF_INET).fixed8(ESP).fixed8(0).ignoreErrors(KernelException.ESRCH);
    }

    /// Returns whether an IPsec association has encrypted or decrypted at least one packet.
    public static boolean isUsed(Netlink xfrm, Association association) throws IOException {
        return xfrm.query(associationRequest("read IPsec association", GET_STATE, association)).stream()
                .anyMatch(reply -> reply.body().getLong(PACKETS_OFFSET) > 0);
    }

    /// Builds the request for a policy that encrypts packets to one address with an association, when the packets
    /// leave through the IPsec interface.
    ///
    /// @param inner the destination address of the unencrypted packets
    public static NetlinkMessage outboundPolicy(Inet4Address inner, Association association, int interfaceId) {
        NetlinkMessage message = new NetlinkMessage("set outbound IPsec policy", UPDATE_POLICY, 0);
        appendSelector(message, inner.getAddress(), 32);
        return appendPolicy(
                message,
                POLICY_OUT,
                template(association.from().getAddress(), association.to().getAddress(), association.spi()),
                interfaceId);
    }

    /// Builds the netlink request that installs the inbound IPsec policy. The policy accepts packets decrypted by
    /// any security association that has this interface id.
    public static NetlinkMessage inboundPolicy(int interfaceId) {
        NetlinkMessage message = new NetlinkMessage("set inbound IPsec policy", UPDATE_POLICY, 0);
        appendSelector(message, ANY_ADDRESS, 0);
        return appendPolicy(message, POLICY_IN, template(ANY_ADDRESS, ANY_ADDRESS, 0), interfaceId);
    }

    /// Completes an IPsec policy request after the selector, with an unlimited lifetime, the direction and the
    /// tunnel template.
    private static NetlinkMessage appendPolicy(
            NetlinkMessage message, int direction, byte[] template, int interfaceId) {
        appendUnlimitedLifetime(message);
        appendZeros(message, 32 + 4 + 4);
        message.fixed8(direction);
        appendZeros(message, 7);
        return message.bytes(TEMPLATE, template).number32(INTERFACE_ID, interfaceId);
    }

    /// Encodes a policy's `xfrm_user_tmpl` for an ESP tunnel between two addresses.
    private static byte[] template(byte[] from, byte[] to, int spi) {
        byte[] template = new byte[64];
        nativeOrder(template)
                .put(0, to)
                .put(16, new byte[] {(byte) (spi >> 24), (byte) (spi >> 16), (byte) (spi >> 8), (byte) spi})
                .put(20, (byte) ESP)
                .putShort(24, (short) Routes.AF_INET)
                .put(28, from)
                .put(48, (byte) MODE_TUNNEL)
                // All algorithms are allowed; the association determines the one in use.
                .putInt(52, -1)
                .putInt(56, -1)
                .putInt(60, -1);
        return template;
    }

    /// Returns the IPsec associations with an interface id, regardless of the creating program.
    public static List<Association> associations(Netlink xfrm, int interfaceId) throws IOException {
        return xfrm.dump(new NetlinkMessage("list IPsec associations", GET_STATE, 0)).stream()
                .filter(reply -> hasInterfaceId(reply, STATE_BYTES, interfaceId))
                .map(reply -> new Association(
                        address(reply.body(), SELECTOR_BYTES + 24),
                        address(reply.body(), SELECTOR_BYTES),
                        Integer.reverseBytes(reply.body().getInt(SELECTOR_BYTES + ADDRESS_BYTES))))
                .toList();
    }

    /// Returns the number of IPsec policies with an interface id.
    public static int countPolicies(Netlink xfrm, int interfaceId) throws IOException {
        return (int) xfrm.dump(new NetlinkMessage("list IPsec policies", GET_POLICY, 0)).stream()
                .filter(reply -> hasInterfaceId(reply, POLICY_BYTES, interfaceId))
                .count();
    }

    /// Removes all associations and policies with an interface id. The interface then drops all packets.
    public static void removeAll(Netlink xfrm, int interfaceId) throws IOException {
        List<NetlinkMessage> policies = xfrm.dump(new NetlinkMessage("list IPsec policies", GET_POLICY, 0)).stream()
                .filter(reply -> hasInterfaceId(reply, POLICY_BYTES, interfaceId))
                .map(reply -> removePolicy(reply.body(), interfaceId))
                .toList();
        xfrm.send(policies);
        xfrm.send(associations(xfrm, interfaceId).stream().map(Xfrm::remove).toList());
    }

    /// Builds the request that deletes an IPsec policy taken from a kernel dump; a missing policy is no error.
    private static NetlinkMessage removePolicy(ByteBuffer policy, int interfaceId) {
        NetlinkMessage message = new NetlinkMessage("remove IPsec policy", DELETE_POLICY, 0);
        for (int at = 0; at < SELECTOR_BYTES; at++) {
            message.fixed8(policy.get(at));
        }
        message.fixed32(0).fixed8(policy.get(DIRECTION_OFFSET));
        appendZeros(message, 3);
        return message.number32(INTERFACE_ID, interfaceId).ignoreErrors(KernelException.ENOENT);
    }

    /// Returns whether a listed association or policy belongs to this IPsec interface. `fixedBytes` is the header
    /// size before the attributes.
    private static boolean hasInterfaceId(NetlinkReply reply, int fixedBytes, int interfaceId) {
        return reply.attributes(fixedBytes)
                .number32(INTERFACE_ID)
                .filter(found -> found == interfaceId)
                .isPresent();
    }

    /// Reads the IPv4 address at an offset in a kernel reply.
    private static Inet4Address address(ByteBuffer body, int offset) {
        byte[] bytes = new byte[4];
        body.get(offset, bytes);
        return (Inet4Address) Routes.address(bytes);
    }

    /// Appends a `struct xfrm_selector` that matches all packets to the IPv4 network `to`/`prefix`.
    private static void appendSelector(NetlinkMessage message, byte[] to, int prefix) {
        appendAddress(message, to);
        appendZeros(message, ADDRESS_BYTES + 8);
        message.fixed16(Routes.AF_INET).fixed8(prefix);
        appendZeros(message, 13);
    }

    /// Appends the `struct xfrm_id` of an IPsec association: destination, SPI and protocol.
    private static void appendAssociationId(NetlinkMessage message, Association association) {
        appendAddress(message, association.to().getAddress());
        appendSpi(message, association.spi());
        message.fixed8(ESP);
        appendZeros(message, 3);
    }

    /// Appends an IPsec security parameter index in network byte order.
    private static void appendSpi(NetlinkMessage message, int spi) {
        message.fixed8(spi >> 24).fixed8(spi >> 16).fixed8(spi >> 8).fixed8(spi);
    }

    /// Appends an IP address, padded with zeros to 16 bytes.
    private static void appendAddress(NetlinkMessage message, byte[] address) {
        for (byte addressByte : Arrays.copyOf(address, ADDRESS_BYTES)) {
            message.fixed8(addressByte);
        }
    }

    /// Appends a lifetime without limits on bytes, packets or time. The program that adds an association is
    /// responsible for the removal.
    private static void appendUnlimitedLifetime(NetlinkMessage message) {
        for (int word = 0; word < 8; word++) {
            message.fixed32(-1);
        }
        appendZeros(message, 32);
    }

    /// Appends zero bytes for a kernel struct's unused fields or padding.
    private static void appendZeros(NetlinkMessage message, int bytes) {
        for (int i = 0; i < bytes; i++) {
            message.fixed8(0);
        }
    }

    /// Wraps an array in a buffer with the host's byte order.
    private static ByteBuffer nativeOrder(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }
}
