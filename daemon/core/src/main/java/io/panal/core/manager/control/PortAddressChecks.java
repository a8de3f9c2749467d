package io.panal.core.manager.control;

import io.panal.api.model.PortConfig;
import io.panal.api.model.ServiceSpec;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.core.store.View;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Validates the ports that a service publishes on a single host IP address.
final class PortAddressChecks {
    private PortAddressChecks() {}

    /// Returns an error message if an update would drop a port's host address, and so expose the port on all
    /// addresses. `docker stack deploy` and tools that rebuild a service's ports send such updates.
    static Optional<String> validateUpdate(ServiceSpec previous, ServiceSpec next) {
        Set<PortConfig> present = new LinkedHashSet<>(previous.ports());
        Set<PortConfig> kept = new LinkedHashSet<>(next.ports());
        Set<String> openedNumbers = new TreeSet<>();
        Set<String> openedTargets = new TreeSet<>();
        for (PortConfig port : next.ports()) {
            if (port.explicitAddress().isEmpty() && !present.contains(port)) {
                openedNumbers.add(formatPort(port));
                openedTargets.add(formatPort(port.withPublishedPort(0)));
            }
        }
        // A replacement has the same published number, or takes over the target port of a removed entry.
        return previous.ports().stream()
                .filter(port -> !port.address().isEmpty())
                .filter(port -> openedNumbers.contains(formatPort(port))
                        || (!kept.contains(port) && openedTargets.contains(formatPort(port.withPublishedPort(0)))))
                .findFirst()
                .map(port -> ServiceCheckText.UPDATE_WOULD_OPEN_PORT.format(
                        formatPort(port), port.address(), PortConfig.ALL_ADDRESSES));
    }

    /// Formats the published port as `80/tcp`. Uses the target port if the swarm chooses the published port.
    private static String formatPort(PortConfig port) {
        return (port.publishedPort() == 0 ? port.targetPort() : port.publishedPort()) + "/"
                + port.protocol().word();
    }

    /// Returns a warning for each host address in the ports that no node has reported. An unknown address is no
    /// error, because nodes report addresses on connecting, and may get more addresses later.
    static List<String> warnings(ServiceSpec spec, View view) {
        return spec.ports().stream()
                .map(PortConfig::address)
                .filter(address -> !address.isEmpty())
                .distinct()
                .filter(address -> view.nodes().all().stream().noneMatch(node -> node.hasAddress(address)))
                .filter(address -> view.movingAddresses().stream()
                        .noneMatch(moving -> moving.address().equals(address)))
                .map(ControlText.ADDRESS_NOT_REPORTED::format)
                .toList();
    }
}
