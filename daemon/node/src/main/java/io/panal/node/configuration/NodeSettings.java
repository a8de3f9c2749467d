package io.panal.node.configuration;

import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec.GenericResource;
import io.panal.node.swarm.NodeOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Parses the daemon settings that apply in a swarm: engine labels, generic resources, the advertise address and
/// the transfer port.
final class NodeSettings {
    private NodeSettings() {}

    /// Parses the daemon settings that apply in a swarm, such as engine labels and the advertise address.
    static NodeOptions options(Configuration configuration) throws IOException {
        return new NodeOptions(
                labels(configuration.list("labels")),
                resources(configuration.list("node-generic-resources")),
                configuration.text("swarm-default-advertise-addr").orElse(""),
                transferPort(configuration));
    }

    /// Parses `swarm-transfer-port`, the port for data transfers between nodes.
    private static int transferPort(Configuration configuration) throws IOException {
        long port = configuration.value("swarm-transfer-port").asLong(Node.TRANSFER_PORT);
        if (port < 1 || port > 65_535) {
            throw new IOException("swarm-transfer-port: %d is not between 1 and 65535".formatted(port));
        }
        return (int) port;
    }

    /// Parses `name=value` engine labels, and rejects conflicting duplicates.
    private static Map<String, String> labels(List<String> texts) throws IOException {
        Map<String, String> labels = new TreeMap<>();
        for (String text : texts) {
            String[] pair = splitNameValue("labels", text);
            String before = labels.put(pair[0], pair[1]);
            if (before != null && !before.equals(pair[1])) {
                throw new IOException(
                        "conflict labels for %s=%s and %s=%s".formatted(pair[0], pair[1], pair[0], before));
            }
        }
        return labels;
    }

    /// Splits `name=value` at the first equals sign.
    ///
    /// @param key the setting's name, for the error message
    private static String[] splitNameValue(String key, String text) throws IOException {
        String[] pair = text.split("=", 2);
        if (pair.length < 2 || pair[0].isEmpty()) {
            throw new IOException("%s: bad attribute format: %s: use name=value".formatted(key, text));
        }
        return pair;
    }

    /// Parses `node-generic-resources` like dockerd. A kind with a single numeric value is a count, and any other
    /// value names an individual resource.
    private static List<GenericResource> resources(List<String> texts) throws IOException {
        Map<String, List<String>> kinds = new LinkedHashMap<>();
        for (String text : texts) {
            String[] pair = splitNameValue("node-generic-resources", text);
            kinds.computeIfAbsent(pair[0], _ -> new ArrayList<>()).add(pair[1]);
        }
        List<GenericResource> resources = new ArrayList<>();
        kinds.forEach((kind, values) -> {
            if (values.size() == 1 && values.getFirst().matches("[0-9]{1,18}")) {
                var count = new GenericResource.Discrete(kind, Long.parseLong(values.getFirst()));
                resources.add(new GenericResource(Optional.empty(), Optional.of(count)));
            } else {
                values.forEach(value -> resources.add(
                        new GenericResource(Optional.of(new GenericResource.Named(kind, value)), Optional.empty())));
            }
        });
        return resources;
    }
}
