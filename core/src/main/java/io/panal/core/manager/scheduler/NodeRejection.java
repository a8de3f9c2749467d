package io.panal.core.manager.scheduler;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Collectors;

/// The reasons why the scheduler rejects a node for a task, in the order of the checks, with Docker's messages.
enum NodeRejection {
    NOT_AVAILABLE("%d %s not available for new tasks"),
    RESOURCES("insufficient resources on %d %s"),
    PLUGIN("missing plugin on %d %s"),
    CONSTRAINTS("scheduling constraints not satisfied on %d %s"),
    PLATFORM("unsupported platform on %d %s"),
    HOST_PORT("host-mode port already in use on %d %s"),
    MAX_REPLICAS("max replicas per node limit exceed"),
    DAEMON_MEMORY("no daemon memory for more secrets, configs and specs on %d %s");

    private final String messageFormat;

    NodeRejection(String messageFormat) {
        this.messageFormat = messageFormat;
    }

    private String formatMessage(int nodes) {
        return messageFormat.formatted(nodes, nodes == 1 ? "node" : "nodes");
    }

    /// Formats the numbers of rejected nodes as a task error, such as `no suitable node (insufficient resources on
    /// 2 nodes)`. The most frequent reason comes first.
    static String summarize(NavigableMap<NodeRejection, Integer> counts) {
        List<Map.Entry<NodeRejection, Integer>> sorted = counts.entrySet().stream()
                .sorted(Comparator.comparingInt((Map.Entry<NodeRejection, Integer> entry) -> -entry.getValue())
                        .thenComparing(Map.Entry::getKey))
                .toList();
        return sorted.isEmpty()
                ? "no suitable node"
                : sorted.stream()
                        .map(entry -> entry.getKey().formatMessage(entry.getValue()))
                        .collect(Collectors.joining("; ", "no suitable node (", ")"));
    }
}
