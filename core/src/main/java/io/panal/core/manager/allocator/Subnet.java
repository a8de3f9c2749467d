package io.panal.core.manager.allocator;

import io.panal.core.model.Ipv4Addresses;
import java.util.List;
import java.util.Optional;

/// An IPv4 subnet.
///
/// @param base its first address as a number
/// @param bits prefix length, 0 to 32
public record Subnet(long base, int bits) {
    private static final int LOOPBACK_OCTET = 127;
    private static final int FIRST_MULTICAST_OCTET = 224;

    /// @return empty if the text is not a subnet; an address without prefix length is a subnet with one address
    public static Optional<Subnet> parse(String text) {
        int slash = text.indexOf('/');
        int bits = slash < 0 ? 32 : Ipv4Addresses.parseDecimal(text.substring(slash + 1), 2, 32);
        long number = Ipv4Addresses.parse(text);
        return bits == Ipv4Addresses.INVALID || number == Ipv4Addresses.INVALID
                ? Optional.empty()
                : Optional.of(new Subnet(number & mask(bits), bits));
    }

    /// Whether interfaces can have its addresses. The subnet must be within a /8.
    public boolean isUnicast() {
        long first = base >> 24;
        return first != 0 && first != LOOPBACK_OCTET && first < FIRST_MULTICAST_OCTET;
    }

    /// Converts an address to a number; ignores its prefix length.
    public static Optional<Long> parseAddress(String text) {
        long number = Ipv4Addresses.parse(text);
        return number == Ipv4Addresses.INVALID ? Optional.empty() : Optional.of(number);
    }

    private static long mask(int bits) {
        return bits == 0 ? 0 : (0xFFFFFFFFL << (32 - bits)) & 0xFFFFFFFFL;
    }

    public long size() {
        return 1L << (32 - bits);
    }

    public boolean contains(long address) {
        return (address & mask(bits)) == base;
    }

    /// Whether the address is neither the first nor the last one of the subnet.
    public boolean isHost(long address) {
        return contains(address) && address != base && address != base + size() - 1;
    }

    public boolean overlaps(Subnet other) {
        return contains(other.base) || other.contains(base);
    }

    boolean overlapsAny(List<Subnet> others) {
        return others.stream().anyMatch(this::overlaps);
    }

    static String formatAddress(long address) {
        return (address >> 24 & 255) + "." + (address >> 16 & 255) + "." + (address >> 8 & 255) + "." + (address & 255);
    }

    @Override
    public String toString() {
        return formatAddress(base) + "/" + bits;
    }
}
