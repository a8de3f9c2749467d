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

/// Derives an additional IPv6 address, the alias, for each IPv4 endpoint of the ingress network, so that the
/// kernel can also redirect IPv6 clients to tasks.
///
/// Each node computes the aliases locally. Aliases appear neither in the managers' state nor in the Engine API.
public final class Ipv6Aliases {
    /// The unique local range of all aliases: `fd` followed by the ASCII codes of "panal".
    private static final Cidr ALIAS_RANGE = Cidr.of("fd70:616e:616c::/96");

    private static final Cidr LINK_LOCAL = Cidr.of("fe80::/64");
    private static final int FEATURE_TEST_PORT = 1;

    private final KernelSettings settings;
    private final boolean areSupported;

    private Ipv6Aliases(KernelSettings settings, boolean areSupported) {
        this.settings = settings;
        this.areSupported = areSupported;
    }

    /// Creates an instance after testing, in a temporary namespace, whether the kernel supports IPv6 aliases.
    ///
    /// @param replyRouting the kernel's reply routing; replies to IPv6 clients need [ReplyRouting#HOOK]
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

    /// Returns the state with the alias subnets added to the ingress network, if both this host and that network
    /// support IPv6.
    ///
    /// @param canHaveIpv6 the test whether an overlay's MTU is large enough for IPv6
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

    /// Returns whether the endpoints of an overlay have IPv6 aliases.
    public static boolean hasAliases(OverlayNetwork overlay) {
        return overlay.subnets().stream()
                .anyMatch(subnet -> ALIAS_RANGE.contains(Cidr.of(subnet.cidr()).address()));
    }

    /// Returns the IPv6 alias of an IPv4 address, which is embedded in the last four bytes.
    public static InetAddress of(InetAddress address) {
        return ALIAS_RANGE.endingWith(address);
    }

    /// Returns the IPv6 alias of an IPv4 address, with the prefix length increased by 96.
    public static Cidr of(Cidr address) {
        return new Cidr(of(address.address()), ALIAS_RANGE.prefix() + address.prefix());
    }

    /// Returns the IPv6 next hop for a node's IPv4 address. The result is link-local, and needs neither a route
    /// nor neighbour discovery.
    public static InetAddress linkLocalNextHop(InetAddress node) {
        return LINK_LOCAL.endingWith(node);
    }

    /// Returns the first 12 bytes, which all IPv6 aliases share.
    static byte[] prefix() {
        return Arrays.copyOf(ALIAS_RANGE.address().getAddress(), ALIAS_RANGE.prefix() / 8);
    }
}
