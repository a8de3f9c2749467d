package io.panal.containers.plan;

import io.panal.containers.forwarding.LogSource;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// How the output of a container is stored and forwarded.
///
/// @param kept false to discard the output, as Docker's `none` driver does
/// @param maxBytes size at which a new file begins; zero for no limit
/// @param maxFiles number of files, including the current one; at least 1
/// @param attributes stored with each line; empty for none
/// @param forwarding where the lines are also sent; empty for nowhere
public record LogPlan(
        boolean kept,
        long maxBytes,
        int maxFiles,
        Optional<Map<String, String>> attributes,
        Optional<Forwarding> forwarding) {
    /// A log driver that forwards lines.
    ///
    /// @param sender how the receiver identifies the container
    public record Forwarding(String driver, Map<String, String> options, LogSource sender) {}

    public LogPlan(boolean kept, long maxBytes, int maxFiles) {
        this(kept, maxBytes, maxFiles, Optional.empty(), Optional.empty());
    }

    /// One file of unlimited size.
    public static LogPlan standard() {
        return new LogPlan(true, 0, 1);
    }

    /// The attributes as `docker logs --details` shows them: `name=value,...`, with URL-encoded values.
    public String details() {
        return new TreeMap<>(attributes.orElse(Map.of()))
                .entrySet().stream()
                        .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining(","));
    }
}
