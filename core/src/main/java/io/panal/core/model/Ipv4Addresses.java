package io.panal.core.model;

/// Converts IPv4 addresses to numbers. Uses no regular expressions, because the state can contain tens of
/// thousands of addresses.
public final class Ipv4Addresses {
    /// Returned for text that is not a number or address.
    public static final int NOTHING = -1;

    private Ipv4Addresses() {}

    /// @param text an address; a prefix length is ignored
    /// @return [#NOTHING] if the text is not an IPv4 address
    public static long parse(String text) {
        int slash = text.indexOf('/');
        int end = slash < 0 ? text.length() : slash;
        long address = 0;
        int from = 0;
        for (int part = 0; part < 4; part++) {
            int dot = part == 3 ? end : text.indexOf('.', from);
            int number = dot < 0 || dot > end ? NOTHING : parseDecimal(text.substring(from, dot), 3, 255);
            if (number == NOTHING) {
                return NOTHING;
            }
            address = address << 8 | number;
            from = dot + 1;
        }
        return address;
    }

    /// @return [#NOTHING] if the text is not a whole number with at most `digitsMost` digits and at most `most`
    public static int parseDecimal(String text, int digitsMost, int most) {
        if (text.isEmpty() || text.length() > digitsMost) {
            return NOTHING;
        }
        int number = 0;
        for (int at = 0; at < text.length(); at++) {
            char digit = text.charAt(at);
            if (digit < '0' || digit > '9') {
                return NOTHING;
            }
            number = number * 10 + digit - '0';
        }
        return number > most ? NOTHING : number;
    }
}
