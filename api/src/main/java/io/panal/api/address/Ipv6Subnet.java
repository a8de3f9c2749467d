package io.panal.api.address;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// An IPv6 subnet (RFC 4291; as text, RFC 5952).
///
/// @param high the first 64 bits of the network address
/// @param low the last 64 bits of the network address
/// @param bits the prefix length, 0 to 128
public record Ipv6Subnet(long high, long low, int bits) {
    /// The longest prefix allowed for an overlay, because each IPv6 address there ends with the four bytes of the
    /// endpoint's IPv4 address.
    public static final int PREFIX_LENGTH_MAX = 96;

    /// The number of 16-bit groups in an IPv6 address.
    private static final int GROUPS = 8;
    /// Matches one group of an IPv6 address: one to four hex digits.
    private static final Pattern GROUP = Pattern.compile("[0-9a-fA-F]{1,4}");
    /// Selects the last 32 bits of an IPv6 address, which hold the endpoint's IPv4 address.
    private static final long IPV4_MASK = 0xFFFFFFFFL;

    /// Parses an IPv6 subnet in CIDR notation, and clears the host bits. An address without a prefix length counts
    /// as `/128`.
    ///
    /// @return empty if the string is not a subnet
    public static Optional<Ipv6Subnet> parse(String text) {
        int slash = text.indexOf('/');
        String length = slash < 0 ? "128" : text.substring(slash + 1);
        if (!length.matches("[0-9]{1,3}") || Integer.parseInt(length) > 128) {
            return Optional.empty();
        }
        int bits = Integer.parseInt(length);
        return parseAddress(slash < 0 ? text : text.substring(0, slash))
                .map(groups -> new Ipv6Subnet(
                        packFourGroups(groups, 0) & mask(Math.min(bits, 64)),
                        packFourGroups(groups, 4) & mask(bits - 64),
                        bits));
    }

    /// Returns whether the address in a CIDR string is the subnet's network address, with no host bits set.
    public static boolean isNetwork(String text) {
        return parse(text)
                .map(Ipv6Subnet::networkAddress)
                .equals(parse(text.replaceFirst("/.*", "")).map(Ipv6Subnet::networkAddress));
    }

    /// Parses an IPv6 address into eight 16-bit groups, expanding `::`; empty if malformed.
    private static Optional<List<Integer>> parseAddress(String text) {
        int gap = text.indexOf("::");
        if (gap < 0) {
            return parseHexGroups(text).filter(groups -> groups.size() == GROUPS);
        }
        Optional<List<Integer>> before = parseHexGroups(text.substring(0, gap));
        Optional<List<Integer>> after = parseHexGroups(text.substring(gap + 2));
        if (before.isEmpty() || after.isEmpty()) {
            return Optional.empty();
        }
        int left = GROUPS - before.get().size() - after.get().size();
        List<Integer> groups = new ArrayList<>(before.get());
        for (int i = 0; i < left; i++) {
            groups.add(0);
        }
        groups.addAll(after.get());
        return left < 1 ? Optional.empty() : Optional.of(groups);
    }

    /// Parses colon-separated 16-bit hex groups without `::`; empty if any group is malformed.
    private static Optional<List<Integer>> parseHexGroups(String text) {
        List<Integer> groups = new ArrayList<>();
        for (String group : text.isEmpty() ? new String[0] : text.split(":", -1)) {
            if (!GROUP.matcher(group).matches()) {
                return Optional.empty();
            }
            groups.add(Integer.parseInt(group, 16));
        }
        return Optional.of(groups);
    }

    /// Packs the four 16-bit groups starting at index `from` into one half of an IPv6 address.
    private static long packFourGroups(List<Integer> groups, int from) {
        long half = 0;
        for (int group : groups.subList(from, from + 4)) {
            half = half << 16 | group;
        }
        return half;
    }

    /// Returns a 64-bit mask with the highest `bits` bits set; zero if `bits` is not positive.
    private static long mask(int bits) {
        return bits <= 0 ? 0 : -1L << (64 - bits);
    }

    /// Returns whether every address of `other` lies in this subnet.
    public boolean contains(Ipv6Subnet other) {
        return bits <= other.bits
                && high == (other.high & mask(Math.min(bits, 64)))
                && low == (other.low & mask(bits - 64));
    }

    /// Returns whether the two subnets share any address.
    public boolean overlaps(Ipv6Subnet other) {
        return contains(other) || other.contains(this);
    }

    /// Derives an endpoint's IPv6 address in this subnet by using the endpoint's IPv4 address as the last 32 bits.
    /// The result has no prefix length.
    public String addressOf(long ipv4) {
        return formatAddress(high, low | ipv4);
    }

    /// Extracts the IPv4 address that [#addressOf] embeds in an IPv6 address; empty if the address does not have
    /// that form.
    public Optional<Long> ipv4Of(String address) {
        return parse(address.replaceFirst("/.*", ""))
                .filter(subnet -> subnet.high == high && (subnet.low & ~IPV4_MASK) == low)
                .map(subnet -> subnet.low & IPV4_MASK);
    }

    /// Returns the subnet's first address as text, without the prefix length.
    private String networkAddress() {
        return formatAddress(high, low);
    }

    /// Formats the two 64-bit halves of an IPv6 address as in RFC 5952, with the longest run of zero groups as
    /// `::`.
    public static String formatAddress(long high, long low) {
        int[] groups = new int[GROUPS];
        for (int i = 0; i < GROUPS; i++) {
            groups[i] = (int) ((i < 4 ? high : low) >>> (48 - 16 * (i % 4)) & 0xFFFF);
        }
        int from = -1;
        int longest = 1;
        for (int i = 0; i < GROUPS; i++) {
            int to = i;
            while (to < GROUPS && groups[to] == 0) {
                to++;
            }
            if (to - i > longest) {
                from = i;
                longest = to - i;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < GROUPS; i++) {
            if (i == from) {
                text.append("::");
                i += longest - 1;
            } else {
                boolean first = text.isEmpty() || text.charAt(text.length() - 1) == ':';
                text.append(first ? "" : ":").append(Integer.toHexString(groups[i]));
            }
        }
        return text.toString();
    }

    @Override
    public String toString() {
        return networkAddress() + "/" + bits;
    }
}
