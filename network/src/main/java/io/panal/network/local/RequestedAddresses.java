package io.panal.network.local;

import java.util.List;

/// The addresses that a container requests in a network.
///
/// @param ipv4 empty for any
/// @param ipv6 empty for any
/// @param linkLocal additional link-local addresses
public record RequestedAddresses(String ipv4, String ipv6, List<String> linkLocal) {
    public static final RequestedAddresses ANY = new RequestedAddresses("", "", List.of());

    public RequestedAddresses {
        linkLocal = List.copyOf(linkLocal);
    }

    /// @throws InvalidNetworkException if the network does not let containers choose addresses
    public void check(LocalNetwork network) throws InvalidNetworkException {
        check(network, ipv4, false);
        if (network.unusedSubnets().isEmpty()) {
            check(network, ipv6, true);
        }
    }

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
            throw InvalidNetworkException.invalid("no configured subnet or ip-range contain the IP address " + requestedIp);
        }
    }
}
