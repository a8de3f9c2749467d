package io.panal.core.manager.addresses;

import io.panal.core.manager.allocator.Subnet;
import io.panal.core.model.Ipv4Addresses;
import io.panal.core.model.Ipv6Subnet;
import io.panal.core.text.Printable;
import java.util.Optional;

/// Reads addresses of both families.
public final class IpAddresses {
    private IpAddresses() {}

    /// The shortest form of an address at which other hosts can reach one; empty for any other text.
    public static Optional<String> normalizeUnicast(String text) {
        if (text.contains("/")) {
            return Optional.empty();
        }
        if (text.contains(":")) {
            return Ipv6Subnet.parse(text)
                    .filter(address -> address.high() >>> 56 > 0 && address.high() >>> 56 < 0xfe)
                    .map(address -> address.addressOf(0));
        }
        long first = Ipv4Addresses.parse(text) >> 24;
        // Other programs read a leading zero as octal.
        boolean isUsable = first > 0 && first < 224 && first != 127 && !text.matches("169\\.254\\..*|(.*\\.)?0[0-9].*");
        return isUsable ? Optional.of(text) : Optional.empty();
    }

    /// The sentence for a text that [#normalizeUnicast] does not take.
    public static String invalidAddressMessage(String address) {
        return "\"%s\" is no address for a host: write one such as 192.0.2.10 or 2001:db8::10, without a prefix length"
                .formatted(Printable.line(address, 64));
    }

    /// Whether a host of an interface's subnet may have the address.
    ///
    /// @param cidr the interface's address with its prefix length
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
