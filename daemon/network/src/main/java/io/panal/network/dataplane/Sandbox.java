package io.panal.network.dataplane;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The prepared network namespace and DNS files with which a task's container starts.
///
/// @param namespace the path of the network namespace, for the container's OCI bundle
/// @param resolvConf the content of `/etc/resolv.conf`
/// @param hosts the container-specific lines of `/etc/hosts`
/// @param endpoints the interfaces except `lo`, in order
public record Sandbox(String taskId, Path namespace, String resolvConf, List<String> hosts, List<Endpoint> endpoints) {
    /// The network name under which the gateway bridge is reported. Tools expect Docker's name, although the
    /// interface is `panal_gwbridge`.
    public static final String GATEWAY_NETWORK = "docker_gwbridge";

    public Sandbox {
        hosts = List.copyOf(hosts);
        endpoints = List.copyOf(endpoints);
    }

    /// Returns the values of a keyword, such as `search`, in the sandbox's `resolv.conf`, in order.
    public List<String> resolvConfValues(String keyword) {
        return resolvConf
                .lines()
                .map(line -> List.of(line.strip().split("\\s+", -1)))
                .filter(words -> words.getFirst().equals(keyword))
                .flatMap(words -> words.stream().skip(1))
                .toList();
    }

    /// A network interface of a container.
    ///
    /// @param networkId the ID of the overlay or host-local network; `docker_gwbridge` for the gateway bridge
    /// @param device the interface name in the container, such as `eth0`
    /// @param addressCidr the IPv4 address, such as `10.0.0.5/24`; empty if there is none
    /// @param gateway the IPv4 next hop, or empty; used only on the interface with the default route
    /// @param ipv6 the IPv6 address and next hop, if any
    public record Endpoint(
            String networkId, String device, String addressCidr, String mac, String gateway, Optional<Ipv6> ipv6) {
        /// Describes a container interface that has no IPv6 address.
        public Endpoint(String networkId, String device, String addressCidr, String mac, String gateway) {
            this(networkId, device, addressCidr, mac, gateway, Optional.empty());
        }
    }

    /// The IPv6 address and next hop of a container interface.
    ///
    /// @param gateway the next hop; empty if there is none
    public record Ipv6(String addressCidr, String gateway) {}
}
