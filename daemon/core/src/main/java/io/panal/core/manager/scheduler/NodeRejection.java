package io.panal.core.manager.scheduler;

import io.panal.api.reason.PlacementText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Collectors;

/// The reasons why the scheduler rejects a node for a task, in the order of the checks, with Docker's messages.
enum NodeRejection {
    /// The node is down, drained or paused.
    NOT_AVAILABLE,
    /// The node has too little unreserved CPU, memory or generic resources.
    RESOURCES,
    /// The node lacks a required volume or log driver.
    PLUGIN,
    /// The node does not meet the placement constraints.
    CONSTRAINTS,
    /// The image does not support the node's OS or architecture.
    PLATFORM,
    /// Another task on the node uses a required host-mode port.
    HOST_PORT,
    /// The node has reached the service's `--replicas-max-per-node`.
    MAX_REPLICAS,
    /// The node's daemon has no heap to spare for more specs, secrets and configs of deployers.
    DAEMON_MEMORY;

    /// Returns swarmkit's phrase for so many nodes that fail this filter.
    private String formatMessage(int count) {
        String nodes = count == 1 ? PlacementText.ONE_NODE.format() : PlacementText.NODES.format(count);
        return switch (this) {
            case NOT_AVAILABLE ->
                count == 1
                        ? PlacementText.ONE_NODE_UNAVAILABLE.format()
                        : PlacementText.NODES_UNAVAILABLE.format(count);
            case RESOURCES -> PlacementText.NODES_LACK_RESOURCES.format(nodes);
            case PLUGIN -> PlacementText.NODES_LACK_PLUGIN.format(nodes);
            case CONSTRAINTS -> PlacementText.NODES_MISS_CONSTRAINTS.format(nodes);
            case PLATFORM -> PlacementText.NODES_HAVE_OTHER_PLATFORM.format(nodes);
            case HOST_PORT -> PlacementText.NODES_HAVE_PORT_TAKEN.format(nodes);
            case MAX_REPLICAS -> PlacementText.NODES_AT_REPLICA_LIMIT.format();
            case DAEMON_MEMORY -> PlacementText.NODES_LACK_DAEMON_MEMORY.format(nodes);
        };
    }

    /// Formats the numbers of rejected nodes as a task error, such as `no suitable node (insufficient resources on
    /// 2 nodes)`. The most frequent reason comes first.
    static String summarize(NavigableMap<NodeRejection, Integer> counts) {
        List<Map.Entry<NodeRejection, Integer>> sorted = counts.entrySet().stream()
                .sorted(Comparator.comparingInt((Map.Entry<NodeRejection, Integer> entry) -> -entry.getValue())
                        .thenComparing(Map.Entry::getKey))
                .toList();
        return sorted.isEmpty()
                ? PlacementText.NO_NODE.format()
                : PlacementText.NO_NODE_BECAUSE.format(sorted.stream()
                        .map(entry -> entry.getKey().formatMessage(entry.getValue()))
                        .collect(Collectors.joining("; ")));
    }
}
