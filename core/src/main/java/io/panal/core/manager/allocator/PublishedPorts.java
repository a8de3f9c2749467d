package io.panal.core.manager.allocator;

import io.panal.core.model.Cluster.ClusterSpec;
import io.panal.core.model.Id;
import io.panal.core.model.PortConfig;
import io.panal.core.model.PortConfig.Protocol;
import io.panal.core.model.PortConfig.PublishMode;
import io.panal.core.model.Service;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Allocates published ports from 30000 to 32767 to services that specify no port number, and detects port
/// conflicts.
public final class PublishedPorts {
    /// The lowest port that is assigned when a service specifies no published port number.
    private static final int DYNAMIC_PORT_MIN = 30000;
    /// The highest port that is assigned when a service specifies no published port number.
    private static final int DYNAMIC_PORT_MAX = 32767;

    private PublishedPorts() {}

    /// Returns the service's ports, with a number for each ingress port that the spec leaves open. An allocated
    /// number stays the same as long as the service needs the port.
    static List<PortConfig> allocate(Service service, View view) {
        List<PortConfig> ports = new ArrayList<>();
        for (PortConfig requested : service.spec().ports()) {
            if (requested.publishedPort() != 0 || requested.publishMode() == PublishMode.HOST) {
                ports.add(requested);
            } else {
                ports.add(requested.withPublishedPort(findPreviouslyAllocated(service, requested, ports)
                        .orElseGet(() -> findFreePort(view, requested.protocol(), ports))));
            }
        }
        return ports;
    }

    /// Returns the dynamic port that the service already has for this entry, so that an update keeps the number.
    private static Optional<Integer> findPreviouslyAllocated(
            Service service, PortConfig requested, List<PortConfig> used) {
        return service.endpoint().ports().stream()
                .filter(port -> port.withPublishedPort(0).equals(requested)
                        && !used.contains(port)
                        && !isExplicitlyRequested(service, port))
                .map(PortConfig::publishedPort)
                .findFirst();
    }

    /// Returns true if the service's spec explicitly requests this published port number and protocol.
    private static boolean isExplicitlyRequested(Service service, PortConfig allocated) {
        return service.spec().ports().stream()
                .anyMatch(port ->
                        port.publishedPort() == allocated.publishedPort() && port.protocol() == allocated.protocol());
    }

    /// Returns the lowest unused port of the dynamic range.
    ///
    /// @return 0 if all ports are in use; the service then shows no published port and is unreachable through this
    ///     port entry
    private static int findFreePort(View view, Protocol protocol, List<PortConfig> used) {
        for (int port = DYNAMIC_PORT_MIN; port <= DYNAMIC_PORT_MAX; port++) {
            int candidate = port;
            boolean isUsed =
                    used.stream().anyMatch(taken -> taken.protocol() == protocol && taken.publishedPort() == candidate);
            if (!isUsed && view.servicesPublishing(protocol, port).isEmpty()) {
                return port;
            }
        }
        return 0;
    }

    /// The ingress port of the swarm's built-in image registry, for conflict checks.
    private static final PortConfig REGISTRY =
            new PortConfig("", Protocol.TCP, 0, ClusterSpec.REGISTRY_PORT, PublishMode.INGRESS);

    /// Returns true if the swarm's built-in registry is enabled and occupies the requested port.
    public static boolean isRegistryPort(View view, PortConfig requested) {
        return requested.publishedPort() == REGISTRY.publishedPort()
                && requested.protocol() == REGISTRY.protocol()
                && view.cluster()
                        .flatMap(cluster -> cluster.spec().registryNode())
                        .isPresent();
    }

    /// Returns the service that publishes the port that the swarm's built-in registry needs.
    public static Optional<Service> findServiceOnRegistryPort(View view) {
        return findConflict(view.servicesPublishing(REGISTRY.protocol(), REGISTRY.publishedPort()).stream(), REGISTRY)
                .map(PortOwner::service);
    }

    /// A service that already publishes a port, with the publish mode.
    public record PortOwner(Service service, PublishMode mode) {}

    /// Returns a service other than `self` whose published port conflicts with the requested port.
    ///
    /// An ingress port, which every node publishes, can belong to only one service. A host-mode port may belong to
    /// several services on different nodes.
    public static Optional<PortOwner> findConflict(View view, PortConfig requested, Id<Service> self) {
        if (requested.publishedPort() == 0) {
            return Optional.empty();
        }
        return findConflict(
                view.servicesPublishing(requested.protocol(), requested.publishedPort()).stream()
                        .filter(service -> !service.id().equals(self)),
                requested);
    }

    /// Returns the first service whose requested or allocated ports conflict with a port.
    private static Optional<PortOwner> findConflict(Stream<Service> services, PortConfig requested) {
        for (Service service : services.toList()) {
            List<PortConfig> ports = new ArrayList<>(service.spec().ports());
            ports.addAll(service.endpoint().ports());
            for (PortConfig port : ports) {
                if (port.conflictsAcrossServices(requested)) {
                    return Optional.of(new PortOwner(service, port.publishMode()));
                }
            }
        }
        return Optional.empty();
    }
}
