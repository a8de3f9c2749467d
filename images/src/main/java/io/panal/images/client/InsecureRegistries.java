package io.panal.images.client;

import io.panal.images.outside.AddressRanges;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;

/// Decides which registries may be used without a valid certificate, like docker's `insecure-registries`.
///
/// @param named the configured entries: hosts with an optional port, and address ranges
record InsecureRegistries(List<String> named) {
    /// Matches host names that no public CA certifies: names without a dot, and reserved names.
    ///
    /// Source: RFC 6761, RFC 8375, and ICANN's resolution 2024.07.29.06 for `internal`.
    private static final Pattern INTERNAL_HOST_NAME =
            Pattern.compile("(?i)[^.:]+|.+\\.(localhost|local|test|internal|home\\.arpa)");

    InsecureRegistries {
        named = List.copyOf(named);
    }

    /// Returns whether a registry needs no valid certificate, because the registry is on this host, has a private
    /// address or an internal name, or is configured as insecure.
    ///
    /// @param hostAndPort the host and optional port, as the user wrote both
    /// @param hasCertificates whether the registry has files in `certs.d`; then only the configured entries and
    ///     this host are exempt
    boolean isInsecure(String hostAndPort, List<InetAddress> addresses, boolean hasCertificates) {
        String host = URI.create("https://" + hostAndPort).getHost();
        boolean isInternal =
                NameLookup.isPrivate(host) || INTERNAL_HOST_NAME.matcher(host).matches();
        return AddressRanges.isThisHost(host)
                || (isInternal && !hasCertificates)
                || named.stream().anyMatch(name -> name.equalsIgnoreCase(hostAndPort) || isRangeOf(name, addresses));
    }

    /// Returns whether the configured entries include an address range, so that [#isInsecure] needs a host's
    /// resolved addresses.
    boolean hasRanges() {
        return named.stream().anyMatch(name -> name.contains("/"));
    }

    /// Returns whether the CIDR range contains any of the addresses.
    private static boolean isRangeOf(String range, List<InetAddress> addresses) {
        return addresses.stream().anyMatch(address -> AddressRanges.contains(range, address));
    }
}
