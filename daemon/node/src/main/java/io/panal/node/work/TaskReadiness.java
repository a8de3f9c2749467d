package io.panal.node.work;

import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Route;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.NetworkOrders.Backend;
import io.panal.core.agent.NetworkOrders.BalancedService;
import io.panal.core.agent.NetworkOrders.Overlay;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Deadline;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// Decides when a task without a health check is ready for clients: once the task listens on the ports on which
/// other tasks of the service accept connections.
///
/// A program may need seconds to start listening. Clients routed to the task earlier would be refused, although
/// other tasks could serve. If no other task accepts connections, the task counts as running immediately, unless
/// the proxy holds requests for the service, or a route's port is changing.
final class TaskReadiness {
    /// The longest wait for a new task to listen on the service's ports. Afterwards the task counts as running
    /// anyway, as in Docker, because the program may never listen.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The initial delay between checks of a new task's listening ports.
    private static final Duration POLL_INTERVAL_MIN = Duration.ofMillis(5);
    /// The longest delay between checks of a new task's listening ports.
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(100);
    /// The time limit for probing a port of another task of the service.
    private static final int CONNECT_TIMEOUT_MILLIS = 200;

    /// Limits the probed ports, because each port of a large range could take the whole time limit.
    private static final int PROBED_PORTS_MAX = 64;

    /// The new task's network namespace, in which the listening sockets are read.
    private final NetworkNamespace namespace;
    /// The TCP ports on which the task must listen to count as ready.
    private final Set<Integer> ports;

    private TaskReadiness(NetworkNamespace namespace, Set<Integer> ports) {
        this.namespace = namespace;
        this.ports = Set.copyOf(ports);
    }

    /// Determines the ports on which a new task must listen, by probing another task of the service.
    ///
    /// @param namespace the task's own network namespace
    /// @param exposed the TCP ports that the image exposes, for a service without published ports
    /// @param isAwaited whether the proxy holds requests for a port
    static TaskReadiness of(
            Id<Task> task,
            Id<Service> service,
            NetworkNamespace namespace,
            NetworkOrders orders,
            Set<Integer> exposed,
            IntPredicate isAwaited)
            throws IOException {
        Set<Integer> requiredPorts = orders.overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .filter(balanced -> balanced.id().equals(service))
                .flatMap(balanced -> balanced.routes().stream()
                        .filter(route -> balanced.maySleep()
                                || isAwaited.test(route.port())
                                || balanced.backends().stream().anyMatch(other -> other.port(route) != route.port())))
                .map(Route::port)
                .collect(Collectors.toCollection(HashSet::new));
        orders.overlays().stream()
                .flatMap(overlay -> overlay.services().stream())
                .filter(balanced -> balanced.id().equals(service))
                .flatMap(balanced -> balanced.authPorts().stream())
                .filter(isAwaited::test)
                .forEach(requiredPorts::add);
        for (InetSocketAddress other : siblingAddresses(task, service, orders, exposed)) {
            // In the ingress network only nodes reach a task.
            if (acceptsConnections(isInIngress(other, orders) ? NetworkNamespace.ofProcess() : namespace, other)) {
                requiredPorts.add(other.getPort());
            }
        }
        return new TaskReadiness(namespace, requiredPorts);
    }

    /// Returns the socket addresses to probe on another task of the service, to learn on which ports the new task
    /// should listen.
    static List<InetSocketAddress> siblingAddresses(
            Id<Task> task, Id<Service> service, NetworkOrders orders, Set<Integer> exposed) {
        List<InetSocketAddress> inside = new ArrayList<>();
        for (Overlay overlay : orders.overlays()) {
            Optional<BalancedService> known = overlay.services().stream()
                    .filter(balanced -> balanced.id().equals(service))
                    .findFirst();
            Optional<Backend> other = known.stream()
                    .flatMap(balanced -> balanced.backends().stream())
                    .filter(backend -> !backend.name().endsWith("." + task))
                    .findFirst();
            if (other.isPresent()) {
                Set<Integer> published = tcpTargetPorts(known.get());
                Set<Integer> candidatePorts = overlay.ingress() ? published : exposed;
                List<InetSocketAddress> addresses = candidatePorts.stream()
                        .sorted()
                        .limit(PROBED_PORTS_MAX)
                        .map(port -> new InetSocketAddress(other.get().ip(), port))
                        .toList();
                if (overlay.ingress() && !addresses.isEmpty()) {
                    return addresses;
                }
                inside = inside.isEmpty() ? new ArrayList<>(addresses) : inside;
            }
        }
        return inside;
    }

    /// Returns whether an address lies in a subnet of the ingress network.
    private static boolean isInIngress(InetSocketAddress place, NetworkOrders orders) {
        return orders.overlays().stream()
                .filter(Overlay::ingress)
                .flatMap(overlay -> overlay.subnets().stream())
                .anyMatch(subnet -> Cidr.of(subnet.subnet()).contains(place.getAddress()));
    }

    /// Returns a service's TCP container ports behind published ports, HTTP routes and authentication checks.
    private static Set<Integer> tcpTargetPorts(BalancedService service) {
        Set<Integer> ports = new HashSet<>(service.authPorts());
        service.ports().stream()
                .filter(port -> port.protocol() == PortConfig.Protocol.TCP)
                .forEach(port -> ports.add(port.targetPort()));
        service.routes().forEach(route -> ports.add(route.port()));
        return ports;
    }

    private static boolean acceptsConnections(NetworkNamespace from, InetSocketAddress place) {
        try (SocketChannel channel = from.enter(SocketChannel::open)) {
            channel.socket().connect(place, CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /// Returns whether the task does not yet listen on all required ports.
    boolean isPending() throws IOException {
        if (ports.isEmpty()) {
            return false;
        }
        try (TcpSockets sockets = TcpSockets.open(namespace)) {
            return !sockets.listeningPorts().containsAll(ports);
        }
    }

    /// Waits until the task listens on all required ports. Also returns if the task exits, on timeout, or on an
    /// interrupt.
    void await(BooleanSupplier isRunning) throws IOException {
        Deadline end = Deadline.after(TIMEOUT);
        Duration pause = POLL_INTERVAL_MIN;
        try (TcpSockets sockets = TcpSockets.open(namespace)) {
            while (!sockets.listeningPorts().containsAll(ports)
                    && isRunning.getAsBoolean()
                    && !end.isOver()
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(pause.toNanos());
                pause = pause.multipliedBy(2).compareTo(POLL_INTERVAL_MAX) < 0
                        ? pause.multipliedBy(2)
                        : POLL_INTERVAL_MAX;
            }
        }
    }
}
