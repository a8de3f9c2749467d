package io.panal.proxy.haproxy;

import io.panal.core.agent.NetworkOrders;
import io.panal.core.model.Route;
import io.panal.core.model.RouteRule;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.dataplane.Dataplane;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds this node's ready tasks that do not listen on their routes' ports. Safe for concurrent use.
///
/// Without a health check such a task counts as ready, so only its clients would notice a wrong port in the label.
final class TaskPorts {
    private static final int RESPONSE_MILLIS = 200;
    private static final int PORTS_SHOWN_MAX = 5;

    /// The daemon's relay for IPv6 clients listens in each task too, on one of the highest ports.
    private static final int LAST_PORT_SHOWN = 65_000;

    private final Dataplane dataplane;

    /// A dashboard asks every few seconds, so a task that has listened once is not looked at again.
    private Set<TaskPort> listening = Set.of();

    private record TaskPort(String task, int port) {}

    TaskPorts(Dataplane dataplane) {
        this.dataplane = dataplane;
    }

    /// @return by the name of a route, a sentence about one of its tasks
    synchronized Map<String, String> closed(NetworkOrders orders) {
        Map<String, String> closed = new TreeMap<>();
        Map<TaskPort, Optional<String>> reasons = new HashMap<>();
        List<NetworkOrders.Balanced> services = Sites.routed(orders);
        for (NetworkOrders.Balanced service : services) {
            for (NetworkOrders.Backend task : service.backends()) {
                if (dataplane.attached(id(task)).isEmpty()) {
                    continue;
                }
                IntFunction<Optional<String>> reason = port -> reasons.computeIfAbsent(
                        new TaskPort(id(task), port),
                        taskPort -> listening.contains(taskPort) ? Optional.empty() : reason(task, port));
                for (Route route : service.routes()) {
                    reason.apply(task.port(route)).ifPresent(text -> closed.putIfAbsent(route.name(), text));
                }
                for (int port : service.authPorts()) {
                    reason.apply(port)
                            .ifPresent(text -> asking(services, service.name(), port)
                                    .forEach(route -> closed.putIfAbsent(route.name(), text)));
                }
            }
        }
        reasons.values().removeIf(Optional::isPresent);
        listening = reasons.keySet();
        return closed;
    }

    private static Stream<Route> asking(List<NetworkOrders.Balanced> all, String service, int port) {
        return all.stream()
                .flatMap(balanced -> balanced.routes().stream())
                .filter(route -> route.rules().stream()
                        .anyMatch(rule -> rule instanceof RouteRule.ForwardAuth auth
                                && auth.service().equals(service)
                                && auth.port() == port));
    }

    private static String id(NetworkOrders.Backend task) {
        return task.name().substring(task.name().lastIndexOf('.') + 1);
    }

    private Optional<String> reason(NetworkOrders.Backend task, int port) {
        try (TcpSockets sockets = TcpSockets.open(new NetworkNamespace(dataplane.namespace(id(task))))) {
            Set<Integer> ports = sockets.listeningPorts();
            if (ports.contains(port) || !refuses(task.ip(), port)) {
                return Optional.empty();
            }
            String name = task.name().substring(0, task.name().lastIndexOf('.'));
            String shown = ports.stream()
                    .filter(number -> number <= LAST_PORT_SHOWN)
                    .sorted()
                    .limit(PORTS_SHOWN_MAX)
                    .map(String::valueOf)
                    .collect(Collectors.joining(","));
            return Optional.of(
                    shown.isEmpty()
                            ? "task %s does not listen on port %d yet, or only on 127.0.0.1".formatted(name, port)
                            : "task %s listens on %s, not on the label's port %d".formatted(name, shown, port));
        } catch (IOException _) {
            // The task has just ended.
            return Optional.empty();
        }
    }

    /// A task may get a port's connections without a socket on it, by its own rules of nf_tables.
    private static boolean refuses(String address, int port) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), RESPONSE_MILLIS);
            return false;
        } catch (ConnectException _) {
            return true;
        }
    }
}
