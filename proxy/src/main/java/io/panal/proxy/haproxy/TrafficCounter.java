package io.panal.proxy.haproxy;

import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.TrafficReport;
import io.panal.core.model.Id;
import io.panal.core.model.RequestCounts;
import io.panal.core.model.Route;
import io.panal.core.model.Task;
import io.panal.core.traffic.RouteTraffic;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiFunction;

/// Counts the requests of each route and task in the access log. Only the proxy's thread feeds it.
///
/// HAProxy's statistics know backends and not routes, begin anew at a reload, and lack the previous processes.
public final class TrafficCounter {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);
    private static final int READ_BUFFER_BYTES = 64 << 10;
    /// HAProxy cuts a line at 2048 bytes, and its end is then the client's text.
    private static final int LINE_BYTES_MAX = 2040;
    /// A client that leaves sooner has changed its mind. A limit of one second includes the handshake.
    private static final int TIMEOUT_MILLIS_MIN = 800;

    private static final int SLOW_REQUEST_MILLIS = 5000;

    /// @param path one of [Route#keys], without its host
    private record RoutePrefix(String path, RouteTraffic.Key route) {}

    private final SequencedMap<RouteTraffic.Key, RequestCounts> countsByRoute = new LinkedHashMap<>();
    private final SequencedMap<Id<Task>, RequestCounts> countsByTask = new LinkedHashMap<>();
    /// By host, the longest first.
    private final Map<String, List<RoutePrefix>> prefixes = new HashMap<>();
    /// By address. An entry stays for its task's last lines, until another task gets the address.
    private final Map<String, Id<Task>> tasksByAddress = new HashMap<>();

    private volatile Runnable listener = () -> {};
    private Deadline nextReport = Deadline.after(Duration.ZERO);
    private long position;

    /// @param callback when there is something to [#takeReport]; must not block
    public void onReportReady(Runnable callback) {
        listener = callback;
    }

    void updateRoutes(List<NetworkOrders.BalancedService> services) {
        prefixes.clear();
        for (NetworkOrders.BalancedService service : services) {
            service.backends().forEach(task -> tasksByAddress.put(task.ip(), new Id<>(task.task())));
            for (Route route : service.routes()) {
                var name = new RouteTraffic.Key(service.id(), route.name());
                List<RoutePrefix> ofHost = prefixes.computeIfAbsent(route.host(), _ -> new ArrayList<>());
                route.keys()
                        .forEach(key ->
                                ofHost.add(new RoutePrefix(key.substring(route.host().length()), name)));
            }
        }
        prefixes.values()
                .forEach(ofHost -> ofHost.sort(
                        Comparator.comparingInt(prefix -> -prefix.path().length())));
    }

    /// Passes over what the log has now, at the daemon's start and after a rotation.
    void seekToEnd(Path log) {
        position = log.toFile().length();
    }

    /// Counts the lines that are new.
    void read(Path log) throws IOException {
        long size = log.toFile().length();
        position = size < position ? 0 : position;
        if (position < size) {
            try (var channel = FileChannel.open(log)) {
                var buffer = ByteBuffer.allocate(READ_BUFFER_BYTES);
                for (int consumed = 1; consumed > 0 && position < size; position += consumed) {
                    int length = Math.max(0, channel.read(buffer.clear(), position));
                    consumed = countLines(new String(buffer.array(), 0, length, StandardCharsets.ISO_8859_1));
                }
            }
        }
        if (hasUnreportedCounts() && nextReport.isOver()) {
            nextReport = Deadline.after(REPORT_INTERVAL);
            listener.run();
        }
    }

    /// @return how much of the text is done with; the rest is the beginning of a line
    private synchronized int countLines(String text) {
        int start = 0;
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
            if (end - start < LINE_BYTES_MAX) {
                countLine(text.substring(start, end));
            }
            start = end + 1;
        }
        return text.length() - start > LINE_BYTES_MAX ? text.length() : start;
    }

    /// Reads `TIME CLIENT STATUS BYTES TOTAL "METHOD" "HOST" "PATH" [unix:]TASK STATE WAIT`. A pattern would cost
    /// a busy proxy too much of its rate.
    private void countLine(String text) {
        var line = new LogFields(text);
        if (!line.isComplete()) {
            return;
        }
        String server = line.text(8, 0);
        Id<Task> task = tasksByAddress.get(server.startsWith("unix:") ? server.substring("unix:".length()) : server);
        RequestCounts counts = classifyRequest(line, task != null);
        if (counts.requests() == 0) {
            return;
        }
        String host = line.text(6, 1);
        String path = line.text(7, 1) + "?";
        findRoute(host, path)
                .or(() -> findRoute("*" + host.substring(Math.max(0, host.indexOf('.'))), path))
                .or(() -> findRoute(Route.ANY_HOST, path))
                .ifPresent(route -> countsByRoute.merge(route, counts, RequestCounts::plus));
        if (task != null) {
            countsByTask.merge(task, counts, RequestCounts::plus);
        }
    }

    /// The state's letters say who ended the request, and in which phase (configuration manual 2.6, section 8.5).
    private static RequestCounts classifyRequest(LogFields line, boolean hasTask) {
        long status = line.number(2);
        char terminationCause = line.letter(9, 0);
        boolean hasResponse = line.number(10) >= 0;
        long millis = line.number(hasResponse ? 10 : 4);
        if (!hasResponse && (terminationCause == 'C' || terminationCause == 'c')) {
            // The status of such a line was never sent. In the phases R and D, the client was still sending.
            char phase = line.letter(9, 1);
            boolean hasWaited = terminationCause == 'C' && phase != 'R' && phase != 'D' && millis >= TIMEOUT_MILLIS_MIN;
            return hasWaited ? new RequestCounts(1, 0, 1, 0, millis) : RequestCounts.NONE;
        }
        // Any client gets 501 or 505 with an odd method or version.
        if ((status >= 500 && status != 501 && status != 505) || (!hasResponse && terminationCause == 'S')) {
            return new RequestCounts(1, 1, 0, 0, millis);
        }
        // The proxy's redirects and the guards' refusals would hide a failure among their number.
        return hasTask ? new RequestCounts(1, 0, 0, millis >= SLOW_REQUEST_MILLIS ? 1 : 0, millis) : RequestCounts.NONE;
    }

    private Optional<RouteTraffic.Key> findRoute(String host, String path) {
        for (RoutePrefix prefix : prefixes.getOrDefault(host, List.of())) {
            if (path.startsWith(prefix.path())) {
                return Optional.of(prefix.route());
            }
        }
        return Optional.empty();
    }

    private synchronized boolean hasUnreportedCounts() {
        return !countsByRoute.isEmpty() || !countsByTask.isEmpty();
    }

    /// What has been counted since the last call. For any thread.
    public synchronized Optional<TrafficReport> takeReport() {
        if (!hasUnreportedCounts()) {
            return Optional.empty();
        }
        return Optional.of(new TrafficReport(
                takeFirst(
                        countsByRoute, (route, counts) -> new TrafficReport.OfRoute(route.service(), route.name(), counts)),
                takeFirst(countsByTask, TrafficReport.OfTask::new)));
    }

    private static <K, E> List<E> takeFirst(
            SequencedMap<K, RequestCounts> counts, BiFunction<K, RequestCounts, E> entry) {
        List<E> taken = new ArrayList<>();
        while (!counts.isEmpty() && taken.size() < TrafficReport.ENTRIES_MAX) {
            var first = Objects.requireNonNull(counts.pollFirstEntry());
            taken.add(entry.apply(first.getKey(), first.getValue()));
        }
        return taken;
    }

    /// The words of a line, which may be any text.
    private static final class LogFields {
        private static final int COUNT = 11;

        private final String line;
        private final int[] starts = new int[COUNT + 1];
        private int count = 1;

        LogFields(String line) {
            this.line = line;
            for (int at = line.indexOf(' '); at >= 0 && count <= COUNT; at = line.indexOf(' ', at + 1)) {
                starts[count++] = at + 1;
            }
            starts[COUNT] = line.length() + 1;
        }

        boolean isComplete() {
            return count == COUNT && length(6) >= 2 && length(7) >= 2 && length(9) == 2;
        }

        private int length(int field) {
            return starts[field + 1] - starts[field] - 1;
        }

        /// @param quotes how many characters to leave out at each end
        String text(int field, int quotes) {
            return line.substring(starts[field] + quotes, starts[field + 1] - 1 - quotes);
        }

        char letter(int field, int at) {
            return line.charAt(starts[field] + at);
        }

        /// -1 if it is none, as HAProxy writes it.
        long number(int field) {
            try {
                return Long.parseLong(line, starts[field], starts[field + 1] - 1, 10);
            } catch (NumberFormatException _) {
                return -1;
            }
        }
    }
}
