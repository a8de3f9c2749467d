package io.panal.kernel.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Builds a netlink request. The fixed header must be written first, and then the attributes, which may be nested.
///
/// Numbers are in the host's byte order, except in methods whose names contain `big`. Source: netlink(7),
/// `linux/netlink.h`.
public final class NetlinkMessage {
    /// The size of `struct nlmsghdr`, which begins every netlink message.
    static final int HEADER_BYTES = 16;

    /// The flag that every netlink request to the kernel must have.
    private static final int NLM_F_REQUEST = 1;
    /// The flag of an attribute that contains further attributes.
    private static final int NLA_F_NESTED = 0x8000;

    /// The request's purpose for error messages, such as "list links".
    private final String description;
    /// The netlink message type, such as `RTM_NEWLINK`.
    private final int type;
    /// The `NLM_F_…` flags, without REQUEST and ACK, which are added when sending.
    private final int flags;
    /// The message's bytes so far, with room for the netlink header at the start.
    private ByteBuffer buffer = ByteBuffer.allocate(256).order(ByteOrder.nativeOrder());
    /// The `errno` values that count as success for this request.
    private int[] ignoredErrors = {};

    /// Begins a netlink request with an empty body.
    ///
    /// @param description the description of the request in error messages
    /// @param flags the `NLM_F_…` flags without REQUEST and ACK, which are added when sending
    public NetlinkMessage(String description, int type, int flags) {
        this.description = description;
        this.type = type;
        this.flags = flags;
        buffer.position(HEADER_BYTES);
    }

    /// Writes the content of a nested netlink attribute.
    @FunctionalInterface
    public interface Part {
        /// Appends the nested attribute's content to `message`.
        void writeTo(NetlinkMessage message);
    }

    /// Makes this request treat the listed `errno` values as success, and returns the request.
    public NetlinkMessage ignoreErrors(int... errors) {
        ignoredErrors = errors.clone();
        return this;
    }

    /// Appends one byte to the request's fixed header.
    public NetlinkMessage fixed8(int value) {
        ensureCapacity(1).put((byte) value);
        return this;
    }

    /// Appends a 16-bit number in the host's byte order to the request's fixed header.
    public NetlinkMessage fixed16(int value) {
        ensureCapacity(2).putShort((short) value);
        return this;
    }

    /// Appends a 32-bit number in the host's byte order to the request's fixed header.
    public NetlinkMessage fixed32(int value) {
        ensureCapacity(4).putInt(value);
        return this;
    }

    /// Appends raw bytes to the request's fixed header.
    public NetlinkMessage fixedBytes(byte[] value) {
        ensureCapacity(value.length).put(value);
        return this;
    }

    /// Appends an attribute with a binary value, padded to a multiple of four bytes.
    public NetlinkMessage bytes(int attribute, byte[] value) {
        ensureCapacity(4 + value.length + 3)
                .putShort((short) (4 + value.length))
                .putShort((short) attribute);
        buffer.put(value);
        pad();
        return this;
    }

    /// Appends an attribute with a NUL-terminated UTF-8 string.
    public NetlinkMessage text(int attribute, String value) {
        byte[] characters = value.getBytes(StandardCharsets.UTF_8);
        return bytes(attribute, Arrays.copyOf(characters, characters.length + 1));
    }

    /// Appends an attribute with an 8-bit number.
    public NetlinkMessage number8(int attribute, int value) {
        return bytes(attribute, new byte[] {(byte) value});
    }

    /// Appends an attribute with a 16-bit number in the host's byte order.
    public NetlinkMessage number16(int attribute, int value) {
        return bytes(
                attribute,
                ByteBuffer.allocate(2)
                        .order(ByteOrder.nativeOrder())
                        .putShort((short) value)
                        .array());
    }

    /// Appends an attribute with a 32-bit number in the host's byte order.
    public NetlinkMessage number32(int attribute, int value) {
        ensureCapacity(8).putShort((short) 8).putShort((short) attribute).putInt(value);
        return this;
    }

    /// Appends an attribute with a big-endian 16-bit number.
    public NetlinkMessage big16(int attribute, int value) {
        return bytes(attribute, new byte[] {(byte) (value >> 8), (byte) value});
    }

    /// Appends an attribute with a big-endian 32-bit number.
    public NetlinkMessage big32(int attribute, int value) {
        ensureCapacity(8).putShort((short) 8).putShort((short) attribute);
        buffer.put((byte) (value >> 24))
                .put((byte) (value >> 16))
                .put((byte) (value >> 8))
                .put((byte) value);
        return this;
    }

    /// Appends a nested attribute whose content `part` writes.
    public NetlinkMessage nest(int attribute, Part part) {
        int start = ensureCapacity(4).position();
        buffer.putShort((short) 0).putShort((short) (attribute | NLA_F_NESTED));
        part.writeTo(this);
        buffer.putShort(start, (short) (buffer.position() - start));
        return this;
    }

    /// Returns the message's size in bytes, including the netlink header.
    int length() {
        return buffer.position();
    }

    /// Returns the request's purpose for error messages, such as "list links".
    String description() {
        return description;
    }

    /// Returns whether this `errno` counts as success for the request.
    boolean ignoresError(int error) {
        return Arrays.stream(ignoredErrors).anyMatch(ignoredError -> ignoredError == error);
    }

    /// Fills in the netlink header, and appends the serialized message to `target`.
    void copyTo(ByteBuffer target, int sequence, int moreFlags) {
        buffer.putInt(0, buffer.position())
                .putShort(4, (short) type)
                .putShort(6, (short) (flags | NLM_F_REQUEST | moreFlags))
                .putInt(8, sequence)
                .putInt(12, 0);
        target.put(buffer.array(), 0, buffer.position());
    }

    /// Appends zeros up to netlink's four-byte alignment.
    private void pad() {
        while (buffer.position() % 4 != 0) {
            buffer.put((byte) 0);
        }
    }

    /// Grows the buffer if fewer than `bytes` are free, and returns the buffer.
    private ByteBuffer ensureCapacity(int bytes) {
        if (buffer.remaining() < bytes) {
            ByteBuffer larger = ByteBuffer.allocate(Math.max(buffer.capacity() * 2, buffer.position() + bytes))
                    .order(ByteOrder.nativeOrder());
            larger.put(buffer.flip());
            buffer = larger;
        }
        return buffer;
    }
}
