package io.panal.kernel.netfilter;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/// A field of an nf_tables map's key or value, such as the destination address or the TCP port.
///
/// Each field is declared by the expression that yields the field, as in `typeof tcp dport . numgen inc mod 1`.
/// Otherwise `nft` could not reload a listed map, because `nft` has no name for the type of a [#SLOT]. `nft` keeps
/// the expressions in the map's user data, which is opaque to the kernel. The numeric constants come from nftables
/// 1.0.6 and 1.1.3 (`expression.h`, `proto.h`, libnftnl's `udata.h`).
public enum Field {
    /// An IPv4 destination address (`ip daddr`) in an nf_tables map's key or value.
    DESTINATION4(Nftables.Type.ADDRESS4),
    /// An IPv6 destination address (`ip6 daddr`) in an nf_tables map's key or value.
    DESTINATION6(Nftables.Type.ADDRESS6),
    /// A TCP destination port (`tcp dport`) in an nf_tables map's key or value.
    TCP_PORT(Nftables.Type.PORT),
    /// A UDP destination port (`udp dport`) in an nf_tables map's key or value.
    UDP_PORT(Nftables.Type.PORT),
    /// The round-robin number that [Expression#nextNumber] generates.
    SLOT(Nftables.Type.NUMBER);

    /// The `nft` tool's expression type for a packet header field, as stored in a map's user data.
    private static final int PAYLOAD = 7;
    /// The `nft` tool's expression type for several joined fields, as stored in a map's user data.
    private static final int CONCATENATION = 13;
    /// The `nft` tool's expression type for `numgen`, as stored in a map's user data.
    private static final int NUMBER_GENERATOR = 23;
    /// The `nft` tool's code for network byte order, as stored in a map's user data.
    private static final int BIG_ENDIAN = 2;

    /// The nf_tables data type of this part of a map's key or value.
    private final Nftables.Type type;

    Field(Nftables.Type type) {
        this.type = type;
    }

    /// Returns the field for the destination port of TCP or UDP.
    public static Field port(Protocol protocol) {
        return switch (protocol) {
            case TCP -> TCP_PORT;
            case UDP -> UDP_PORT;
        };
    }

    /// Returns the nf_tables data type of each field, in order.
    static List<Nftables.Type> types(List<Field> fields) {
        return fields.stream().map(field -> field.type).toList();
    }

    /// Encodes the user data that `nft` needs to list a map: the byte orders and expressions of key and value, and
    /// a flag that the values are not ranges.
    static byte[] userData(List<Field> key, List<Field> value) {
        return concatenate(List.of(
                entry(0, byteOrder(key)),
                entry(1, byteOrder(value)),
                entry(3, encodeExpression(key)),
                entry(4, encodeExpression(value)),
                entry(6, Expression.host32(0))));
    }

    /// Encodes a map key's or value's byte order for `nft`: big-endian for a single field, and unspecified for
    /// several.
    private static byte[] byteOrder(List<Field> fields) {
        return Expression.host32(fields.size() == 1 ? BIG_ENDIAN : 0);
    }

    /// Encodes the fields as the `typeof` declaration that `nft` reads from a map's user data.
    private static byte[] encodeExpression(List<Field> fields) {
        if (fields.size() > 1) {
            return encodeExpression(
                    CONCATENATION,
                    fields.stream()
                            .map(field -> encodeExpression(List.of(field)))
                            .toList());
        }
        // A payload has a header and a field of it; a number generator has a mode, a modulus and an offset.
        return switch (fields.getFirst()) {
            case DESTINATION4 -> encodeExpression(PAYLOAD, encodeIntegers(12, 12));
            case DESTINATION6 -> encodeExpression(PAYLOAD, encodeIntegers(13, 9));
            case TCP_PORT -> encodeExpression(PAYLOAD, encodeIntegers(8, 2));
            case UDP_PORT -> encodeExpression(PAYLOAD, encodeIntegers(6, 2));
            case SLOT -> encodeExpression(NUMBER_GENERATOR, encodeIntegers(0, 1, 0));
        };
    }

    /// Encodes each number as four bytes in the host's byte order.
    private static List<byte[]> encodeIntegers(int... values) {
        return IntStream.of(values).mapToObj(Expression::host32).toList();
    }

    /// Encodes an expression's type and operands in the user data format of `nft`.
    private static byte[] encodeExpression(int kind, List<byte[]> parts) {
        return encodeIndexedEntries(List.of(Expression.host32(kind), encodeIndexedEntries(parts)));
    }

    /// Encodes a list in the format of the metadata (user data) that `nft` stores with a map. Each element becomes
    /// one entry, with the element's index as the entry's type.
    private static byte[] encodeIndexedEntries(List<byte[]> parts) {
        return concatenate(IntStream.range(0, parts.size())
                .mapToObj(number -> entry(number, parts.get(number)))
                .toList());
    }

    /// Encodes one entry of `nft`'s user data as type, length and value.
    static byte[] entry(int number, byte[] value) {
        return concatenate(List.of(new byte[] {(byte) number, (byte) value.length}, value));
    }

    /// Joins byte arrays without padding.
    private static byte[] concatenate(List<byte[]> parts) {
        ByteBuffer all =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(all::put);
        return all.array();
    }
}
