package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Routes;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.OpenDescriptor;
import io.panal.network.encryption.KernelEncryption;
import io.panal.network.task.Deviations;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;

/// Manages the VXLAN-over-IPsec interfaces through which an encrypted overlay reaches nodes that also encrypt in
/// the kernel.
///
/// The VXLAN interface is in the overlay's namespace, whose only route leads to an IPsec interface. No change to
/// the host's firewall or routes can therefore let unencrypted packets out or in.
///
/// @param inside a netlink socket in the overlay's namespace
record DirectTunnel(NetworkNamespace namespace, Netlink inside) {
    /// The name of the VXLAN interface whose packets the kernel encrypts with IPsec.
    static final String VXLAN_DEVICE = "vx1";
    /// The name of the IPsec (xfrm) interface in an encrypted overlay's namespace.
    static final String IPSEC_DEVICE = "esp0";
    /// The bytes that VXLAN encapsulation adds to an overlay packet: Ethernet 14, VXLAN 8, UDP 8, IPv4 20.
    private static final int VXLAN_OVERHEAD_BYTES = 50;

    private static final InetAddress DEFAULT_ROUTE_DESTINATION = InetAddress.ofLiteral("0.0.0.0");

    /// The desired settings of an encrypted overlay's VXLAN and IPsec interfaces. The settings are stored in each
    /// interface's alias (`ifalias`), so that outdated interfaces can be detected.
    ///
    /// @param local this node's advertised address
    record Configuration(int vni, InetAddress local, int port, int mtu) {
        /// Encodes the VNI, address and port as an interface alias, by which an outdated tunnel is detected.
        String interfaceAlias() {
            return "panal direct %d %s %d".formatted(vni, local.getHostAddress(), port);
        }
    }

    /// Recreates the VXLAN and IPsec interfaces if either differs from the configuration.
    ///
    /// @param host a netlink socket in the host's namespace, which holds the IPsec state
    /// @return the VXLAN interface, not yet attached to the bridge; empty if the interface is missing and repairs
    ///     are disabled
    Optional<Links.Link> reconcile(Configuration desired, Netlink host, String where, Deviations findings)
            throws IOException {
        boolean right = isInterfaceUpToDate(IPSEC_DEVICE, desired, desired.mtu() + VXLAN_OVERHEAD_BYTES)
                && isInterfaceUpToDate(VXLAN_DEVICE, desired, desired.mtu());
        if (findings.reportUnless(
                right,
                where,
                "interface " + VXLAN_DEVICE,
                "not " + desired.interfaceAlias(),
                desired.interfaceAlias())) {
            inside.send(Links.remove(VXLAN_DEVICE), Links.remove(IPSEC_DEVICE));
            createIpsecInterface(desired, host);
            try (OpenDescriptor here = namespace.open()) {
                inside.send(Links.vxlan(new Links.Vxlan(
                        VXLAN_DEVICE, desired.vni(), desired.local(), desired.port(), desired.mtu(), here)));
            }
            inside.send(Links.alias(Links.require(inside, VXLAN_DEVICE).index(), desired.interfaceAlias()));
        }
        return Links.find(inside, VXLAN_DEVICE);
    }

    /// Returns whether a tunnel interface exists, is up, and has the desired settings and MTU.
    private boolean isInterfaceUpToDate(String name, Configuration desired, int mtu) throws IOException {
        return Links.find(inside, name)
                .filter(link -> link.alias().equals(desired.interfaceAlias()) && link.up() && link.mtu() == mtu)
                .isPresent();
    }

    /// Creates an xfrm interface on the host, and moves the interface into the overlay's namespace as the default
    /// route.
    private void createIpsecInterface(Configuration desired, Netlink host) throws IOException {
        String temporary = "panal" + desired.vni();
        host.send(Links.remove(temporary), Links.ipsec(temporary, KernelEncryption.interfaceId(desired.vni())));
        try (OpenDescriptor here = namespace.open()) {
            host.send(Links.move(Links.require(host, temporary).index(), IPSEC_DEVICE, here));
        }
        int index = Links.require(inside, IPSEC_DEVICE).index();
        inside.send(
                Links.mtu(index, desired.mtu() + VXLAN_OVERHEAD_BYTES),
                Links.up(index),
                Routes.addAddress(index, desired.local(), 32),
                Routes.connectedRoute(index, desired.local(), DEFAULT_ROUTE_DESTINATION, 0),
                Links.alias(index, desired.interfaceAlias()));
    }
}
