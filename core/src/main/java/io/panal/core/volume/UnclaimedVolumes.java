package io.panal.core.volume;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.core.store.View;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The named volumes that nodes have apart from the swarm's: made by `docker volume create`, by `docker run`, or in a
/// former swarm. The leader keeps this in memory, and each node reports its own when it connects.
public final class UnclaimedVolumes {
    private final Map<Id<Node>, Map<String, Volume.Content>> byNode = new TreeMap<>();

    /// Replaces what is known about a node. It stays known while the node is down.
    public void reported(Id<Node> node, Map<String, Volume.Content> volumes) {
        if (volumes.isEmpty()) {
            byNode.remove(node);
        } else {
            byNode.put(node, volumes);
        }
    }

    /// The nodes of the swarm that have such a volume of one of these names.
    public List<Node> holders(Collection<String> names, Volume.Content content, View view) {
        return byNode.entrySet().stream()
                .filter(node -> names.stream().anyMatch(name -> node.getValue().get(name) == content))
                .flatMap(node -> view.nodes().find(node.getKey()).stream())
                .toList();
    }

    /// Whether the name stands for a volume that is not to be pinned, such as one on NFS.
    public boolean isShared(String name, View view) {
        return !holders(List.of(name), Volume.Content.SHARED, view).isEmpty();
    }
}
