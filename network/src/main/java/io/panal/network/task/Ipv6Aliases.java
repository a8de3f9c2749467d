package io.panal.network.task;

import io.panal.kernel.netlink.Netlink;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.NetworkState;
import io.panal.network.plan.OverlayNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;

/// IPv6 addresses that endpoints of the ingress network have in addition to their IPv4 addresses, so that the kernel
/// can also redirect IPv6 clients to tasks.
///
/// Each node derives them from the IPv4 addresses. The managers and the Engine API do not know them.
public final class Ipv6Aliases {
    /// `fd` and the five letters of Panal.
    private static final Cidr ALIAS_RANGE = Cidr.of("fd70:616e:616c::/96");

    private static final Cidr LINK_LOCAL = Cidr.of("fe80::/64");
    private static final int FEATURE_TEST_PORT = 1;

    private final KernelSettings settings;
    private final boolean areSupported;

    private Ipv6Aliases(KernelSettings settings, boolean areSupported) {
        this.settings = settings;
        this.areSupported = areSupported;
    }

    /// Tests in a temporary namespace whether this kernel supports what the aliases need.
    ///
    /// @param replyRouting replies to IPv6 clients need [ReplyRouting#HOOK]
    public static Ipv6Aliases ofThisKernel(KernelSettings settings, ReplyRouting replyRouting) throws IOException {
        return new Ipv6Aliases(
                settings, replyRouting == ReplyRouting.HOOK && NetworkNamespace.inTemporary(Ipv6Aliases::canRelayHere));
    }

    private static boolean canRelayHere() throws IOException {
        try (Netlink netfilter = Netlink.netfilterHere()) {
            Ipv6Relay.writeTable(netfilter, FEATURE_TEST_PORT);
            return true;
        } catch (KernelException unsupported) {
            return false;
        }
    }

    /// Adds the aliases' subnets to the ingress network, if this host and that network support IPv6.
    ///
    /// @param canHaveIpv6 whether an overlay's MTU is large enough for IPv6
    public NetworkState withAliases(NetworkState state, Predicate<OverlayNetwork> canHaveIpv6) throws IOException {
        if (!areSupported || !isIpv6Enabled("all") || !isIpv6Enabled("default")) {
            return state;
        }
        return state.withOverlays(state.overlays().stream()
                .map(overlay -> overlay.ingress() && canHaveIpv6.test(overlay) ? withAliases(overlay) : overlay)
                .toList());
    }

    private boolean isIpv6Enabled(String interfaces) throws IOException {
        return settings.read("ipv6/conf/" + interfaces + "/disable_ipv6").equals(Optional.of("0"));
    }

    private static OverlayNetwork withAliases(OverlayNetwork ingress) {
        return ingress.withAdditionalSubnets(ingress.subnets().stream()
                .map(subnet -> Cidr.of(subnet.cidr()))
                .filter(subnet -> !subnet.isIpv6())
                .map(subnet -> new OverlayNetwork.Subnet(of(subnet).toString(), ""))
                .toList());
    }

    /// Whether the endpoints of an overlay have aliases.
    public static boolean hasAliases(OverlayNetwork overlay) {
        return overlay.subnets().stream()
                .anyMatch(subnet -> ALIAS_RANGE.contains(Cidr.of(subnet.cidr()).address()));
    }

    /// @param address IPv4
    public static InetAddress of(InetAddress address) {
        return ALIAS_RANGE.endingWith(address);
    }

    /// @param address an IPv4 address with its subnet's prefix
    public static Cidr of(Cidr address) {
        return new Cidr(of(address.address()), ALIAS_RANGE.prefix() + address.prefix());
    }

    /// The next hop to a node: a link-local address, which needs neither a route nor neighbour discovery.
    public static InetAddress linkLocalNextHop(InetAddress node) {
        return LINK_LOCAL.endingWith(node);
    }

    /// The first bytes of all aliases.
    static byte[] prefix() {
        return Arrays.copyOf(ALIAS_RANGE.address().getAddress(), ALIAS_RANGE.prefix() / 8);
    }
}
