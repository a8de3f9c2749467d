package io.panal.images.outside;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;

/// Parses literal IP addresses and matches CIDR ranges, without any DNS lookup.
public final class AddressRanges {
    private AddressRanges() {}

    /// Parses a literal IP address; returns empty for a host name. An IPv6 address may have brackets.
    public static Optional<InetAddress> address(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether `host` is `localhost` or a literal loopback address.
    public static boolean isThisHost(String host) {
        return host.equalsIgnoreCase("localhost")
                || address(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /// Returns whether an IP address lies within a CIDR range.
    ///
    /// @param range a range such as `10.0.0.0/8`; any other string matches no address
    public static boolean contains(String range, InetAddress address) {
        if (!range.matches("[^/]+/\\d{1,3}")) {
            return false;
        }
        int slash = range.indexOf('/');
        byte[] bytes = address.getAddress();
        int free = bytes.length * Byte.SIZE - Integer.parseInt(range.substring(slash + 1));
        return address(range.substring(0, slash))
                .map(InetAddress::getAddress)
                .filter(base -> base.length == bytes.length && free >= 0)
                .filter(base -> networkPrefix(base, free).equals(networkPrefix(bytes, free)))
                .isPresent();
    }

    /// Returns an IP address as a number, without the lowest `hostBits` bits.
    private static BigInteger networkPrefix(byte[] address, int hostBits) {
        return new BigInteger(1, address).shiftRight(hostBits);
    }
}
