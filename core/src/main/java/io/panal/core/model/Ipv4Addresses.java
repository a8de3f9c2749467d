package io.panal.core.model;

/// Converts IPv4 addresses to numbers. Uses no regular expressions, because the state can contain tens of
/// thousands of addresses.
public final class Ipv4Addresses {
    /// The result of parsing a string that is not a valid number or address.
    public static final int INVALID = -1;

    private Ipv4Addresses() {}

    /// Parses a dotted IPv4 address into an unsigned 32-bit number.
    ///
    /// @param text an address; a prefix length is ignored
    /// @return [#INVALID] if the string is not an IPv4 address
    public static long parse(String text) {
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
    public static int parseDecimal(String text, int digitsMax, int valueMax) {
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
