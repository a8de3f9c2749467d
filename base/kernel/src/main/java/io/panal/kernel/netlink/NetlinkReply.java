package io.panal.kernel.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One message of the kernel's response to a netlink request.
///
/// @param type the netlink message type
/// @param body the bytes after the netlink header, in the host's byte order
public record NetlinkReply(int type, ByteBuffer body) {
    /// Removes the nesting and byte order flags from a netlink attribute's type.
    private static final int TYPE_MASK = 0x3fff;

    /// Returns the message's attributes, which follow a fixed header of `fixedBytes`.
    public Attributes attributes(int fixedBytes) {
        return Attributes.of(body.slice(fixedBytes, body.limit() - fixedBytes));
    }

    /// Looks up netlink attributes by type; the last attribute of a type wins.
    ///
    /// Each lookup scans the raw bytes, because callers need only a few of the about fifty attributes of a link.
    public record Attributes(ByteBuffer all) {
        /// The size of a netlink attribute's length and type fields.
        private static final int HEADER_BYTES = 4;

        /// Wraps the remaining bytes of a buffer as a sequence of netlink attributes, without copying.
        public static Attributes of(ByteBuffer bytes) {
            return new Attributes(bytes.duplicate().order(ByteOrder.nativeOrder()));
        }

        /// Returns the value of the last attribute with this type, without copying; empty if absent.
        private Optional<ByteBuffer> find(int type) {
            Optional<ByteBuffer> found = Optional.empty();
            int end = all.limit();
            for (int start = all.position(); end - start >= HEADER_BYTES; ) {
                int length = Short.toUnsignedInt(all.getShort(start));
                if (length < HEADER_BYTES || length > end - start) {
                    break;
                }
                if ((all.getShort(start + 2) & TYPE_MASK) == type) {
                    found = Optional.of(all.slice(start + HEADER_BYTES, length - HEADER_BYTES)
                            .order(ByteOrder.nativeOrder()));
                }
                start += (length + 3) & ~3;
            }
            return found;
        }

        /// Returns a copy of an attribute's value; empty if the attribute is absent.
        public Optional<byte[]> bytes(int type) {
            return find(type).map(value -> {
                byte[] copy = new byte[value.remaining()];
                value.duplicate().get(copy);
                return copy;
            });
        }

        /// Returns an attribute's NUL-terminated UTF-8 string; empty if the attribute is absent.
        public Optional<String> text(int type) {
            return bytes(type).map(value -> {
                int end = 0;
                while (end < value.length && value[end] != 0) {
                    end++;
                }
                return new String(value, 0, end, StandardCharsets.UTF_8);
            });
        }

        /// Returns an attribute's 32-bit number in the host's byte order; empty if the attribute is absent.
        public Optional<Integer> number32(int type) {
            return find(type).map(value -> value.getInt(0));
        }

        /// Returns an attribute's big-endian 32-bit number; empty if the attribute is absent.
        public Optional<Integer> big32(int type) {
            return number32(type)
                    .map(value ->
                            ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? Integer.reverseBytes(value) : value);
        }

        /// Returns the values inside a nested list attribute, in order; empty if the attribute is absent.
        public List<ByteBuffer> list(int type) {
            List<ByteBuffer> parts = new ArrayList<>();
            ByteBuffer rest = find(type)
                    .map(value -> value.duplicate().order(ByteOrder.nativeOrder()))
                    .orElse(ByteBuffer.allocate(0));
            while (rest.remaining() >= 4) {
                int start = rest.position();
                int length = Short.toUnsignedInt(rest.getShort(start));
                if (length < 4 || length > rest.remaining()) {
                    break;
                }
                parts.add(rest.slice(start + 4, length - 4).order(ByteOrder.nativeOrder()));
                rest.position(Math.min(rest.limit(), start + ((length + 3) & ~3)));
            }
            return parts;
        }

        /// Returns the attributes inside a nested attribute; empty if the attribute is absent.
        public Optional<Attributes> children(int type) {
            return find(type).map(Attributes::of);
        }
    }
}
