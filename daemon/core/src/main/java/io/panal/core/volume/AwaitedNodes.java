package io.panal.core.volume;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Volume;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.VolumeWaitText;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Tracks the nodes that have not reported their volumes since the swarm went on from a state that may be outdated:
/// a backup, or the log of a manager that was behind.
///
/// Any of these nodes may have got a volume since. The recorded owner cannot tell, because it may have been down
/// when it lost the volume. So no task starts on such a volume until each node has reported, or is removed.
public final class AwaitedNodes {
    /// Limits the nodes that a message names.
    private static final int NAMED_MAX = 5;

    private AwaitedNodes() {}

    /// Returns the IDs of the awaited nodes, which may include nodes that have just been removed.
    public static List<Id<Node>> ids(View view) {
        return view.cluster().map(cluster -> cluster.backups().awaitedNodes()).orElse(List.of());
    }

    /// Returns the nodes that may have newer files of the volume than its recorded owner.
    public static List<Node> of(Volume volume, View view) {
        return volume.home().isRestored()
                ? ids(view).stream()
                        .filter(id -> !volume.isOwnedBy(id))
                        .flatMap(id -> view.nodes().find(id).stream())
                        .toList()
                : List.of();
    }

    /// Returns a clause that says why the volume's files may be outdated; empty if they are known to be current.
    public static Optional<String> explain(Volume volume, View view) {
        List<Node> nodes = of(volume, view);
        if (nodes.isEmpty()) {
            return Optional.empty();
        }
        String names =
                nodes.stream().map(Node::hostname).sorted().limit(NAMED_MAX).collect(Collectors.joining(", "));
        String listed =
                nodes.size() > NAMED_MAX ? CommonText.MORE_NAMES.format(names, nodes.size() - NAMED_MAX) : names;
        ReasonKind kind = nodes.size() == 1 ? VolumeWaitText.NODE_MAY_BE_NEWER : VolumeWaitText.NODES_MAY_BE_NEWER;
        return Optional.of(kind.format(listed));
    }

    /// Returns what a user can do about a volume for which [#explain] has a reason.
    public static Reason remedy(Volume volume) {
        return VolumeWaitText.START_OR_ADOPT.with(volume.name(), volume.home().hostname());
    }

    /// Returns the cluster with another list of awaited nodes.
    public static Cluster replace(Cluster cluster, List<Id<Node>> nodes) {
        return cluster.withBackups(cluster.backups().withAwaitedNodes(nodes));
    }
}
