package io.panal.containers.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.containers.forwarding.LogSource;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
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
/// @param compress the option of that name; empty if it was not given
public record LogPlan(
        boolean kept,
        long maxBytes,
        int maxFiles,
        Optional<Map<String, String>> attributes,
        Optional<Forwarding> forwarding,
        Optional<Boolean> compress) {
    /// A log driver that forwards lines.
    ///
    /// @param sender how the receiver identifies the container
    public record Forwarding(String driver, Map<String, String> options, LogSource sender) {}

    public LogPlan(boolean kept, long maxBytes, int maxFiles) {
        this(kept, maxBytes, maxFiles, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /// Whether all files but the current one are compressed.
    public boolean compresses() {
        return compress.orElse(false);
    }

    /// One file of unlimited size.
    public static LogPlan standard() {
        return new LogPlan(true, 0, 1);
    }

    /// The attributes as `docker logs --details` shows them: `name=value,...`, URL-encoded.
    public String details() {
        return details(attributes.orElse(Map.of()));
    }

    /// Adds attributes to a result of [#details], which may come from another node.
    ///
    /// @param added replace attributes of the same names
    /// @throws IOException if the text is no such result
    public static String details(String details, Map<String, String> added) throws IOException {
        Map<String, String> all = new TreeMap<>();
        try {
            for (String pair : details.isEmpty() ? new String[0] : details.split(",", -1)) {
                String[] parts = pair.split("=", 2);
                all.put(URLDecoder.decode(parts[0], UTF_8), parts.length < 2 ? "" : URLDecoder.decode(parts[1], UTF_8));
            }
        } catch (IllegalArgumentException malformed) {
            throw new IOException("the attributes of a log are malformed", malformed);
        }
        all.putAll(added);
        return details(all);
    }

    /// The attributes by which clients tell the lines of a service's tasks apart.
    public static Map<String, String> origin(Id<Node> node, Id<Service> service, Id<Task> task) {
        return Map.of(
                "com.docker.swarm.node.id", node.value(),
                "com.docker.swarm.service.id", service.value(),
                "com.docker.swarm.task.id", task.value());
    }

    /// Returns attributes in the form of [#details()].
    public static String details(Map<String, String> attributes) {
        return new TreeMap<>(attributes)
                .entrySet().stream()
                        .map(attribute -> URLEncoder.encode(attribute.getKey(), UTF_8) + "="
                                + URLEncoder.encode(attribute.getValue(), UTF_8))
                        .collect(Collectors.joining(","));
    }
}
