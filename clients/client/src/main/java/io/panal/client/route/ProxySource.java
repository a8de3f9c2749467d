package io.panal.client.route;

import io.panal.client.view.NetworkView;
import java.util.Collection;
import java.util.List;

/// Describes the source addresses from which Panal's proxy reaches an application, for the application's list of
/// trusted proxies.
public final class ProxySource {
    private ProxySource() {}

    /// Returns a note that names the ingress subnets. A user who replaces Traefik must add these subnets to the
    /// application's trusted proxies.
    ///
    /// @param networks the networks of Panal's swarm; empty if unknown
    public static String describe(Collection<NetworkView> networks) {
        List<String> subnets = networks.stream()
                .filter(network -> network.isIngress())
                .flatMap(network -> network.subnets().stream())
                .map(range -> range.subnet())
                .toList();
        String range = subnets.isEmpty()
                ? "the subnets that `panal network inspect ingress` shows in Panal's swarm"
                : String.join(" and ", subnets);
        return "requests come from Panal's ingress network instead of Traefik's network: if an application lists its trusted proxies, add "
                + range;
    }
}
