package io.panal.web.cluster;

import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/// The nodes that do not answer, by id. Their tasks keep the state that they reported last.
///
/// @param undrained the nodes that are not drained, so that a global service should run on them
record DownNodes(Set<String> all, Set<String> undrained) {
    static final DownNodes NONE = new DownNodes(Set.of(), Set.of());

    /// @param nodes the nodes from [PictureJson#nodes]
    static DownNodes of(Collection<ObjectNode> nodes) {
        return new DownNodes(
                ids(nodes, _ -> true),
                ids(nodes, node -> !node.path("availability").asString().equals("drain")));
    }

    private static Set<String> ids(Collection<ObjectNode> nodes, Predicate<ObjectNode> filter) {
        return nodes.stream()
                .filter(node -> node.path("state").asString().equals("down"))
                .filter(filter)
                .map(node -> node.path("id").asString())
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Whether nobody knows if the task still runs.
    boolean isStranded(ListedTask task) {
        return !task.hasEnded() && all.contains(task.node());
    }
}
