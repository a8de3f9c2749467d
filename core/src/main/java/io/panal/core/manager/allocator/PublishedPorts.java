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
    private static final int FIRST = 30000;
    private static final int LAST = 32767;

    private PublishedPorts() {}

    /// Keeps the chosen ports as long as the service needs them.
    static List<PortConfig> of(Service service, View view) {
        List<PortConfig> ports = new ArrayList<>();
        for (PortConfig requested : service.spec().ports()) {
            if (requested.publishedPort() != 0 || requested.publishMode() == PublishMode.HOST) {
                ports.add(requested);
            } else {
                ports.add(requested.publishedAt(
                        given(service, requested, ports).orElseGet(() -> free(view, requested.protocol(), ports))));
            }
        }
        return ports;
    }

    private static Optional<Integer> given(Service service, PortConfig requested, List<PortConfig> used) {
        return service.endpoint().ports().stream()
                .filter(port ->
                        port.publishedAt(0).equals(requested) && !used.contains(port) && !isNamed(service, port))
                .map(PortConfig::publishedPort)
                .findFirst();
    }

    /// Whether the service's spec itself requests this port number.
    private static boolean isNamed(Service service, PortConfig given) {
        return service.spec().ports().stream()
                .anyMatch(port -> port.publishedPort() == given.publishedPort() && port.protocol() == given.protocol());
    }

    /// @return 0 if all ports are in use; the service then shows no port and cannot be reached through one
    private static int free(View view, Protocol protocol, List<PortConfig> used) {
        for (int port = FIRST; port <= LAST; port++) {
            int candidate = port;
            boolean isUsed =
                    used.stream().anyMatch(taken -> taken.protocol() == protocol && taken.publishedPort() == candidate);
            if (!isUsed && view.servicesAt(protocol, port).isEmpty()) {
                return port;
            }
        }
        return 0;
    }

    private static final PortConfig REGISTRY =
            new PortConfig("", Protocol.TCP, 0, ClusterSpec.REGISTRY_PORT, PublishMode.INGRESS);

    /// Whether a service would use the port of the swarm's own registry.
    public static boolean isRegistrys(View view, PortConfig requested) {
        return requested.publishedPort() == REGISTRY.publishedPort()
                && requested.protocol() == REGISTRY.protocol()
                && view.cluster()
                        .flatMap(cluster -> cluster.spec().registryKeeper())
                        .isPresent();
    }

    /// The service that uses the port of the swarm's own registry.
    public static Optional<Service> inPlaceOfRegistry(View view) {
        return conflict(view.servicesAt(REGISTRY.protocol(), REGISTRY.publishedPort()).stream(), REGISTRY)
                .map(PortOwner::service);
    }

    /// A service that already uses a port, and how it publishes the port.
    public record PortOwner(Service service, PublishMode mode) {}

    /// A port that every node publishes can belong to only one service. A port that only the tasks' nodes publish
    /// may belong to several services on different nodes.
    public static Optional<PortOwner> conflict(View view, PortConfig requested, Id<Service> self) {
        if (requested.publishedPort() == 0) {
            return Optional.empty();
        }
        return conflict(
                view.servicesAt(requested.protocol(), requested.publishedPort()).stream()
                        .filter(service -> !service.id().equals(self)),
                requested);
    }

    private static Optional<PortOwner> conflict(Stream<Service> services, PortConfig requested) {
        for (Service service : services.toList()) {
            List<PortConfig> ports = new ArrayList<>(service.spec().ports());
            ports.addAll(service.endpoint().ports());
            for (PortConfig port : ports) {
                if (port.excludes(requested)) {
                    return Optional.of(new PortOwner(service, port.publishMode()));
                }
            }
        }
        return Optional.empty();
    }
}
