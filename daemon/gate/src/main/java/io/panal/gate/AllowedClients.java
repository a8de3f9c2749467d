package io.panal.gate;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.panal.api.model.Dashboard;
import io.panal.api.model.User;
import io.panal.core.store.View;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/// Applies the dashboard's `--allow` to the port for users, where it holds for the keys of `panal login`.
final class AllowedClients {
    private AllowedClients() {}

    /// Returns whether a client may connect. A key file works from everywhere, so it opens the port to all.
    static boolean mayConnect(InetAddress client, View view) {
        return mayUseLogin(client, view) || view.users().all().stream().anyMatch(User::hasKey);
    }

    /// Returns whether a key of `panal login` works from an address.
    static boolean mayUseLogin(InetAddress client, View view) {
        List<String> allowed = view.dashboard().map(Dashboard::allowed).orElse(List.of());
        return allowed.isEmpty() || allowed.stream().anyMatch(network -> contains(network, client));
    }

    private static boolean contains(String network, InetAddress client) {
        String[] parts = network.split("/", 2);
        InetAddress address = InetAddress.ofLiteral(parts[0]);
        int prefix = parts.length == 2 ? Integer.parseInt(parts[1]) : address.getAddress().length * Byte.SIZE;
        return new IpSubnetFilterRule(address, prefix, IpFilterRuleType.ACCEPT)
                .matches(new InetSocketAddress(client, 0));
    }
}
