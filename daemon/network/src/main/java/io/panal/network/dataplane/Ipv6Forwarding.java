package io.panal.network.dataplane;

import io.panal.kernel.netlink.Links;
import io.panal.kernel.netlink.Netlink;
import io.panal.network.task.Deviations;
import io.panal.network.task.KernelSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Enables IPv6 forwarding on this host without losing the default route.
///
/// A forwarding host ignores router advertisements by default. So each interface that accepts advertisements is
/// first switched to `accept_ra=2`, as are interfaces that appear later.
final class Ipv6Forwarding {
    /// The sysctl that enables IPv6 forwarding on all interfaces.
    static final KernelSettings.Setting FORWARDING = new KernelSettings.Setting("ipv6/conf/all/forwarding", "1");
    /// The `accept_ra` value that ignores router advertisements once forwarding is enabled.
    private static final String ACCEPT_RA_UNLESS_FORWARDING = "1";
    /// The `accept_ra` value that accepts router advertisements even with forwarding enabled.
    private static final String ACCEPT_RA_ALWAYS = "2";

    /// The rtnetlink socket with which the host's interfaces are listed.
    private final Netlink host;
    /// Sets the host's sysctls, and saves the previous values.
    private final KernelSettings settings;

    Ipv6Forwarding(Netlink host, KernelSettings settings) {
        this.host = host;
        this.settings = settings;
    }

    /// Enables IPv6 forwarding, after ensuring that the host's interfaces keep accepting router advertisements.
    void reconcile(Deviations findings) throws IOException {
        if (findings.shouldRepair()
                && (findings.isDeep() || settings.read(FORWARDING.name()).equals(Optional.of("0")))) {
            settings.writeRestorably(acceptRaSysctls());
        }
        settings.reconcile(List.of(FORWARDING), true, findings);
    }

    /// Returns `accept_ra=2` for each interface that has `accept_ra=1`. Skips bridge ports, and skips Panal's
    /// interfaces because containers are not routers.
    private List<KernelSettings.Setting> acceptRaSysctls() throws IOException {
        List<KernelSettings.Setting> accepting = new ArrayList<>();
        for (Links.Link link : Links.list(host)) {
            String name = "ipv6/conf/" + link.name() + "/accept_ra";
            if (link.master() == 0
                    && !link.alias().startsWith(BridgeDevice.ALIAS_PREFIX)
                    && settings.read(name).equals(Optional.of(ACCEPT_RA_UNLESS_FORWARDING))) {
                accepting.add(new KernelSettings.Setting(name, ACCEPT_RA_ALWAYS));
            }
        }
        return accepting;
    }
}
