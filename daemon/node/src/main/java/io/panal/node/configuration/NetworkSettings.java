package io.panal.node.configuration;

import io.panal.network.local.NetworkDefaults;
import io.panal.network.local.NetworkRequest;
import io.panal.network.plan.AddressPools;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Parses the daemon settings for host-local networks and the default bridge.
final class NetworkSettings {
    private static final int MTU_MIN = 68;
    private static final int MTU_MAX = 65_535;

    private NetworkSettings() {}

    /// Parses the daemon settings for address pools, the default bridge and default driver options.
    static NetworkDefaults defaults(Configuration configuration) throws IOException {
        Optional<Cidr> ipv6 = cidr(configuration, "fixed-cidr-v6", true);
        List<NetworkRequest.Subnet> subnets = new ArrayList<>();
        parseIpv4Subnet(configuration).ifPresent(subnets::add);
        ipv6.map(range -> new NetworkRequest.Subnet(range.network().toString(), "", "", Map.of()))
                .ifPresent(subnets::add);
        return new NetworkDefaults(
                pools(configuration.value("default-address-pools")),
                NetworkDefaults.defaultNetworkRequest(
                        traffic(configuration), ipv6.isPresent() || configuration.isOn("ipv6", false), subnets),
                parseBridgeOptions(configuration.value("default-network-opts")));
    }

    /// Parses `default-address-pools`. An empty list yields the built-in pools.
    private static AddressPools pools(JsonNode listed) throws IOException {
        List<AddressPools.Pool> pools = new ArrayList<>();
        for (JsonNode pool : listed) {
            try {
                pools.add(new AddressPools.Pool(
                        Cidr.of(pool.path("base").asString()), pool.path("size").asInt()));
            } catch (IllegalArgumentException wrong) {
                throw new IOException("default-address-pools: " + wrong.getMessage(), wrong);
            }
        }
        return pools.isEmpty() ? AddressPools.DEFAULT : new AddressPools(pools);
    }

    /// Parses the default bridge's settings `icc`, `ip-masq`, `ip` and `mtu`.
    private static NetworkDefaults.Traffic traffic(Configuration configuration) throws IOException {
        NetworkDefaults.Traffic defaults = NetworkDefaults.Traffic.DOCKER;
        int mtu = configuration.value("mtu").asInt(0);
        if (mtu != 0 && (mtu < MTU_MIN || mtu > MTU_MAX)) {
            throw new IOException("mtu: %d is not between %d and %d".formatted(mtu, MTU_MIN, MTU_MAX));
        }
        String published = configuration.text("ip").orElse(defaults.published());
        if (!published.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}")) {
            throw new IOException("ip: %s is not an IPv4 address".formatted(published));
        }
        return new NetworkDefaults.Traffic(
                configuration.isOn("icc", true),
                configuration.isOn("ip-masq", true),
                published,
                mtu == 0 ? defaults.mtu() : mtu);
    }

    /// Builds the default network's IPv4 subnet from `bip` and `fixed-cidr`. Either setting may be used alone.
    private static Optional<NetworkRequest.Subnet> parseIpv4Subnet(Configuration configuration) throws IOException {
        Optional<Cidr> bridge = cidr(configuration, "bip", false);
        Optional<Cidr> part = cidr(configuration, "fixed-cidr", false);
        if (bridge.isPresent()
                && part.isPresent()
                && !bridge.get().contains(part.get().address())) {
            throw new IOException("fixed-cidr: %s is not in the subnet of bip, %s".formatted(part.get(), bridge.get()));
        }
        return bridge.or(() -> part)
                .map(whole -> new NetworkRequest.Subnet(
                        whole.network().toString(),
                        bridge.isPresent() && part.isPresent()
                                ? part.get().network().toString()
                                : "",
                        bridge.map(address -> Cidr.formatAddress(address.address()))
                                .orElse(""),
                        Map.of()));
    }

    /// Parses the named setting as a CIDR of the required IP version; empty if unset.
    private static Optional<Cidr> cidr(Configuration configuration, String key, boolean isIpv6) throws IOException {
        Optional<String> text = configuration.text(key);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            Cidr cidr = Cidr.of(text.get());
            if (cidr.isIpv6() == isIpv6) {
                return Optional.of(cidr);
            }
        } catch (IllegalArgumentException wrong) {
            throw new IOException(
                    "%s: %s is not in CIDR notation, such as 10.1.0.1/16".formatted(key, text.get()), wrong);
        }
        throw new IOException("%s: %s has the wrong IP version".formatted(key, text.get()));
    }

    /// Parses `default-network-opts`, and rejects every driver except `bridge`.
    private static Map<String, String> parseBridgeOptions(JsonNode byDriver) throws IOException {
        for (String driver : byDriver.propertyNames()) {
            if (!driver.equals("bridge")) {
                throw new IOException(
                        "default-network-opts: %s: only the driver bridge has defaults".formatted(driver));
            }
        }
        return Configuration.toStringMap(byDriver.path("bridge"));
    }
}
