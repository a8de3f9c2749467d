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

/// Chooses published ports for services that leave them open, from 30000 upwards.
public final class PublishedPorts {
    private static final int DYNAMIC_PORT_MIN = 30000;
    private static final int DYNAMIC_PORT_MAX = 32767;

    private PublishedPorts() {}

    /// Keeps the chosen ports as long as the service needs them.
    static List<PortConfig> allocate(Service service, View view) {
        List<PortConfig> ports = new ArrayList<>();
        for (PortConfig requested : service.spec().ports()) {
            if (requested.publishedPort() != 0 || requested.publishMode() == PublishMode.HOST) {
                ports.add(requested);
            } else {
                ports.add(requested.withPublishedPort(
                        findPreviouslyAllocated(service, requested, ports).orElseGet(() -> findFreePort(view, requested.protocol(), ports))));
            }
        }
        return ports;
    }

    private static Optional<Integer> findPreviouslyAllocated(Service service, PortConfig requested, List<PortConfig> used) {
        return service.endpoint().ports().stream()
                .filter(port ->
                        port.withPublishedPort(0).equals(requested) && !used.contains(port) && !isExplicitlyRequested(service, port))
                .map(PortConfig::publishedPort)
                .findFirst();
    }

    /// Whether the service's spec itself requests this port number.
    private static boolean isExplicitlyRequested(Service service, PortConfig allocated) {
        return service.spec().ports().stream()
                .anyMatch(port -> port.publishedPort() == allocated.publishedPort() && port.protocol() == allocated.protocol());
    }

    /// @return 0 if all ports are in use; the service then shows no port and cannot be reached through one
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

    private static final PortConfig REGISTRY =
            new PortConfig("", Protocol.TCP, 0, ClusterSpec.REGISTRY_PORT, PublishMode.INGRESS);

    /// Whether a service would use the port of the swarm's own registry.
    public static boolean isRegistryPort(View view, PortConfig requested) {
        return requested.publishedPort() == REGISTRY.publishedPort()
                && requested.protocol() == REGISTRY.protocol()
                && view.cluster()
                        .flatMap(cluster -> cluster.spec().registryNode())
                        .isPresent();
    }

    /// The service that uses the port of the swarm's own registry.
    public static Optional<Service> findServiceOnRegistryPort(View view) {
        return findConflict(view.servicesPublishing(REGISTRY.protocol(), REGISTRY.publishedPort()).stream(), REGISTRY)
                .map(PortOwner::service);
    }

    /// A service that already uses a port, and how it publishes the port.
    public record PortOwner(Service service, PublishMode mode) {}

    /// A port that every node publishes can belong to only one service. A port that only the tasks' nodes publish
    /// may belong to several services on different nodes.
    public static Optional<PortOwner> findConflict(View view, PortConfig requested, Id<Service> self) {
        if (requested.publishedPort() == 0) {
            return Optional.empty();
        }
        return findConflict(
                view.servicesPublishing(requested.protocol(), requested.publishedPort()).stream()
                        .filter(service -> !service.id().equals(self)),
                requested);
    }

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
