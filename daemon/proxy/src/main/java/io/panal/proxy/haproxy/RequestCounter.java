package io.panal.proxy.haproxy;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Deadline;
import io.panal.proxy.history.RequestHistory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Counts the requests of autoscaled services at this node's HAProxy. Only requests that have passed their route's
/// guards count.
///
/// HAProxy's statistics cover the requests that have reached a task. For requests that wait for a task,
/// `routes.lua` sends the line `BACKEND COUNT` at the first request, and then once a second.
public final class RequestCounter {
    /// The validity period of the number of waiting requests that HAProxy last reported. These requests wait for a
    /// task of an autoscaled service.
    private static final Duration WAITING_REPORT_TTL = Duration.ofMillis(2500);
    /// Matches a line from `routes.lua`: a backend's number, and how many requests wait for a task of that
    /// backend.
    private static final Pattern WAITING_REPORT_LINE = Pattern.compile("b([0-9]{1,6}) ([0-9]{1,6})");

    /// Queries HAProxy's request statistics.
    private final HaproxySocket socket;
    /// Receives HAProxy's reports of requests that wait for a ready task.
    private final LineServer server;
    /// Derives each route's traffic statistics from the access log.
    private final TrafficCounter traffic;

    /// The latest report of requests that wait for a ready task, by target (service and port).
    private final Map<String, WaitingRequests> waiting = new ConcurrentHashMap<>();
    /// HAProxy's current backends, for mapping a backend's number to a service.
    private volatile HaproxyLayout layout = HaproxyLayout.NONE;
    /// Records whether HAProxy processes from before a reload still run.
    private volatile boolean hasPredecessors;
    /// Runs when requests begin to wait for a service without a ready task.
    private volatile Runnable listener = () -> {};
    /// The total number of requests by target (service and port), at the previous call of [#count].
    private Map<String, Long> totals = Map.of();

    /// A report from HAProxy of how many requests wait for a ready task of a target.
    ///
    /// @param expiry the deadline after which the report is stale
    private record WaitingRequests(int count, Deadline expiry) {}

    RequestCounter(HaproxyFiles files, RequestHistory history) {
        traffic = new TrafficCounter(history);
        socket = new HaproxySocket(files, Duration.ofSeconds(2));
        server = new LineServer(files.waitingSocket(), this::onWaitingReport);
    }

    /// Sets the callback that runs when requests begin to wait for a service without a ready task. The callback
    /// must not block.
    public void onWaiting(Runnable callback) {
        listener = callback;
    }

    /// Returns the counter that derives each route's traffic statistics from the access log.
    public TrafficCounter traffic() {
        return traffic;
    }

    /// Adopts HAProxy's new layout, and listens for reports of waiting requests if any service starts on demand.
    /// Only the thread that changes HAProxy may call this method.
    ///
    /// @param isReloaded whether HAProxy processes from before a reload still run
    void updateLayout(HaproxyLayout next, boolean isReloaded) throws IOException {
        layout = next;
        hasPredecessors = isReloaded;
        server.setListening(next.hasSleepingServices());
        if (!waiting.isEmpty()) {
            waiting.keySet().retainAll(Set.copyOf(next.awaitedTargets(Instant.now())));
        }
    }

    /// Stops counting requests for autoscaling. Discards the list of backends, and stops listening for HAProxy's
    /// reports of waiting requests.
    void stop() {
        layout = HaproxyLayout.NONE;
        server.stop();
    }

    /// Records how many requests are waiting in HAProxy for a backend, from a line `BACKEND COUNT` of
    /// `routes.lua`. Notifies the listener when requests begin to wait. Returns an empty response.
    private String onWaitingReport(String line) {
        Matcher parts = WAITING_REPORT_LINE.matcher(line);
        List<HaproxyLayout.Backend> backends = layout.backends();
        if (parts.matches() && Integer.parseInt(parts.group(1)) < backends.size()) {
            String target = backends.get(Integer.parseInt(parts.group(1))).target();
            WaitingRequests previous = waiting.put(
                    target, new WaitingRequests(Integer.parseInt(parts.group(2)), Deadline.after(WAITING_REPORT_TTL)));
            if (previous == null || previous.expiry().isOver()) {
                listener.run();
            }
        }
        return "";
    }

    /// Returns the number of open and waiting requests by service ID, for
    /// [io.panal.core.agent.LoadReport#requests]. A service without any request since the last call is absent.
    /// Only a single thread may call this method.
    ///
    /// @param awake the services with ready tasks
    /// @throws IOException if HAProxy does not respond
    public Map<String, Integer> count(Set<Id<Service>> awake) throws IOException {
        Map<String, Integer> counts = new HashMap<>();
        waiting.values().removeIf(queue -> queue.expiry().isOver());
        waiting.forEach((target, queue) -> counts.merge(Sites.serviceIdOf(target), queue.count(), Integer::sum));
        List<HaproxyLayout.Backend> backends = layout.backends();
        List<Integer> numbers = IntStream.range(0, backends.size())
                .filter(number -> !backends.get(number).servers().isEmpty()
                        && !backends.get(number).target().isEmpty()
                        && awake.contains(new Id<Service>(
                                Sites.serviceIdOf(backends.get(number).target()))))
                .boxed()
                .toList();
        Map<String, Long> next = new HashMap<>();
        for (var counted : socket.queryRequestCounts(numbers).entrySet()) {
            HaproxyLayout.Backend backend = backends.get(counted.getKey());
            long total = counted.getValue().total();
            int open = Math.max(counted.getValue().open(), hasPredecessors ? countConnections(backend) : 0);
            next.put(backend.target(), total);
            if (open > 0 || total != totals.getOrDefault(backend.target(), 0L)) {
                counts.merge(Sites.serviceIdOf(backend.target()), open, Integer::sum);
            }
        }
        totals = next;
        // A request may still wait at a backend that has just been freed.
        counts.remove("");
        return counts;
    }

    /// Counts this host's TCP connections to a backend's servers, including idle connections. Reads the kernel's
    /// socket table, because HAProxy's statistics omit the WebSockets of processes from before a reload.
    private static int countConnections(HaproxyLayout.Backend backend) throws IOException {
        try (TcpSockets sockets = TcpSockets.open(NetworkNamespace.ofProcess())) {
            return sockets.connectionsTo(backend.servers().stream()
                    .map(address -> new HaproxyLayout.Server(0, address, false).socketAddress())
                    .toList());
        }
    }
}
