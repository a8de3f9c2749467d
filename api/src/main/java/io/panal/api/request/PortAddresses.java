package io.panal.api.request;

import io.panal.api.address.Ipv6Subnet;
import io.panal.api.model.PortConfig;
import io.panal.api.reason.SpecText;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses the host IP addresses on which a service's port can be published.
public final class PortAddresses {
    /// The description of a valid address, for error messages.
    public static final String EXPECTED = SpecText.AN_ADDRESS_OF_A_NODE.format();

    /// Matches a unicast IPv4 address in dotted decimal form, without leading zeros.
    private static final Pattern IPV4 = Pattern.compile(
            "(22[0-3]|2[01][0-9]|1[0-9]{2}|[1-9][0-9]?)(\\.(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}");

    /// Matches the IPv6 addresses on which no port can be published: link-local, multicast and IPv4-mapped.
    private static final Pattern UNUSABLE_IPV6 = Pattern.compile("(fe[89ab].|ff..):.*|::ffff:\\w+:\\w+");

    private PortAddresses() {}

    /// Returns the canonical form of an IP address, so that equal addresses are equal strings.
    ///
    /// @return [PortConfig#ALL_ADDRESSES] for `0.0.0.0` and `::`; empty if no port can be published on the address
    public static Optional<String> canonical(String text) {
        if (text.equals(PortConfig.ALL_ADDRESSES) || IPV4.matcher(text).matches()) {
            return Optional.of(text);
        }
        return Ipv6Subnet.parse(text + "/128")
                .map(one -> one.addressOf(0))
                .filter(address -> !UNUSABLE_IPV6.matcher(address).matches())
                .map(address -> address.equals("::") ? PortConfig.ALL_ADDRESSES : address);
    }
}
