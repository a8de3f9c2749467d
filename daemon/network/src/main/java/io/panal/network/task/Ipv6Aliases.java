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
    /// The unique local IPv6 range for the addresses that are derived from tasks' IPv4 addresses (aliases). The
    /// prefix is `fd` followed by the ASCII codes of "panal".
    private static final Cidr ALIAS_RANGE = Cidr.of("fd70:616e:616c::/96");

    /// The IPv6 range from which the tasks' next-hop addresses are derived.
    private static final Cidr LINK_LOCAL = Cidr.of("fe80::/64");
    /// A dummy port for testing whether the kernel accepts the IPv6 redirect rules.
    private static final int FEATURE_TEST_PORT = 1;

    /// Reads the sysctls that show whether the host has IPv6 enabled.
    private final KernelSettings settings;
    /// Indicates that the kernel has the nftables features for redirecting IPv6 clients to tasks.
    private final boolean areSupported;

    private Ipv6Aliases(KernelSettings settings, boolean areSupported) {
        this.settings = settings;
        this.areSupported = areSupported;
    }

    /// Creates an instance after testing whether this kernel can redirect IPv6 clients of published ports to
    /// tasks. The test runs in a temporary namespace.
    ///
    /// @param replyRouting the kernel's mechanism for routing replies; replies to IPv6 clients need
    ///     [ReplyRouting#HOOK]
    public static Ipv6Aliases ofThisKernel(KernelSettings settings, ReplyRouting replyRouting) throws IOException {
        return new Ipv6Aliases(
                settings, replyRouting == ReplyRouting.HOOK && NetworkNamespace.inTemporary(Ipv6Aliases::canRelayHere));
    }

    /// Tests in the calling thread's namespace whether the kernel accepts the nftables rules of the IPv6-to-IPv4
    /// relay.
    private static boolean canRelayHere() throws IOException {
        try (Netlink netfilter = Netlink.netfilterHere()) {
            Ipv6Relay.writeTable(netfilter, FEATURE_TEST_PORT);
            return true;
        } catch (KernelException unsupported) {
            return false;
        }
    }

    /// Adds IPv6 subnets to the ingress network, so that the kernel can redirect IPv6 clients to tasks. Returns
    /// the state unchanged unless both this host and that network support IPv6.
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

    /// Returns whether the sysctl `disable_ipv6` is 0; `interfaces` is `all` or `default`.
    private boolean isIpv6Enabled(String interfaces) throws IOException {
        return settings.read("ipv6/conf/" + interfaces + "/disable_ipv6").equals(Optional.of("0"));
    }

    /// Returns the ingress network with a derived IPv6 subnet added for each IPv4 subnet.
    private static OverlayNetwork withAliases(OverlayNetwork ingress) {
        return ingress.withAdditionalSubnets(ingress.subnets().stream()
                .map(subnet -> Cidr.of(subnet.cidr()))
                .filter(subnet -> !subnet.isIpv6())
                .map(subnet -> new OverlayNetwork.Subnet(of(subnet).toString(), ""))
                .toList());
    }

    /// Returns whether each IPv4 endpoint of an overlay also gets a derived IPv6 address, through which IPv6
    /// clients reach tasks.
    public static boolean hasAliases(OverlayNetwork overlay) {
        return overlay.subnets().stream()
                .anyMatch(subnet -> ALIAS_RANGE.contains(Cidr.of(subnet.cidr()).address()));
    }

    /// Returns the additional IPv6 address (alias) under which IPv6 clients reach an IPv4 endpoint. The alias ends
    /// with the four bytes of the IPv4 address.
    public static InetAddress of(InetAddress address) {
        return ALIAS_RANGE.endingWith(address);
    }

    /// Derives the IPv6 address at which IPv6 clients reach an IPv4 endpoint of the ingress network. The prefix
    /// length increases by 96.
    public static Cidr of(Cidr address) {
        return new Cidr(of(address.address()), ALIAS_RANGE.prefix() + address.prefix());
    }

    /// Returns the IPv6 next hop for a node's IPv4 address. The result is link-local, and needs neither a route
    /// nor neighbour discovery.
    public static InetAddress linkLocalNextHop(InetAddress node) {
        return LINK_LOCAL.endingWith(node);
    }

    /// Returns the 12-byte prefix of the IPv6 addresses that are derived from the ingress network's IPv4
    /// addresses.
    static byte[] prefix() {
        return Arrays.copyOf(ALIAS_RANGE.address().getAddress(), ALIAS_RANGE.prefix() / 8);
    }
}
