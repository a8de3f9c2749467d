package io.panal.containers.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.containers.forwarding.LogSource;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The settings for storing, rotating and forwarding a container's output.
///
/// @param kept whether the output is stored; false for Docker's `none` driver
/// @param maxBytes the file size that triggers a rotation; zero for no limit
/// @param maxFiles the number of files, including the current file; at least 1
/// @param attributes the attributes stored with each line; empty for none
/// @param forwarding the driver that also receives the lines; empty for none
/// @param compress the log option `compress`; empty if unset
public record LogPlan(
        boolean kept,
        long maxBytes,
        int maxFiles,
        Optional<Map<String, String>> attributes,
        Optional<Forwarding> forwarding,
        Optional<Boolean> compress) {
    /// The log driver and options with which a container's lines are forwarded.
    ///
    /// @param sender the metadata by which the receiver identifies the container
    public record Forwarding(String driver, Map<String, String> options, LogSource sender) {}

    /// Creates log settings without attributes, forwarding or compression.
    public LogPlan(boolean kept, long maxBytes, int maxFiles) {
        this(kept, maxBytes, maxFiles, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /// Returns whether rotated log files are compressed.
    public boolean compresses() {
        return compress.orElse(false);
    }

    /// Returns the settings for one log file of unlimited size.
    public static LogPlan standard() {
        return new LogPlan(true, 0, 1);
    }

    /// Returns the log's attributes in the format of `docker logs --details`: `name=value,...`, URL-encoded.
    public String details() {
        return details(attributes.orElse(Map.of()));
    }

    /// Adds attributes to a result of [#details], which may come from another node.
    ///
    /// @param added the attributes to add, which replace attributes of the same name
    /// @throws IOException if the string is malformed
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

    /// Returns the log attributes with the node, service and task IDs, by which clients distinguish the lines of a
    /// service's tasks.
    public static Map<String, String> origin(Id<Node> node, Id<Service> service, Id<Task> task) {
        return Map.of(
                "com.docker.swarm.node.id", node.value(),
                "com.docker.swarm.service.id", service.value(),
                "com.docker.swarm.task.id", task.value());
    }

    /// Formats attributes like [#details()]: sorted, URL-encoded `name=value` pairs.
    public static String details(Map<String, String> attributes) {
        return new TreeMap<>(attributes)
                .entrySet().stream()
                        .map(attribute -> URLEncoder.encode(attribute.getKey(), UTF_8) + "="
                                + URLEncoder.encode(attribute.getValue(), UTF_8))
                        .collect(Collectors.joining(","));
    }
}
