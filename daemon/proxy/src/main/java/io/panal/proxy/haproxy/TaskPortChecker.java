package io.panal.proxy.haproxy;

import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Route;
import io.panal.api.model.RouteRule;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RouteText;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.TrafficReport;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Deadline;
import io.panal.network.dataplane.Dataplane;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds this node's ready tasks that do not listen on their routed or published ports. Thread-safe.
///
/// Without a health check such a task counts as ready, so only its clients would notice a wrong port in the label.
final class TaskPortChecker {
    private static final int CONNECT_TIMEOUT_MILLIS = 200;
    /// The maximum number of listening ports in a warning, and of published ports to probe for a task.
    private static final int PORTS_SHOWN_MAX = 5;

    /// The highest port that is shown when a message lists a task's listening ports. The limit hides the daemon's
    /// own relay for IPv6 clients, which listens on a very high port in each task.
    private static final int LAST_PORT_SHOWN = 65_000;

    /// The time that a newly seen task has to listen on a published port before a warning.
    private static final Duration START_GRACE = Duration.ofSeconds(29);

    /// Locates the network namespaces of this node's tasks.
    private final Dataplane dataplane;

    /// Caches the task ports that were found open. A dashboard polls every few seconds, so these ports are not
    /// checked again.
    private Set<TaskPort> listening = Set.of();

    /// The deadline by which each task with published ports must listen, by task name; empty once the task has
    /// listened.
    private Map<String, Optional<Deadline>> listenDeadlines = Map.of();

    /// A TCP port of a task, as the key for the results of port checks.
    ///
    /// @param task the task's ID
    private record TaskPort(String task, int port) {}

    TaskPortChecker(Dataplane dataplane) {
        this.dataplane = dataplane;
    }

    /// Finds the routes for which a ready local task does not listen on the route's port, or on the port for
    /// forward authentication.
    ///
    /// @return a message about the first such task, by route name
    Map<String, String> findClosedRoutePorts(NetworkOrders orders) {
        return checkRoutePorts(orders).byRoute();
    }

    /// The result of checking the ports of all routes.
    ///
    /// @param byRoute a message about the first task that does not listen, by route name
    /// @param byTask an entry for each closed port of each task
    record ClosedPorts(Map<String, String> byRoute, List<TrafficReport.ClosedPort> byTask) {}

    /// Checks the routed ports of the ready local tasks, except ports that were found open before.
    synchronized ClosedPorts checkRoutePorts(NetworkOrders orders) {
        Map<String, String> closed = new TreeMap<>();
        Map<TaskPort, Optional<TrafficReport.ClosedPort>> reasons = new HashMap<>();
        List<NetworkOrders.BalancedService> services = Sites.proxiedServices(orders);
        for (NetworkOrders.BalancedService service : services) {
            for (NetworkOrders.Backend task : service.backends()) {
                if (dataplane.findSandbox(id(task)).isEmpty()) {
                    continue;
                }
                IntFunction<Optional<String>> reason = port -> reasons.computeIfAbsent(
                                new TaskPort(id(task), port),
                                taskPort -> listening.contains(taskPort)
                                        ? Optional.empty()
                                        : describeIfClosed(task, port, RouteText.OTHER_PORT))
                        .map(TrafficReport.ClosedPort::message);
                for (Route route : service.routes()) {
                    reason.apply(task.port(route)).ifPresent(text -> closed.putIfAbsent(route.name(), text));
                }
                for (int port : service.authPorts()) {
                    reason.apply(port)
                            .ifPresent(text -> routesAuthenticatedBy(services, service.name(), port)
                                    .forEach(route -> closed.putIfAbsent(route.name(), text)));
                }
            }
        }
        var result = new ClosedPorts(
                closed, reasons.values().stream().flatMap(Optional::stream).toList());
        reasons.values().removeIf(Optional::isPresent);
        listening = reasons.keySet();
        return result;
    }

    /// Returns a warning for each service with a ready local task that refuses connections on all published ports.
    /// A single closed port does not count, because many services publish an unused port.
    synchronized List<Condition> findClosedPublishedPorts(NetworkOrders orders) {
        Map<String, Condition> found = new TreeMap<>();
        Map<String, Optional<Deadline>> next = new HashMap<>();
        for (NetworkOrders.Overlay overlay : orders.overlays()) {
            for (NetworkOrders.BalancedService service :
                    overlay.ingress() ? overlay.services() : List.<NetworkOrders.BalancedService>of()) {
                checkPublishedPorts(service, next)
                        .ifPresent(cause -> found.put(
                                service.name(),
                                Condition.warning(Condition.Kind.SERVICES, cause, Remedy.CORRECT_TARGET.text())
                                        .aboutService(service.name(), "port")));
            }
        }
        listenDeadlines = next;
        return List.copyOf(found.values());
    }

    /// Checks that a service's tasks on this node listen on a published TCP port. Returns a message about the
    /// first task that refuses connections on all such ports, once the startup grace period has passed.
    ///
    /// @param next the map that receives each task's deadline for the next check
    private Optional<String> checkPublishedPorts(
            NetworkOrders.BalancedService service, Map<String, Optional<Deadline>> next) {
        Optional<String> cause = Optional.empty();
        if (service.ports().isEmpty()
                || service.ports().stream().anyMatch(port -> port.protocol() != PortConfig.Protocol.TCP)) {
            return cause;
        }
        for (NetworkOrders.Backend task : service.backends()) {
            if (task.lacksPorts() || dataplane.findSandbox(id(task)).isEmpty()) {
                continue;
            }
            Optional<Deadline> due =
                    listenDeadlines.getOrDefault(task.name(), Optional.of(Deadline.after(START_GRACE)));
            if (cause.isEmpty() && due.filter(Deadline::isOver).isPresent()) {
                cause = describeIfAllClosed(task, service.ports());
                due = cause.isEmpty() ? Optional.empty() : due;
            }
            next.put(task.name(), due);
        }
        return cause;
    }

    /// Returns a message if the task refuses connections on all given ports. More than [#PORTS_SHOWN_MAX] ports,
    /// such as a range, are not probed, because that would take long.
    private Optional<String> describeIfAllClosed(NetworkOrders.Backend task, List<PortConfig> ports) {
        return ports.size() <= PORTS_SHOWN_MAX
                        && ports.stream()
                                .skip(1)
                                .allMatch(port -> describeIfClosed(task, port.targetPort(), RouteText.OTHER_TARGET_PORT)
                                        .isPresent())
                ? describeIfClosed(task, ports.getFirst().targetPort(), RouteText.OTHER_TARGET_PORT)
                        .map(TrafficReport.ClosedPort::message)
                : Optional.empty();
    }

    /// Returns the routes that use the given service and port for forward authentication.
    private static Stream<Route> routesAuthenticatedBy(
            List<NetworkOrders.BalancedService> all, String service, int port) {
        return all.stream()
                .flatMap(balanced -> balanced.routes().stream())
                .filter(route -> route.rules().stream()
                        .anyMatch(rule -> rule instanceof RouteRule.ForwardAuth auth
                                && auth.service().equals(service)
                                && auth.port() == port));
    }

    /// Extracts the task ID, which follows the last dot of the task's name.
    private static String id(NetworkOrders.Backend task) {
        return task.name().substring(task.name().lastIndexOf('.') + 1);
    }

    /// Returns a message that names the task's listening ports if `port` is closed, or empty if the port is open
    /// or the task has exited.
    ///
    /// @param otherPort the reason for a task that listens on other ports
    private Optional<TrafficReport.ClosedPort> describeIfClosed(
            NetworkOrders.Backend task, int port, ReasonKind otherPort) {
        try (TcpSockets sockets = TcpSockets.open(new NetworkNamespace(dataplane.namespace(id(task))))) {
            Set<Integer> ports = sockets.listeningPorts();
            if (ports.contains(port) || !refusesConnection(task.ip(), port)) {
                return Optional.empty();
            }
            String name = task.name().substring(0, task.name().lastIndexOf('.'));
            String portList = ports.stream()
                    .filter(number -> number <= LAST_PORT_SHOWN)
                    .sorted()
                    .limit(PORTS_SHOWN_MAX)
                    .map(String::valueOf)
                    .collect(Collectors.joining(","));
            return Optional.of(new TrafficReport.ClosedPort(
                    new Id<>(id(task)),
                    port,
                    !portList.isEmpty(),
                    portList.isEmpty()
                            ? RouteText.NOT_LISTENING.format(name, port)
                            : otherPort.format(name, portList, port)));
        } catch (IOException _) {
            // The task has just ended.
            return Optional.empty();
        }
    }

    /// Confirms that a task does not serve a port, by testing whether a TCP connection is refused. A missing
    /// listening socket is no proof, because the task's own nf_tables rules may redirect the port.
    private static boolean refusesConnection(String address, int port) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (ConnectException _) {
            return true;
        }
    }
}
