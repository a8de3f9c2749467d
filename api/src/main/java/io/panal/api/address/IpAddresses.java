package io.panal.api.address;

import io.panal.api.reason.PlanText;
import io.panal.api.text.Printable;
import java.util.Optional;

/// Parses and validates IPv4 and IPv6 host addresses.
public final class IpAddresses {
    private IpAddresses() {}

    /// Returns the shortest form of a unicast address that other hosts can reach. Returns empty for any other
    /// string, such as a loopback, link-local or multicast address, or a CIDR.
    public static Optional<String> normalizeUnicast(String text) {
        if (text.contains("/")) {
            return Optional.empty();
        }
        if (text.contains(":")) {
            return Ipv6Subnet.parse(text)
                    .filter(address -> address.high() >>> 56 > 0 && address.high() >>> 56 < 0xfe)
                    .map(address -> address.addressOf(0));
        }
        long first = Subnet.parseOrInvalid(text) >> 24;
        // Other programs read a leading zero as octal.
        boolean isUsable = first > 0 && first < 224 && first != 127 && !text.matches("169\\.254\\..*|(.*\\.)?0[0-9].*");
        return isUsable ? Optional.of(text) : Optional.empty();
    }

    /// Returns the error message for a string that [#normalizeUnicast] rejects.
    public static String invalidAddressMessage(String address) {
        return PlanText.NO_HOST_ADDRESS.format(Printable.line(address, 64));
    }

    /// Returns true if the address is a valid host address in an interface's subnet.
    ///
    /// @param cidr the interface's address with the prefix length
    public static boolean isHostInSubnet(String cidr, String address) {
        if (address.contains(":")) {
            return Ipv6Subnet.parse(cidr)
                    .filter(subnet -> !subnet.addressOf(0).equals(address))
                    .flatMap(subnet -> Ipv6Subnet.parse(address).filter(subnet::contains))
                    .isPresent();
        }
        return Subnet.parse(cidr)
                .flatMap(subnet -> Subnet.parseAddress(address).filter(subnet::isHost))
                .isPresent();
    }
}
