package io.panal.kernel.netfilter;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/// A component of an nf_tables map's key or value, named after the expression that yields the component.
///
/// `nft` has no name for the type of a [#SLOT], and can therefore reload a listed map only if the map is declared
/// by expressions: `typeof tcp dport . numgen inc mod 1`. `nft` keeps the expressions in the map's user data,
/// which is opaque to the kernel. The numbers come from nftables 1.0.6 and 1.1.3 (`expression.h`, `proto.h`,
/// libnftnl's `udata.h`).
public enum Field {
    DESTINATION4(Nftables.Type.ADDRESS4),
    DESTINATION6(Nftables.Type.ADDRESS6),
    TCP_PORT(Nftables.Type.PORT),
    UDP_PORT(Nftables.Type.PORT),
    /// The round-robin number that [Expression#nextNumber] generates.
    SLOT(Nftables.Type.NUMBER);

    private static final int PAYLOAD = 7;
    private static final int CONCATENATION = 13;
    private static final int NUMBER_GENERATOR = 23;
    private static final int BIG_ENDIAN = 2;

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

    private static byte[] byteOrder(List<Field> fields) {
        return Expression.host32(fields.size() == 1 ? BIG_ENDIAN : 0);
    }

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

    private static List<byte[]> encodeIntegers(int... values) {
        return IntStream.of(values).mapToObj(Expression::host32).toList();
    }

    private static byte[] encodeExpression(int kind, List<byte[]> parts) {
        return encodeIndexedEntries(List.of(Expression.host32(kind), encodeIndexedEntries(parts)));
    }

    /// Encodes each part as a user data entry whose type is the part's index.
    private static byte[] encodeIndexedEntries(List<byte[]> parts) {
        return concatenate(IntStream.range(0, parts.size())
                .mapToObj(number -> entry(number, parts.get(number)))
                .toList());
    }

    /// Encodes one entry of `nft`'s user data as type, length and value.
    static byte[] entry(int number, byte[] value) {
        return concatenate(List.of(new byte[] {(byte) number, (byte) value.length}, value));
    }

    private static byte[] concatenate(List<byte[]> parts) {
        ByteBuffer all =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(all::put);
        return all.array();
    }
}
