package io.panal.network.encryption;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.netlink.Xfrm;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.KernelNotifications;
import io.panal.kernel.system.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.Optional;
import java.util.Set;

/// Provides access to the kernel's IPsec (XFRM) state for encrypted overlays. Frames between two nodes with IPsec
/// support bypass this process.
public final class KernelEncryption implements Closeable {
    /// The bytes that IPsec adds to an overlay packet: IPv4 20, ESP 16, IPv4 20, UDP 8, VXLAN 8, Ethernet 14,
    /// padding up to 3, trailer 2, and tag 16.
    static final int OVERHEAD_BYTES = 20 + 16 + 20 + 8 + 8 + 14 + 3 + 2 + 16;

    /// The high byte of Panal's XFRM interface IDs, which separates Panal from other programs that use IPsec.
    private static final int INTERFACE_ID_PREFIX = 0x50 << 24;

    /// The netlink socket for IPsec security associations and policies.
    private final Netlink xfrm;
    /// The subscription to changes of the kernel's IPsec state.
    private final KernelNotifications notifications;

    private KernelEncryption(Netlink xfrm, KernelNotifications notifications) {
        this.xfrm = xfrm;
        this.notifications = notifications;
    }

    /// The IPsec state that has been installed in the kernel for a network.
    ///
    /// @param tunnels the number of peers
    record InstalledState(Set<Xfrm.Association> associations, int tunnels) {
        /// The state of a network without IPsec associations or tunnels.
        static final InstalledState NOTHING = new InstalledState(Set.of(), 0);

        InstalledState {
            associations = Set.copyOf(associations);
        }
    }

    /// Opens the IPsec state of a namespace, after testing the kernel's support in a temporary namespace.
    ///
    /// @return empty if the kernel lacks the required IPsec features
    public static Optional<KernelEncryption> openIfSupported(NetworkNamespace host) throws IOException {
        boolean canEncrypt = NetworkNamespace.inTemporary(() -> {
            Inet4Address here = Inet4Address.ofLiteral("127.0.0.1");
            try (Netlink route = Netlink.routeHere();
                    Netlink xfrm = Netlink.xfrmHere()) {
                int interfaceId = interfaceId(1);
                route.send(Links.ipsec("esp0", interfaceId));
                Xfrm.Association probe = new Xfrm.Association(here, here, INTERFACE_ID_PREFIX);
                xfrm.send(Xfrm.add(probe, interfaceId, new byte[Xfrm.KEY_BYTES]), Xfrm.inboundPolicy(interfaceId));
                return true;
            } catch (KernelException _) {
                return false;
            }
        });
        return canEncrypt ? Optional.of(open(host)) : Optional.empty();
    }

    /// Opens the IPsec state of a namespace, without testing the kernel's support.
    public static KernelEncryption open(NetworkNamespace host) throws IOException {
        return host.enter(() -> new KernelEncryption(Netlink.xfrmHere(), KernelNotifications.ofIpsecHere()));
    }

    /// Returns whether any program has changed the namespace's IPsec state since the last call.
    public boolean hasChanged() throws IOException {
        return notifications.hasChanged();
    }

    /// Returns whether the kernel still has a network's security associations, outbound policies and inbound
    /// policy.
    boolean hasAll(int vni, InstalledState installed) throws IOException {
        return Set.copyOf(Xfrm.associations(xfrm, interfaceId(vni))).containsAll(installed.associations())
                && Xfrm.countPolicies(xfrm, interfaceId(vni)) > installed.tunnels();
    }

    /// Returns the XFRM interface ID that links a network's IPsec interface, security associations and policies.
    public static int interfaceId(int vni) {
        return INTERFACE_ID_PREFIX | vni;
    }

    /// Returns the netlink socket for IPsec security associations and policies.
    Netlink xfrm() {
        return xfrm;
    }

    /// Removes all IPsec security associations and policies of a network. Idempotent.
    public void removeAll(int vni) throws IOException {
        Xfrm.removeAll(xfrm, interfaceId(vni));
    }

    @Override
    public void close() throws IOException {
        try (notifications) {
            xfrm.close();
        }
    }
}
