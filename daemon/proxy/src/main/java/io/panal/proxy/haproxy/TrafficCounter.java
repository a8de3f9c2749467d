package io.panal.proxy.haproxy;

import io.panal.api.model.Id;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Route;
import io.panal.api.model.Task;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.TrafficReport;
import io.panal.core.traffic.RouteTraffic;
import io.panal.kernel.time.Deadline;
import io.panal.proxy.history.RequestHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// Counts the requests of each route and task by parsing HAProxy's access log. Only the proxy's thread may read
/// the log and update the routes.
///
/// HAProxy's own statistics do not suffice: the counters are by backend and not by route, are reset by a reload,
/// and omit the processes from before a reload.
public final class TrafficCounter {
    /// The minimum time between two notifications that new request counts are ready.
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);
    private static final int READ_BUFFER_BYTES = 64 << 10;
    /// The length limit for access log lines; a line that reaches the limit is ignored. HAProxy truncates a line
    /// at 2048 bytes, and the last fields are then untrusted text from the client.
    private static final int LINE_BYTES_MAX = 2040;
    /// The shortest wait after which a client's disconnect counts as a timeout and not as a cancellation. The
    /// value is below one second, because a client's one-second timeout includes the handshake.
    private static final int TIMEOUT_MILLIS_MIN = 800;

    /// The threshold for slow requests in the route statistics. A request counts as slow if the response takes at
    /// least this long.
    private static final int SLOW_REQUEST_MILLIS = 5000;

    /// A path prefix, and the route to which matching requests are attributed.
    ///
    /// @param path an element of [Route#keys], without the host
    /// @param service the service's name
    /// @param isInMaintenance whether the proxy responds in place of the service, which is no error
    private record RoutePrefix(
            String path, RouteTraffic.Key route, String service, String host, boolean isInMaintenance) {}

    /// Keeps the requests for later questions.
    private final RequestHistory history;
    /// The time of the last line as text, which most lines share with the line before.
    private String lastTimeText = "";
    /// The time of the last line.
    private Instant lastTime = Instant.EPOCH;

    /// The request counts of each route that have not been reported yet.
    private final SequencedMap<RouteTraffic.Key, RequestCounts> countsByRoute = new LinkedHashMap<>();
    /// The request counts of each task that have not been reported yet.
    private final SequencedMap<Id<Task>, RequestCounts> countsByTask = new LinkedHashMap<>();
    /// The path prefixes of the routes by host name, with the longest prefix first.
    private final Map<String, List<RoutePrefix>> prefixes = new HashMap<>();
    /// The task IDs by IP address. An entry stays until another task gets the address, so that the last log lines
    /// of a removed task are still counted.
    private final Map<String, Id<Task>> tasksByAddress = new HashMap<>();

    /// Runs when [#takeReport] has new request counts to return.
    private volatile Runnable listener = () -> {};
    /// The earliest time at which the listener is notified of new counts again.
    private Deadline nextReport = Deadline.after(Duration.ZERO);
    /// The offset in the access log up to which lines have been counted, in bytes.
    private long position;
    /// The host names that belong to the dashboard, or are closed as a whole.
    private Set<String> excludedHosts = Set.of();

    /// The routed ports on which local tasks did not listen at the last check. Each report repeats all of them.
    private List<TrafficReport.ClosedPort> closedPorts = List.of();
    /// Is true if the leader needs a report about the ports, even without requests.
    private boolean hasUnreportedPorts;

    TrafficCounter(RequestHistory history) {
        this.history = history;
    }

    /// Returns the recorded requests.
    public RequestHistory history() {
        return history;
    }

    /// Stores the result of a port check, and requests a report if a port is or was closed. Any thread may call
    /// this method.
    synchronized void recordClosedPorts(List<TrafficReport.ClosedPort> next) {
        if (hasClosedPorts() || !next.isEmpty()) {
            closedPorts = next;
            hasUnreportedPorts = true;
            listener.run();
        }
    }

    /// Returns whether the last check has found a closed port.
    synchronized boolean hasClosedPorts() {
        return !closedPorts.isEmpty();
    }

    /// Sets the callback that runs when [#takeReport] has new counts to return. The callback must not block.
    public void onReportReady(Runnable callback) {
        listener = callback;
    }

    /// Updates the routes and the task addresses to which log lines are attributed.
    void updateRoutes(List<NetworkOrders.BalancedService> services) {
        prefixes.clear();
        history.retainHistograms(
                services.stream().map(NetworkOrders.BalancedService::name).collect(Collectors.toSet()));
        for (NetworkOrders.BalancedService service : services) {
            service.backends().forEach(task -> tasksByAddress.put(task.ip(), new Id<>(task.task())));
            for (Route route : service.routes()) {
                var name = new RouteTraffic.Key(service.id(), route.name());
                List<RoutePrefix> ofHost = prefixes.computeIfAbsent(route.host(), _ -> new ArrayList<>());
                route.keys()
                        .forEach(key -> ofHost.add(new RoutePrefix(
                                key.substring(route.host().length()),
                                name,
                                service.name(),
                                route.host(),
                                route.hasMaintenance())));
            }
        }
        prefixes.values()
                .forEach(ofHost -> ofHost.sort(
                        Comparator.comparingInt(prefix -> -prefix.path().length())));
    }

    /// Sets the host names whose requests reach no wildcard route, and so must not count as its errors.
    void excludeHosts(Set<String> hosts) {
        excludedHosts = hosts;
    }

    /// Skips the current content of the access log without counting. Called at the daemon's start and after a
    /// rotation.
    void seekToEnd(Path log) {
        position = log.toFile().length();
    }

    /// Counts the lines that were appended to the access log since the last call. If there are counts to report,
    /// runs the callback, at most once in [#REPORT_INTERVAL] unless a task has responded only with errors.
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
        history.maintain();
        if (hasUnreportedCounts() && (nextReport.isOver() || hasFailingTask())) {
            nextReport = Deadline.after(REPORT_INTERVAL);
            listener.run();
        }
    }

    /// Counts the request of each complete line in a chunk of the access log.
    ///
    /// @return the number of consumed characters; the rest is the beginning of an incomplete line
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

    /// Parses a log line, and adds the request to the counts of the route and the task.
    ///
    /// The format is `TIME CLIENT STATUS BYTES TOTAL "METHOD" "HOST" "PATH" [unix:]TASK STATE WAIT`. A regular
    /// expression would cost a busy proxy too much throughput.
    private void countLine(String text) {
        var line = new LogFields(text);
        if (!line.isComplete()) {
            return;
        }
        String server = line.text(8, 0);
        Id<Task> task = tasksByAddress.get(server.startsWith("unix:") ? server.substring("unix:".length()) : server);
        RequestCounts counts = classifyRequest(line, task != null);
        String host = line.text(6, 1);
        String path = line.text(7, 1) + "?";
        if (excludedHosts.contains(host) && findRoute(host, path).isEmpty()) {
            return;
        }
        Optional<RoutePrefix> route = findRoute(host, path)
                .or(() -> findRoute("*" + host.substring(Math.max(0, host.indexOf('.'))), path))
                .or(() -> findRoute(Route.ANY_HOST, path));
        boolean isCounted = counts.requests() > 0
                && (task != null || route.filter(RoutePrefix::isInMaintenance).isEmpty());
        route.ifPresent(prefix -> record(prefix, line, isCounted ? counts : RequestCounts.NONE));
        if (isCounted) {
            route.ifPresent(prefix -> countsByRoute.merge(prefix.route(), counts, RequestCounts::plus));
        }
        if (isCounted && task != null) {
            countsByTask.merge(task, counts, RequestCounts::plus);
        }
    }

    /// Adds a line to the history, unless it does not begin with a time.
    private void record(RoutePrefix route, LogFields line, RequestCounts counts) {
        String time = line.text(0, 0);
        if (!time.equals(lastTimeText)) {
            try {
                lastTime = Instant.parse(time);
                lastTimeText = time;
            } catch (DateTimeParseException _) {
                return;
            }
        }
        history.add(
                route.service(),
                new RequestHistory.Request(
                        lastTime,
                        route.host(),
                        line.text(7, 1),
                        line.number(2),
                        counts.waitMillis(),
                        counts.errors() > 0,
                        counts.requests() > 0,
                        line.withoutLast()));
    }

    /// Classifies a logged request as a success, a slow response, a server error or a client timeout. Returns
    /// [RequestCounts#NONE] for a request that does not count.
    ///
    /// The letters of the termination state say which side ended the request, and in which phase (configuration
    /// manual 2.6, section 8.5).
    ///
    /// @param hasTask whether the request was sent to a known task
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
        // Redirects by the proxy and rejections by guards do not count, because that would dilute the error rate.
        return hasTask ? new RequestCounts(1, 0, 0, millis >= SLOW_REQUEST_MILLIS ? 1 : 0, millis) : RequestCounts.NONE;
    }

    /// Returns the host's route with the longest prefix of a request's path, if any.
    private Optional<RoutePrefix> findRoute(String host, String path) {
        for (RoutePrefix prefix : prefixes.getOrDefault(host, List.of())) {
            if (path.startsWith(prefix.path())) {
                return Optional.of(prefix);
            }
        }
        return Optional.empty();
    }

    /// Returns whether all unreported requests of some task have failed, which a deployment must learn in time.
    private synchronized boolean hasFailingTask() {
        return countsByTask.values().stream().anyMatch(counts -> counts.errors() == counts.requests());
    }

    private synchronized boolean hasUnreportedCounts() {
        return !countsByRoute.isEmpty() || !countsByTask.isEmpty();
    }

    /// Removes and returns the counts since the last call, or empty if there are none. Entries beyond
    /// [TrafficReport#ENTRIES_MAX] stay for the next call. Any thread may call this method.
    public synchronized Optional<TrafficReport> takeReport() {
        if (!hasUnreportedCounts() && !hasUnreportedPorts) {
            return Optional.empty();
        }
        hasUnreportedPorts = false;
        return Optional.of(new TrafficReport(
                takeFirst(
                        countsByRoute,
                        (route, counts) -> new TrafficReport.OfRoute(route.service(), route.name(), counts)),
                takeFirst(countsByTask, TrafficReport.OfTask::new),
                closedPorts));
    }

    /// Removes up to [TrafficReport#ENTRIES_MAX] of the oldest counts from the map, and converts each to a report
    /// entry.
    private static <K, E> List<E> takeFirst(
            SequencedMap<K, RequestCounts> counts, BiFunction<K, RequestCounts, E> entry) {
        List<E> taken = new ArrayList<>();
        while (!counts.isEmpty() && taken.size() < TrafficReport.ENTRIES_MAX) {
            var first = Objects.requireNonNull(counts.pollFirstEntry());
            taken.add(entry.apply(first.getKey(), first.getValue()));
        }
        return taken;
    }

    /// Splits an access log line into space-separated fields. The line is untrusted, and may be malformed.
    private static final class LogFields {
        /// The number of fields in a valid access log line.
        private static final int COUNT = 11;

        /// The raw line of HAProxy's access log.
        private final String line;
        /// The offset of each field in the line, followed by an end marker.
        private final int[] starts = new int[COUNT + 1];
        /// The number of fields found in the line.
        private int count = 1;

        LogFields(String line) {
            this.line = line;
            for (int at = line.indexOf(' '); at >= 0 && count <= COUNT; at = line.indexOf(' ', at + 1)) {
                starts[count++] = at + 1;
            }
            starts[COUNT] = line.length() + 1;
        }

        /// Returns whether the log line has exactly the expected fields, each long enough to parse.
        boolean isComplete() {
            return count == COUNT && length(6) >= 2 && length(7) >= 2 && length(9) == 2;
        }

        /// Returns the number of characters in the field with the given index.
        private int length(int field) {
            return starts[field + 1] - starts[field] - 1;
        }

        /// Returns the text of the field with the given index.
        ///
        /// @param quotes the number of characters to strip from each end
        String text(int field, int quotes) {
            return line.substring(starts[field] + quotes, starts[field + 1] - 1 - quotes);
        }

        /// Returns the line without its last field.
        String withoutLast() {
            return line.substring(0, starts[COUNT - 1] - 1);
        }

        /// Returns the character at offset `at` of the field with the given index.
        char letter(int field, int at) {
            return line.charAt(starts[field] + at);
        }

        /// Parses a field as a decimal number. Returns -1 for any other text, as HAProxy does for a missing
        /// value.
        long number(int field) {
            try {
                return Long.parseLong(line, starts[field], starts[field + 1] - 1, 10);
            } catch (NumberFormatException _) {
                return -1;
            }
        }
    }
}
