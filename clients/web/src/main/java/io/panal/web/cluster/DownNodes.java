package io.panal.web.cluster;

import io.panal.api.condition.TaskFacts.NodeState;
import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/// The IDs of the nodes that are down, whose tasks keep the last reported state.
///
/// @param undrained the down nodes that are not drained, on which a global service should therefore run
record DownNodes(Set<String> all, Set<String> undrained) {
    /// The value for a cluster in which no node is down.
    static final DownNodes NONE = new DownNodes(Set.of(), Set.of());

    /// Selects the nodes whose state is `down`.
    ///
    /// @param nodes the nodes from [PictureJson#nodes]
    static DownNodes of(Collection<ObjectNode> nodes) {
        return new DownNodes(
                ids(nodes, _ -> true),
                ids(nodes, node -> !node.path("availability").asString().equals("drain")));
    }

    /// Returns the IDs of the down nodes that match the filter.
    private static Set<String> ids(Collection<ObjectNode> nodes, Predicate<ObjectNode> filter) {
        return nodes.stream()
                .filter(node -> node.path("state").asString().equals("down"))
                .filter(filter)
                .map(node -> node.path("id").asString())
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Returns whether a task has not ended but is on a down node, so that the real state is unknown.
    boolean isStranded(ListedTask task) {
        return !task.hasEnded() && all.contains(task.node());
    }

    NodeState stateOf(String node) {
        return undrained.contains(node) ? NodeState.DOWN : all.contains(node) ? NodeState.GONE : NodeState.UP;
    }
}
