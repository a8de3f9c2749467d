package io.panal.network.local;

import java.util.List;

/// The static addresses that a container requests in a network.
///
/// @param ipv4 the IPv4 address; empty for automatic allocation
/// @param ipv6 the IPv6 address; empty for automatic allocation
/// @param linkLocal the additional link-local addresses
public record RequestedAddresses(String ipv4, String ipv6, List<String> linkLocal) {
    /// Requests no static IP, so that all addresses are allocated automatically.
    public static final RequestedAddresses ANY = new RequestedAddresses("", "", List.of());

    public RequestedAddresses {
        linkLocal = List.copyOf(linkLocal);
    }

    /// Verifies that the network allows the requested static addresses.
    ///
    /// @throws InvalidNetworkException if the network has no user-configured subnet that contains a requested
    ///     address
    public void check(LocalNetwork network) throws InvalidNetworkException {
        check(network, ipv4, false);
        if (network.unusedSubnets().isEmpty()) {
            check(network, ipv6, true);
        }
    }

    /// Rejects a container's static IP unless the address lies in a user-configured subnet of a user-defined
    /// network.
    private static void check(LocalNetwork network, String requestedIp, boolean ofIpv6) throws InvalidNetworkException {
        if (requestedIp.isEmpty()) {
            return;
        }
        if (network.isDefault()) {
            throw InvalidNetworkException.invalid(
                    "user specified IP address is supported on user defined networks only");
        }
        if (network.subnet(ofIpv6).filter(LocalNetwork.Subnet::asked).isEmpty()) {
            throw InvalidNetworkException.invalid(
                    "user specified IP address is supported only when connecting to networks with user configured subnets");
        }
        boolean isOutside = BridgeOptions.parseAddress(requestedIp)
                .filter(address -> network.subnets().stream()
                        .noneMatch(subnet -> subnet.subnetCidr().contains(address)))
                .isPresent();
        if (isOutside) {
            throw InvalidNetworkException.invalid(
                    "no configured subnet or ip-range contain the IP address " + requestedIp);
        }
    }
}
