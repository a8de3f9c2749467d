package io.panal.node.engine.networks;

import io.panal.api.host.CreateNetwork;
import io.panal.api.model.OptionKeys;
import io.panal.http.HttpRefusal;
import java.util.List;

/// Validates the request body of `POST /networks/create`.
final class NetworkBodies {
    /// The drivers of the predefined networks `host` and `none`, with which users cannot create networks.
    private static final List<String> SINGLE_INSTANCE_DRIVERS = List.of("host", "null");
    /// The network drivers that attach containers directly to a host interface.
    private static final List<String> HOST_INTERFACE_DRIVERS = List.of("macvlan", "ipvlan");

    private NetworkBodies() {}

    /// Rejects the options that a local network cannot have: ingress, and unsupported network or IPAM drivers.
    ///
    /// @throws HttpRefusal with dockerd's message
    static void validateLocal(CreateNetwork body) throws HttpRefusal {
        rejectUnsupportedDriver(body.configOnly() ? "" : body.driver());
        if (body.kind().ingress()) {
            throw new HttpRefusal(403, "Ingress network can only be global scope network");
        }
        String ipam = body.ipam().map(CreateNetwork.Ipam::driver).orElse("");
        if (!ipam.isEmpty() && !ipam.equals("default")) {
            throw new HttpRefusal(404, "plugin \"%s\" not found".formatted(ipam));
        }
    }

    /// Validates the options that local and swarm networks have in common: the IP families and `--config-only`.
    static void validateCommon(CreateNetwork body) throws HttpRefusal {
        boolean hasIpv4 = body.kind().enableIpv4().orElse(true);
        if (!hasIpv4 && !body.kind().enableIpv6().orElse(body.options().containsKey(OptionKeys.ENABLE_IPV6))) {
            throw new HttpRefusal(400, "IPv4 or IPv6 must be enabled");
        }
        if (!hasIpv4 && body.driver().equals("overlay")) {
            throw new HttpRefusal(400, "IPv4 must be enabled for an overlay network: leave out --ipv4=false");
        }
        if (body.configOnly() && (body.kind().ingress() || !List.of("", "local").contains(body.scope()))) {
            throw new HttpRefusal(
                    403,
                    "configuration network can only contain network specific fields. Network operator fields like [ ingress | internal | attachable | scope ] are not supported.");
        }
    }

    private static void rejectUnsupportedDriver(String driver) throws HttpRefusal {
        if (SINGLE_INSTANCE_DRIVERS.contains(driver)) {
            throw new HttpRefusal(403, "only one instance of \"%s\" network is allowed".formatted(driver));
        }
        if (!driver.isEmpty() && !driver.equals("bridge") && !HOST_INTERFACE_DRIVERS.contains(driver)) {
            throw new HttpRefusal(404, "plugin \"%s\" not found".formatted(driver));
        }
    }
}
