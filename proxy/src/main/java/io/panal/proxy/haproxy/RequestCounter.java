package io.panal.proxy.haproxy;

import io.panal.core.model.Id;
import io.panal.core.model.Service;
import io.panal.kernel.netlink.TcpSockets;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.time.Deadline;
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

/// Counts the requests of services that scale. Only those count that have passed their route's guards.
///
/// HAProxy's statistics have the requests that have reached a task. For those that wait for one, `routes.lua`
/// sends the line `BACKEND COUNT` at the first, and then once a second.
public final class RequestCounter {
    private static final Duration WAITING_REPORT_TTL = Duration.ofMillis(2500);
    private static final Pattern WAITING_REPORT_LINE = Pattern.compile("b([0-9]{1,6}) ([0-9]{1,6})");

    private final HaproxySocket socket;
    private final LineServer server;
    private final TrafficCounter traffic = new TrafficCounter();

    /// The waiting requests, by target.
    private final Map<String, WaitingRequests> waiting = new ConcurrentHashMap<>();
    private volatile HaproxyLayout layout = HaproxyLayout.NONE;
    private volatile boolean hasPredecessors;
    private volatile Runnable listener = () -> {};
    private Map<String, Long> totals = Map.of();

    private record WaitingRequests(int count, Deadline expiry) {}

    RequestCounter(HaproxyFiles files) {
        socket = new HaproxySocket(files, Duration.ofSeconds(2));
        server = new LineServer(files.waitingSocket(), this::onWaitingReport);
    }

    /// @param callback when requests begin to wait for a service; must not block
    public void onWaiting(Runnable callback) {
        listener = callback;
    }

    public TrafficCounter traffic() {
        return traffic;
    }

    /// Only for the thread that changes HAProxy.
    void updateLayout(HaproxyLayout next, boolean isReloaded) throws IOException {
        layout = next;
        hasPredecessors = isReloaded;
        server.setListening(next.hasSleepingServices());
        if (!waiting.isEmpty()) {
            waiting.keySet().retainAll(Set.copyOf(next.awaitedTargets(Instant.now())));
        }
    }

    void stop() {
        layout = HaproxyLayout.NONE;
        server.stop();
    }

    private String onWaitingReport(String line) {
        Matcher parts = WAITING_REPORT_LINE.matcher(line);
        List<HaproxyLayout.Backend> backends = layout.backends();
        if (parts.matches() && Integer.parseInt(parts.group(1)) < backends.size()) {
            String target = backends.get(Integer.parseInt(parts.group(1))).target();
            WaitingRequests previous =
                    waiting.put(target, new WaitingRequests(Integer.parseInt(parts.group(2)), Deadline.after(WAITING_REPORT_TTL)));
            if (previous == null || previous.expiry().isOver()) {
                listener.run();
            }
        }
        return "";
    }

    /// The value of [io.panal.core.agent.LoadReport#requests]. Only for one thread.
    ///
    /// @param awake the services with ready tasks
    /// @throws IOException if HAProxy does not answer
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

    /// Only the kernel knows the WebSockets of former processes. An idle connection counts too, until it is
    /// closed.
    private static int countConnections(HaproxyLayout.Backend backend) throws IOException {
        try (TcpSockets sockets = TcpSockets.open(NetworkNamespace.ofProcess())) {
            return sockets.connectionsTo(backend.servers().stream()
                    .map(address -> new HaproxyLayout.Server(0, address, false).socketAddress())
                    .toList());
        }
    }
}
