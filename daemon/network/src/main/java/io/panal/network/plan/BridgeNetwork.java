package io.panal.network.plan;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// The desired state of a bridge network on this host.
///
/// @param device the bridge's interface name, at most 15 bytes
/// @param gateways the bridge's own addresses with prefix lengths, IPv4 first
/// @param mtu the MTU of the bridge and the veth pairs in bytes; 0 for the kernel's default
public record BridgeNetwork(String id, String name, String device, List<Cidr> gateways, int mtu, Traffic traffic)
        implements HostNetwork {
    public BridgeNetwork {
        gateways = List.copyOf(gateways);
    }

    @Override
    public List<InetAddress> nextHops() {
        return traffic.internal()
                ? List.of()
                : gateways.stream().map(Cidr::address).toList();
    }

    /// Returns whether IPv4 or IPv6 uses the given gateway mode.
    public boolean hasMode(Mode mode) {
        return traffic.ipv4().mode() == mode || traffic.ipv6().mode() == mode;
    }

    /// Returns the effective gateway mode for IPv6 or IPv4. An isolated network is also isolated in an
    /// unconfigured address family, because a container can add a link-local address.
    public Mode mode(boolean ipv6) {
        boolean isLacking = gateways.stream().noneMatch(address -> address.isIpv6() == ipv6);
        return isLacking && hasMode(Mode.ISOLATED)
                ? Mode.ISOLATED
                : traffic.gateway(ipv6).mode();
    }

    /// The gateway modes of Docker's bridge driver, which control NAT and external access to containers.
    public enum Mode {
        /// Lets external hosts reach containers only through the host's published ports.
        NAT,
        /// Works like [#NAT], but also lets external hosts reach all ports at the container addresses.
        NAT_UNPROTECTED,
        /// Disables NAT. External hosts reach the published ports at the container addresses.
        ROUTED,
        /// Blocks even the traffic between the containers and the host. Valid only for an internal network.
        ISOLATED
    }

    /// The gateway mode and source NAT address of a bridge network, for IPv4 or IPv6.
    ///
    /// @param source the source NAT address; empty to use the address of the outgoing interface
    public record Gateway(Mode mode, Optional<InetAddress> source) {
        /// The gateway mode `nat`, with the outgoing interface's address as the source.
        public static final Gateway DEFAULT = new Gateway(Mode.NAT, Optional.empty());
    }

    /// The firewall and NAT settings of a bridge network.
    ///
    /// @param internal whether external traffic is dropped, so that containers reach only each other and the host
    /// @param betweenContainers whether containers can reach each other
    /// @param masquerade whether outbound packets get the host's source address
    public record Traffic(boolean internal, boolean betweenContainers, boolean masquerade, Gateway ipv4, Gateway ipv6) {
        /// The settings of a plain bridge network: external access with masquerading, and traffic between
        /// containers allowed.
        public static final Traffic DEFAULT = new Traffic(false, true, true, Gateway.DEFAULT, Gateway.DEFAULT);

        /// Returns the gateway settings for IPv6 if the argument is true, and otherwise for IPv4.
        public Gateway gateway(boolean ofIpv6) {
            return ofIpv6 ? ipv6 : ipv4;
        }
    }
}
