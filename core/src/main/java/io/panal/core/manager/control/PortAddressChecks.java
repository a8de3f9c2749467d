package io.panal.core.manager.control;

import io.panal.core.model.PortConfig;
import io.panal.core.model.ServiceSpec;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Checks the ports that a service publishes on one address.
final class PortAddressChecks {
    private PortAddressChecks() {}

    /// Refuses an update that loses a port's address, as those of `docker stack deploy` and of tools that rebuild a
    /// service's ports do.
    static Optional<String> validateUpdate(ServiceSpec previous, ServiceSpec next) {
        return previous.ports().stream()
                .filter(port -> !port.address().isEmpty()
                        && next.ports().stream().anyMatch(published -> removesAddressLimit(published, port, previous, next)))
                .findFirst()
                .map(port -> ("port %s is published only on %s, and this update would open it on all addresses: to keep"
                                + " the address, use `panal stack deploy` or `panal service update`; to open the port,"
                                + " give them the address %s, or remove the port first")
                        .formatted(formatPort(port), port.address(), PortConfig.ALL_ADDRESSES));
    }

    /// A port takes the place of another if it has its number, or its target while the other one is removed.
    private static boolean removesAddressLimit(PortConfig port, PortConfig limited, ServiceSpec previous, ServiceSpec next) {
        boolean isMoved = port.targetPort() == limited.targetPort()
                && port.protocol() == limited.protocol()
                && !next.ports().contains(limited);
        return port.explicitAddress().isEmpty()
                && (isMoved || formatPort(port).equals(formatPort(limited)))
                && !previous.ports().contains(port);
    }

    /// The published port, or the target of one whose number the swarm chooses.
    private static String formatPort(PortConfig port) {
        return (port.publishedPort() == 0 ? port.targetPort() : port.publishedPort()) + "/"
                + port.protocol().word();
    }

    /// Only warnings, because nodes report their addresses when they connect, and may get others later.
    static List<String> warnings(ServiceSpec spec, View view) {
        return spec.ports().stream()
                .map(PortConfig::address)
                .filter(address -> !address.isEmpty())
                .distinct()
                .filter(address -> view.nodes().all().stream().noneMatch(node -> node.hasAddress(address)))
                .filter(address -> view.movingAddresses().stream()
                        .noneMatch(moving -> moving.address().equals(address)))
                .map("no node has reported the address %s: ports on it work only on a node that has it"::formatted)
                .toList();
    }
}
