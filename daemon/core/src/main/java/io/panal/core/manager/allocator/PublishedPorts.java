package io.panal.core.manager.allocator;

import io.panal.api.model.Cluster.ClusterSpec;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.PortConfig.Protocol;
import io.panal.api.model.PortConfig.PublishMode;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.SpecLimits;
import io.panal.api.reason.ServiceCheckText;
import io.panal.core.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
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
        List<PortConfig> requested = service.spec().ports();
        if (requested.stream().noneMatch(PublishedPorts::isDynamic)) {
            return requested;
        }
        Map<PortConfig, Deque<Integer>> previous = findPreviouslyAllocated(service);
        Map<Protocol, PrimitiveIterator.OfInt> free = new EnumMap<>(Protocol.class);
        List<PortConfig> ports = new ArrayList<>();
        for (PortConfig port : requested) {
            Deque<Integer> numbers = previous.getOrDefault(port, new ArrayDeque<>(0));
            if (!isDynamic(port)) {
                ports.add(port);
            } else if (!numbers.isEmpty()) {
                ports.add(port.withPublishedPort(numbers.remove()));
            } else {
                var unused = free.computeIfAbsent(port.protocol(), protocol -> listFreePorts(view, protocol));
                // With 0, the service shows no published port and is unreachable through this entry.
                ports.add(port.withPublishedPort(unused.hasNext() ? unused.nextInt() : 0));
            }
        }
        return ports;
    }

    /// Returns whether the allocator chooses the port's number.
    private static boolean isDynamic(PortConfig port) {
        return port.publishedPort() == 0 && port.publishMode() == PublishMode.INGRESS;
    }

    /// Returns the numbers that the service already has for each dynamic entry, so that an update keeps them.
    /// Omits the numbers that the spec now requests explicitly.
    private static Map<PortConfig, Deque<Integer>> findPreviouslyAllocated(Service service) {
        Set<String> explicit = new TreeSet<>();
        service.spec().ports().forEach(port -> explicit.add(keyOf(port)));
        Map<PortConfig, Deque<Integer>> numbers = new LinkedHashMap<>();
        for (PortConfig port : service.endpoint().ports()) {
            if (port.publishedPort() != 0 && !explicit.contains(keyOf(port))) {
                numbers.computeIfAbsent(port.withPublishedPort(0), _ -> new ArrayDeque<>())
                        .add(port.publishedPort());
            }
        }
        return numbers;
    }

    private static String keyOf(PortConfig port) {
        return port.protocol().word() + port.publishedPort();
    }

    /// Returns the unused ports of the dynamic range, lowest first.
    private static PrimitiveIterator.OfInt listFreePorts(View view, Protocol protocol) {
        return IntStream.rangeClosed(DYNAMIC_PORT_MIN, DYNAMIC_PORT_MAX)
                .filter(port -> view.servicesPublishing(protocol, port).isEmpty())
                .iterator();
    }

    /// Returns why the swarm has no room for the ingress ports that a spec adds to the service `self`.
    public static Optional<String> findExcess(ServiceSpec spec, Id<Service> self, View view) {
        List<PortConfig> ports = spec.ingressPorts();
        long allocated = view.services().find(self).stream()
                .mapToLong(PublishedPorts::countAllocated)
                .sum();
        if (ports.size() <= allocated) {
            return Optional.empty();
        }
        int dynamicMax = DYNAMIC_PORT_MAX - DYNAMIC_PORT_MIN + 1;
        for (Protocol protocol : Protocol.values()) {
            long dynamic = ports.stream()
                    .filter(port -> isDynamic(port) && port.protocol() == protocol)
                    .count();
            if (dynamic > dynamicMax) {
                return Optional.of(ServiceCheckText.TOO_MANY_DYNAMIC_PORTS.format(dynamic, dynamicMax));
            }
        }
        // A service above the limit whose ports were never allocated takes no room on the nodes.
        long others = view.services().all().stream()
                .filter(other -> !other.id().equals(self))
                .mapToLong(other -> other.spec().ports().size() > SpecLimits.PORTS_MAX
                        ? countAllocated(other)
                        : countIngress(other.spec().ports()))
                .sum();
        return others + ports.size() <= SpecLimits.INGRESS_PORTS_MAX
                ? Optional.empty()
                : Optional.of(ServiceCheckText.TOO_MANY_MESH_PORTS.format(
                        ports.size(), others, SpecLimits.INGRESS_PORTS_MAX));
    }

    private static long countAllocated(Service service) {
        return countIngress(service.endpoint().ports());
    }

    private static long countIngress(List<PortConfig> ports) {
        return ports.isEmpty()
                ? 0
                : ports.stream()
                        .filter(port -> port.publishMode() == PublishMode.INGRESS)
                        .count();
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
        return new Conflicts(view, _ -> true).find(REGISTRY).map(PortOwner::service);
    }

    /// A service that already publishes a port, with the publish mode.
    public record PortOwner(Service service, PublishMode mode) {}

    /// Finds the services whose requested or allocated ports conflict with other ports. Reads each service once.
    ///
    /// An ingress port, which every node publishes, can belong to only one service. A host-mode port may belong to
    /// several services on different nodes.
    public static final class Conflicts {
        private final View view;
        /// Selects the services that count.
        private final Predicate<Service> isOther;
        /// The ports of the services that were read, by published number.
        private final Map<Id<Service>, Map<Integer, List<PortConfig>>> portsByService = new TreeMap<>();

        /// Creates a search among all services but `self`.
        public Conflicts(View view, Id<Service> self) {
            this(view, service -> !service.id().equals(self));
        }

        private Conflicts(View view, Predicate<Service> isOther) {
            this.view = view;
            this.isOther = isOther;
        }

        /// Returns the first service that conflicts with a port.
        public Optional<PortOwner> find(PortConfig requested) {
            return view.servicesPublishing(requested.protocol(), requested.publishedPort()).stream()
                    .filter(isOther)
                    .flatMap(service -> portsByService
                            .computeIfAbsent(
                                    service.id(),
                                    _ -> PortConfig.groupByNumber(Stream.concat(
                                                    service.spec().ports().stream(),
                                                    service.endpoint().ports().stream())
                                            .toList()))
                            .getOrDefault(requested.publishedPort(), List.of())
                            .stream()
                            .filter(requested::conflictsAcrossServices)
                            .map(port -> new PortOwner(service, port.publishMode())))
                    .findFirst();
        }
    }
}
