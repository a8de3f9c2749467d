package io.panal.api.address;

import java.util.List;
import java.util.Optional;

/// An IPv4 subnet in numeric form.
///
/// @param base the first address, as an unsigned 32-bit number
/// @param bits the prefix length, 0 to 32
public record Subnet(long base, int bits) {
    /// The result of parsing a string that is no valid number or address.
    public static final int INVALID = -1;

    /// The first octet of IPv4 loopback addresses.
    private static final int LOOPBACK_OCTET = 127;
    /// The start of the multicast and reserved IPv4 ranges, as the value of an address's first octet.
    private static final int FIRST_MULTICAST_OCTET = 224;

    /// Parses CIDR notation, and clears the host bits. An address without a prefix length is a /32 subnet.
    ///
    /// @return empty if the string is not an IPv4 subnet
    public static Optional<Subnet> parse(String text) {
        int slash = text.indexOf('/');
        int bits = slash < 0 ? 32 : parseDecimal(text.substring(slash + 1), 2, 32);
        long number = parseOrInvalid(text);
        return bits == INVALID || number == INVALID
                ? Optional.empty()
                : Optional.of(new Subnet(number & mask(bits), bits));
    }

    /// Returns true if the subnet's addresses can be assigned to interfaces: not 0.0.0.0/8, loopback, multicast or
    /// above. The subnet must be within a /8.
    public boolean isUnicast() {
        long first = base >> 24;
        return first != 0 && first != LOOPBACK_OCTET && first < FIRST_MULTICAST_OCTET;
    }

    /// Parses an IPv4 address to a number, ignoring any prefix length; empty if the string is malformed.
    public static Optional<Long> parseAddress(String text) {
        long number = parseOrInvalid(text);
        return number == INVALID ? Optional.empty() : Optional.of(number);
    }

    /// Returns the IPv4 netmask for a prefix length, as an unsigned number.
    public static long mask(int bits) {
        return bits == 0 ? 0 : (0xFFFFFFFFL << (32 - bits)) & 0xFFFFFFFFL;
    }

    /// Returns the number of addresses, including the network and broadcast addresses.
    public long size() {
        return 1L << (32 - bits);
    }

    /// Returns true if the numeric IPv4 address is inside this subnet.
    public boolean contains(long address) {
        return (address & mask(bits)) == base;
    }

    /// Returns true if the address is inside this subnet, and is neither the network nor the broadcast address.
    public boolean isHost(long address) {
        return contains(address) && address != base && address != base + size() - 1;
    }

    /// Returns true if the two subnets have any address in common.
    public boolean overlaps(Subnet other) {
        return contains(other.base) || other.contains(base);
    }

    public boolean overlapsAny(List<Subnet> others) {
        return others.stream().anyMatch(this::overlaps);
    }

    /// Formats a numeric IPv4 address in dotted decimal notation.
    public static String formatAddress(long address) {
        return (address >> 24 & 255) + "." + (address >> 16 & 255) + "." + (address >> 8 & 255) + "." + (address & 255);
    }

    @Override
    public String toString() {
        return formatAddress(base) + "/" + bits;
    }

    /// Parses a dotted IPv4 address into an unsigned 32-bit number. Uses no regular expression, because the state
    /// can contain tens of thousands of addresses.
    ///
    /// @param text an address; a prefix length is ignored
    /// @return [#INVALID] if the string is not an IPv4 address
    public static long parseOrInvalid(String text) {
        int slash = text.indexOf('/');
        int end = slash < 0 ? text.length() : slash;
        long address = 0;
        int from = 0;
        for (int part = 0; part < 4; part++) {
            int dot = part == 3 ? end : text.indexOf('.', from);
            int number = dot < 0 || dot > end ? INVALID : parseDecimal(text.substring(from, dot), 3, 255);
            if (number == INVALID) {
                return INVALID;
            }
            address = address << 8 | number;
            from = dot + 1;
        }
        return address;
    }

    /// Parses an unsigned decimal number.
    ///
    /// @return [#INVALID] if the string is not a number, has more than `digitsMax` digits, or exceeds `valueMax`
    private static int parseDecimal(String text, int digitsMax, int valueMax) {
        if (text.isEmpty() || text.length() > digitsMax) {
            return INVALID;
        }
        int number = 0;
        for (int at = 0; at < text.length(); at++) {
            char digit = text.charAt(at);
            if (digit < '0' || digit > '9') {
                return INVALID;
            }
            number = number * 10 + digit - '0';
        }
        return number > valueMax ? INVALID : number;
    }
}
