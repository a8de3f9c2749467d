package io.panal.core.manager.scheduler;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Collectors;

/// The reasons why the scheduler rejects a node for a task, in the order of the checks, with Docker's messages.
enum NodeRejection {
    /// The node is down, drained or paused.
    NOT_AVAILABLE("%d %s not available for new tasks"),
    /// The node has too little unreserved CPU, memory or generic resources.
    RESOURCES("insufficient resources on %d %s"),
    /// The node lacks a required volume or log driver.
    PLUGIN("missing plugin on %d %s"),
    /// The node does not meet the placement constraints.
    CONSTRAINTS("scheduling constraints not satisfied on %d %s"),
    /// The image does not support the node's OS or architecture.
    PLATFORM("unsupported platform on %d %s"),
    /// Another task on the node uses a required host-mode port.
    HOST_PORT("host-mode port already in use on %d %s"),
    /// The node has reached the service's `--replicas-max-per-node`.
    MAX_REPLICAS("max replicas per node limit exceed"),
    /// The node's daemon has no heap to spare for more specs, secrets and configs of non-admin users.
    DAEMON_MEMORY("no daemon memory for more secrets, configs and specs on %d %s");

    /// The format string of the error, which takes the node count and the word "node" or "nodes".
    private final String messageFormat;

    NodeRejection(String messageFormat) {
        this.messageFormat = messageFormat;
    }

    /// Returns this reason for a number of nodes, such as "insufficient resources on 2 nodes".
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
