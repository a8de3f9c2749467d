package io.panal.proxy.haproxy;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.core.agent.NetworkOrders;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Stopwatch;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Drains a local task that was removed from load balancing, by waiting for the in-flight requests from all nodes'
/// proxies.
///
/// HAProxy closes idle connections to such a task, so each remaining connection carries a request.
///
/// @param namespace the task's network namespace
/// @param orders the source of this node's desired network state
public record OpenRequests(Id<Service> service, NetworkNamespace namespace, Supplier<NetworkOrders> orders) {
    /// The time between checks of a draining task's open connections.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// Waits until a stopping task has finished all in-flight HTTP requests. The wait ends early enough to leave
    /// the task the default grace period after the stop signal.
    ///
    /// @param grace the task's whole stop grace period
    /// @return the rest of the grace period
    public Duration await(Duration grace) {
        Stopwatch waited = Stopwatch.start();
        Duration left = grace;
        while (left.compareTo(ContainerSpec.DEFAULT_GRACE) > 0
                && !Thread.currentThread().isInterrupted()
                && hasRequestsToAwait()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            left = grace.minus(waited.elapsed());
        }
        // A negative period would never end.
        return left.isNegative() && !grace.isNegative() ? ContainerSpec.DEFAULT_GRACE : left;
    }

    /// Returns whether the task's stop must still wait for in-flight requests, that is, for open connections from
    /// the nodes' HTTP proxies.
    ///
    /// Returns false if the service has no ready task left: a service that is stopped as a whole, as before a
    /// backup, should stop promptly.
    private boolean hasRequestsToAwait() {
        List<NetworkOrders.Overlay> ingress = orders.get().overlays().stream()
                .filter(NetworkOrders.Overlay::ingress)
                .toList();
        Set<Integer> ports = ingress.stream()
                .flatMap(overlay -> overlay.services().stream())
                .filter(known -> known.id().equals(service) && !known.backends().isEmpty())
                .flatMap(known -> known.proxyPorts().stream())
                .collect(Collectors.toSet());
        if (ports.isEmpty()) {
            return false;
        }
        List<Cidr> proxies = ingress.getFirst().subnets().stream()
                .map(subnet -> Cidr.of(subnet.subnet()))
                .toList();
        try (TcpSockets sockets = TcpSockets.open(namespace)) {
            return sockets.clientsOf(ports).stream()
                    .anyMatch(client -> proxies.stream().anyMatch(subnet -> subnet.contains(client)));
        } catch (IOException _) {
            // The task has ended, and its namespace is gone.
            return false;
        }
    }
}
