package io.panal.network.plan;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// A bridge network of this host.
///
/// @param device name of the bridge, at most 15 bytes
/// @param gateways the bridge's own addresses with their subnets' prefixes, IPv4 first
/// @param mtu the MTU of the bridge and its veth pairs, in bytes; 0 for the kernel's default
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

    /// Whether one of its families has this mode.
    public boolean hasMode(Mode mode) {
        return traffic.ipv4().mode() == mode || traffic.ipv6().mode() == mode;
    }

    /// The mode of a family. An isolated network is also isolated in a family that it lacks, because a container can
    /// give itself a link-local address.
    public Mode mode(boolean ipv6) {
        boolean isLacking = gateways.stream().noneMatch(address -> address.isIpv6() == ipv6);
        return isLacking && hasMode(Mode.ISOLATED)
                ? Mode.ISOLATED
                : traffic.gateway(ipv6).mode();
    }

    /// Docker's gateway modes.
    public enum Mode {
        /// The outside reaches only the host's published ports.
        NAT,
        /// As [#NAT], and the outside also reaches all ports at the containers' own addresses.
        NAT_UNPROTECTED,
        /// No address is translated. The outside reaches the published ports at the containers' own addresses.
        ROUTED,
        /// Only in an internal network: the containers and the host do not reach each other either.
        ISOLATED
    }

    /// How the host connects one family of addresses to the outside.
    ///
    /// @param source the source address of translated packets; empty for the address of the interface by which
    ///     they leave
    public record Gateway(Mode mode, Optional<InetAddress> source) {
        public static final Gateway DEFAULT = new Gateway(Mode.NAT, Optional.empty());
    }

    /// What the firewall allows.
    ///
    /// @param internal drops packets from and to the outside; containers reach only each other and the host
    /// @param betweenContainers whether containers can reach each other
    /// @param masquerade whether packets to the outside get the host's address
    public record Traffic(boolean internal, boolean betweenContainers, boolean masquerade, Gateway ipv4, Gateway ipv6) {
        public static final Traffic DEFAULT = new Traffic(false, true, true, Gateway.DEFAULT, Gateway.DEFAULT);

        public Gateway gateway(boolean ofIpv6) {
            return ofIpv6 ? ipv6 : ipv4;
        }
    }
}
