package io.panal.core.volume;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The named volumes that nodes have apart from the swarm's: made by `docker volume create`, by `docker run`, or in a
/// former swarm. The leader keeps this in memory, and each node reports its own when it connects.
public final class UnclaimedVolumes {
    private final Map<Id<Node>, Map<String, Volume.Content>> byNode = new TreeMap<>();
    private final Map<String, Set<Id<Node>>> byName = new LinkedHashMap<>();

    private final Map<Id<Node>, Long> freeBytes = new TreeMap<>();
    private final Map<Id<Node>, Set<String>> inDocker = new TreeMap<>();

    /// Notes the room that a node has for more volumes.
    public void recordFreeSpace(Id<Node> node, long bytes) {
        freeBytes.put(node, bytes);
    }

    /// True also if the node has not said.
    public boolean hasRoom(Id<Node> node, long bytes) {
        return freeBytes.getOrDefault(node, Long.MAX_VALUE) > bytes;
    }

    /// Replaces what is known about a node. It stays known while the node is down.
    public void recordVolumes(Id<Node> node, Map<String, Volume.Content> volumes) {
        for (String previous : byNode.getOrDefault(node, Map.of()).keySet()) {
            byName.computeIfPresent(previous, (_, nodes) -> nodes.remove(node) && nodes.isEmpty() ? null : nodes);
        }
        volumes.keySet()
                .forEach(name ->
                        byName.computeIfAbsent(name, _ -> new TreeSet<>()).add(node));
        if (volumes.isEmpty()) {
            byNode.remove(node);
        } else {
            byNode.put(node, volumes);
        }
    }

    /// The nodes of the swarm that have such a volume of one of these names.
    public List<Node> holders(Collection<String> names, Volume.Content content, View view) {
        return names.stream()
                .flatMap(name -> byName.getOrDefault(name, Set.of()).stream()
                        .filter(node -> byNode.getOrDefault(node, Map.of()).get(name) == content))
                .distinct()
                .sorted()
                .flatMap(node -> view.nodes().find(node).stream())
                .toList();
    }

    /// Whether the name stands for a volume that is not to be pinned, such as one on NFS.
    public boolean isShared(String name, View view) {
        return isKnown(name)
                && !holders(List.of(name), Volume.Content.SHARED, view).isEmpty();
    }

    /// Whether any node has reported a volume of this name.
    public boolean isKnown(String name) {
        return byName.containsKey(name);
    }

    boolean has(Id<Node> node, String name) {
        return byNode.getOrDefault(node, Map.of()).containsKey(name);
    }

    /// Replaces the names under which Docker has files on a node's server, and the node has none.
    public void recordDockerVolumes(Id<Node> node, List<String> names) {
        if (names.isEmpty()) {
            inDocker.remove(node);
        } else {
            inDocker.put(node, new TreeSet<>(names));
        }
    }

    /// The nodes of the swarm on whose servers only Docker has files under this name.
    public List<Node> nodesWithDockerCopy(String name, View view) {
        return inDocker.entrySet().stream()
                .filter(node -> node.getValue().contains(name))
                .flatMap(node -> view.nodes().find(node.getKey()).stream())
                .toList();
    }
}
