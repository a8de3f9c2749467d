package io.panal.network.dataplane;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A task's network, ready for its container.
///
/// @param namespace path of the network namespace, for the container's OCI bundle
/// @param resolvConf content of `/etc/resolv.conf`
/// @param hosts lines for `/etc/hosts` that are specific to this container
/// @param endpoints its interfaces except `lo`, in order
public record Sandbox(String taskId, Path namespace, String resolvConf, List<String> hosts, List<Endpoint> endpoints) {
    /// The gateway bridge's name as a network. Tools expect Docker's; the interface has another.
    public static final String GATEWAY_NETWORK = "docker_gwbridge";

    public Sandbox {
        hosts = List.copyOf(hosts);
        endpoints = List.copyOf(endpoints);
    }

    /// The values of a keyword in its `resolv.conf`, in order.
    public List<String> resolvConfValues(String keyword) {
        return resolvConf
                .lines()
                .map(line -> List.of(line.strip().split("\\s+", -1)))
                .filter(words -> words.getFirst().equals(keyword))
                .flatMap(words -> words.stream().skip(1))
                .toList();
    }

    /// @param networkId id of the overlay, or of the host's network; `docker_gwbridge` for the gateway bridge
    /// @param device name in the container, such as `eth0`
    /// @param addressCidr such as `10.0.0.5/24`; empty without an IPv4 address
    /// @param gateway the IPv4 next hop on this interface, or empty. Only the interface with the default route uses
    ///     it
    /// @param ipv6 address and next hop, if it has an IPv6 address
    public record Endpoint(
            String networkId, String device, String addressCidr, String mac, String gateway, Optional<Ipv6> ipv6) {
        public Endpoint(String networkId, String device, String addressCidr, String mac, String gateway) {
            this(networkId, device, addressCidr, mac, gateway, Optional.empty());
        }
    }

    /// @param gateway empty for none
    public record Ipv6(String addressCidr, String gateway) {}
}
