package io.panal.kernel.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A netlink request: a fixed part, then attributes, which may be nested. Write them in this order.
///
/// Numbers are in the machine's byte order, except in methods whose names contain `big`. Source: netlink(7),
/// `linux/netlink.h`.
public final class NetlinkMessage {
    static final int HEADER_BYTES = 16;

    private static final int NLM_F_REQUEST = 1;
    private static final int NLA_F_NESTED = 0x8000;

    private final String description;
    private final int type;
    private final int flags;
    private ByteBuffer buffer = ByteBuffer.allocate(256).order(ByteOrder.nativeOrder());
    private int[] ignoredErrors = {};

    /// @param description describes the request in error messages
    /// @param flags `NLM_F_…` without REQUEST and ACK, which [Netlink] adds
    public NetlinkMessage(String description, int type, int flags) {
        this.description = description;
        this.type = type;
        this.flags = flags;
        buffer.position(HEADER_BYTES);
    }

    /// Writes the content of a nested attribute.
    @FunctionalInterface
    public interface Part {
        void writeTo(NetlinkMessage message);
    }

    /// Treats these error numbers as success.
    public NetlinkMessage ignoreErrors(int... errors) {
        ignoredErrors = errors.clone();
        return this;
    }

    public NetlinkMessage fixed8(int value) {
        ensureCapacity(1).put((byte) value);
        return this;
    }

    public NetlinkMessage fixed16(int value) {
        ensureCapacity(2).putShort((short) value);
        return this;
    }

    public NetlinkMessage fixed32(int value) {
        ensureCapacity(4).putInt(value);
        return this;
    }

    public NetlinkMessage fixedBytes(byte[] value) {
        ensureCapacity(value.length).put(value);
        return this;
    }

    public NetlinkMessage bytes(int attribute, byte[] value) {
        ensureCapacity(4 + value.length + 3).putShort((short) (4 + value.length)).putShort((short) attribute);
        buffer.put(value);
        pad();
        return this;
    }

    public NetlinkMessage text(int attribute, String value) {
        byte[] characters = value.getBytes(StandardCharsets.UTF_8);
        return bytes(attribute, Arrays.copyOf(characters, characters.length + 1));
    }

    public NetlinkMessage number8(int attribute, int value) {
        return bytes(attribute, new byte[] {(byte) value});
    }

    public NetlinkMessage number16(int attribute, int value) {
        return bytes(
                attribute,
                ByteBuffer.allocate(2)
                        .order(ByteOrder.nativeOrder())
                        .putShort((short) value)
                        .array());
    }

    public NetlinkMessage number32(int attribute, int value) {
        ensureCapacity(8).putShort((short) 8).putShort((short) attribute).putInt(value);
        return this;
    }

    public NetlinkMessage big16(int attribute, int value) {
        return bytes(attribute, new byte[] {(byte) (value >> 8), (byte) value});
    }

    public NetlinkMessage big32(int attribute, int value) {
        ensureCapacity(8).putShort((short) 8).putShort((short) attribute);
        buffer.put((byte) (value >> 24))
                .put((byte) (value >> 16))
                .put((byte) (value >> 8))
                .put((byte) value);
        return this;
    }

    public NetlinkMessage nest(int attribute, Part part) {
        int start = ensureCapacity(4).position();
        buffer.putShort((short) 0).putShort((short) (attribute | NLA_F_NESTED));
        part.writeTo(this);
        buffer.putShort(start, (short) (buffer.position() - start));
        return this;
    }

    int length() {
        return buffer.position();
    }

    String description() {
        return description;
    }

    boolean ignoresError(int error) {
        return Arrays.stream(ignoredErrors).anyMatch(ignoredError -> ignoredError == error);
    }

    /// Completes the header and appends the message to `target`.
    void copyTo(ByteBuffer target, int sequence, int moreFlags) {
        buffer.putInt(0, buffer.position())
                .putShort(4, (short) type)
                .putShort(6, (short) (flags | NLM_F_REQUEST | moreFlags))
                .putInt(8, sequence)
                .putInt(12, 0);
        target.put(buffer.array(), 0, buffer.position());
    }

    private void pad() {
        while (buffer.position() % 4 != 0) {
            buffer.put((byte) 0);
        }
    }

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
