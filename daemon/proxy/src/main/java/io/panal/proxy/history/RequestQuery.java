package io.panal.proxy.history;

import io.panal.api.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A manager's question about the recorded requests of some services.
///
/// @param host the host of a route; empty for all
/// @param starts the beginnings of the periods to summarize, in order; the first is the beginning of the whole
/// @param lines the most lines to return; 0 for a summary
/// @param slowerMillis the least response time of a line
public record RequestQuery(
        List<String> services, String host, List<Instant> starts, Instant until, int lines, long slowerMillis) {
    /// Limits the lines of a response.
    public static final int LINES_MAX = 1000;
    /// Limits the paths of a response.
    public static final int PATHS_MAX = 500;
    /// Limits the periods of a summary.
    public static final int PERIODS_MAX = 200;

    public RequestQuery {
        services = List.copyOf(services);
        starts = List.copyOf(starts);
    }

    boolean includes(String routeHost) {
        return host.isEmpty() || host.equals(routeHost);
    }

    /// A node's response. The node is untrusted, so its texts are made printable and limited.
    ///
    /// @param lines the newest matching lines of the access log, oldest first
    /// @param paths the [ResponseTimes#format] of the most frequent paths
    /// @param periods the same for each period
    public record Report(List<String> lines, Map<String, String> paths, List<String> periods) {
        public Report {
            lines = lines.stream()
                    .limit(LINES_MAX)
                    .map(line -> Printable.line(line, 2048))
                    .toList();
            paths = paths.entrySet().stream()
                    .limit(PATHS_MAX + 1)
                    .collect(Collectors.toMap(
                            entry -> Printable.line(entry.getKey(), 200), Map.Entry::getValue, (first, _) -> first));
            periods = periods.stream().limit(PERIODS_MAX).toList();
        }
    }
}
