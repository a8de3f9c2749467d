package io.panal.images.client;

import io.panal.images.outside.AddressRanges;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;

/// Decides which registries may be used without a valid certificate: those on the loopback address, and those in
/// `insecure-registries`.
///
/// Unlike in Docker, a name that merely resolves to the loopback address is not exempt, because whoever controls
/// DNS could arrange that for any name.
///
/// @param named the configured entries: hosts with an optional port, and address ranges
record InsecureRegistries(List<String> named) {
    InsecureRegistries {
        named = List.copyOf(named);
    }

    /// Returns whether a registry needs no valid certificate, and may use plain HTTP.
    ///
    /// @param hostAndPort the host and optional port, as the user wrote both
    /// @param addresses the host's addresses; empty if unknown
    boolean isInsecure(String hostAndPort, List<InetAddress> addresses) {
        String host = URI.create("https://" + hostAndPort).getHost();
        // RFC 6761 reserves these names for this host, but not every resolver knows that.
        boolean isBelowLocalhost = host.endsWith(".localhost")
                && !addresses.isEmpty()
                && addresses.stream().allMatch(InetAddress::isLoopbackAddress);
        return AddressRanges.isThisHost(host)
                || isBelowLocalhost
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
