package io.panal.core.volume;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks the named volumes on nodes that the swarm does not manage: created by `docker volume create`, by
/// `docker run`, or in a previous swarm.
///
/// The leader keeps this data only in memory, and each node reports the local volumes when connecting.
public final class UnclaimedVolumes {
    /// The volumes outside the swarm's control on each node, by name, with the kind of content.
    private final Map<Id<Node>, Map<String, Volume.Content>> byNode = new TreeMap<>();
    /// Maps the name of each volume that the swarm does not manage to the nodes that have such a volume.
    private final Map<String, Set<Id<Node>>> byName = new LinkedHashMap<>();

    /// The free disk space for volumes on each node, as last reported by the node.
    private final Map<Id<Node>, Long> freeBytes = new TreeMap<>();
    /// The names of the volumes on each node whose files are only in Docker, not yet migrated to Panal.
    private final Map<Id<Node>, Set<String>> inDocker = new TreeMap<>();

    /// Records the free disk space, in bytes, that a node has for more volumes.
    public void recordFreeSpace(Id<Node> node, long bytes) {
        freeBytes.put(node, bytes);
    }

    /// Returns whether a node has more than `bytes` free for volumes; true if the node has not reported.
    public boolean hasRoom(Id<Node> node, long bytes) {
        return freeBytes.getOrDefault(node, Long.MAX_VALUE) > bytes;
    }

    /// Replaces the list of a node's unmanaged volumes. The list is kept while the node is down.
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

    /// Returns the nodes that have a local volume with any of these names, outside the swarm's management. Counts
    /// only volumes whose reported content matches `content`.
    public List<Node> holders(Collection<String> names, Volume.Content content, View view) {
        return names.stream()
                .flatMap(name -> byName.getOrDefault(name, Set.of()).stream()
                        .filter(node -> byNode.getOrDefault(node, Map.of()).get(name) == content))
                .distinct()
                .sorted()
                .flatMap(node -> view.nodes().find(node).stream())
                .toList();
    }

    /// Returns whether any node reports the name as a volume on shared storage, such as NFS, which must not be
    /// pinned.
    public boolean isShared(String name, View view) {
        return PremadeVolumes.isKnown(name, view)
                || (isKnown(name)
                        && !holders(List.of(name), Volume.Content.SHARED, view).isEmpty());
    }

    /// Returns whether any node has reported an unmanaged volume of this name.
    public boolean isKnown(String name) {
        return byName.containsKey(name);
    }

    /// Returns whether the node has reported an unmanaged volume of this name.
    boolean has(Id<Node> node, String name) {
        return byNode.getOrDefault(node, Map.of()).containsKey(name);
    }

    /// Records which volumes on a node have not been migrated yet: Docker has files, and Panal has none. Replaces
    /// the node's previous list.
    public void recordDockerVolumes(Id<Node> node, List<String> names) {
        if (names.isEmpty()) {
            inDocker.remove(node);
        } else {
            inDocker.put(node, new TreeSet<>(names));
        }
    }

    /// Returns the nodes on whose server only Docker, and not Panal, has files for this volume name.
    public List<Node> nodesWithDockerCopy(String name, View view) {
        return inDocker.entrySet().stream()
                .filter(node -> node.getValue().contains(name))
                .flatMap(node -> view.nodes().find(node.getKey()).stream())
                .toList();
    }
}
