package io.panal.images.client;

import io.panal.images.outside.AddressRanges;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;

/// Registries without a valid certificate.
///
/// @param named the user's list: hosts, with their port if they have one, and address ranges
record InsecureRegistries(List<String> named) {
    /// No authority certifies names without a dot and reserved names. Source: RFC 6761, RFC 8375, and ICANN's
    /// resolution 2024.07.29.06 for `internal`.
    private static final Pattern INTERNAL_HOST_NAME =
            Pattern.compile("(?i)[^.:]+|.+\\.(localhost|local|test|internal|home\\.arpa)");

    InsecureRegistries {
        named = List.copyOf(named);
    }

    /// @param hostAndPort host and optional port, as the user wrote them
    ///
    /// @param hasCertificates whether it has files in `certs.d`; then only the user's list and this host are
    ///     exempt
    boolean isInsecure(String hostAndPort, List<InetAddress> addresses, boolean hasCertificates) {
        String host = URI.create("https://" + hostAndPort).getHost();
        boolean isInternal =
                NameLookup.isPrivate(host) || INTERNAL_HOST_NAME.matcher(host).matches();
        return AddressRanges.isThisHost(host)
                || (isInternal && !hasCertificates)
                || named.stream().anyMatch(name -> name.equalsIgnoreCase(hostAndPort) || isRangeOf(name, addresses));
    }

    /// Whether [#isInsecure] needs a name's addresses.
    boolean hasRanges() {
        return named.stream().anyMatch(name -> name.contains("/"));
    }

    private static boolean isRangeOf(String range, List<InetAddress> addresses) {
        return addresses.stream().anyMatch(address -> AddressRanges.contains(range, address));
    }
}
