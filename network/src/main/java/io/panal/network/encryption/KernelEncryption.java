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

/// Encryption by the kernel (IPsec). Frames between two nodes whose kernels can encrypt do not pass through this
/// process.
public final class KernelEncryption implements Closeable {
    /// Bytes that IPsec adds to a packet of an overlay: IPv4 20, ESP 16, IPv4 20, UDP 8, VXLAN 8, Ethernet 14,
    /// padding up to 3, trailer 2, and a tag of 16.
    static final int OVERHEAD_BYTES = 20 + 16 + 20 + 8 + 8 + 14 + 3 + 2 + 16;

    /// Distinguishes Panal's interface ids from those of other programs that use IPsec.
    private static final int INTERFACE_ID_PREFIX = 0x50 << 24;

    private final Netlink xfrm;
    private final KernelNotifications notifications;

    private KernelEncryption(Netlink xfrm, KernelNotifications notifications) {
        this.xfrm = xfrm;
        this.notifications = notifications;
    }

    /// What the kernel has for a network.
    ///
    /// @param tunnels the number of peers
    record InstalledState(Set<Xfrm.Association> associations, int tunnels) {
        static final InstalledState NOTHING = new InstalledState(Set.of(), 0);

        InstalledState {
            associations = Set.copyOf(associations);
        }
    }

    /// Opens the kernel's encryption for a namespace.
    ///
    /// @return empty if the kernel cannot encrypt, which is tested in a temporary namespace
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

    /// Opens the kernel's encryption for a namespace, without a test.
    public static KernelEncryption open(NetworkNamespace host) throws IOException {
        return host.enter(() -> new KernelEncryption(Netlink.xfrmHere(), KernelNotifications.ofIpsecHere()));
    }

    /// Whether any program has changed the namespace's IPsec state since the last call.
    public boolean hasChanged() throws IOException {
        return notifications.hasChanged();
    }

    /// Whether the kernel has these associations, their outbound policies, and the inbound policy.
    boolean hasAll(int vni, InstalledState installed) throws IOException {
        return Set.copyOf(Xfrm.associations(xfrm, interfaceId(vni))).containsAll(installed.associations())
                && Xfrm.countPolicies(xfrm, interfaceId(vni)) > installed.tunnels();
    }

    /// The id of a network's IPsec interface, associations and policies.
    public static int interfaceId(int vni) {
        return INTERFACE_ID_PREFIX | vni;
    }

    Netlink xfrm() {
        return xfrm;
    }

    /// Removes all associations and policies of a network. Safe to repeat.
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
