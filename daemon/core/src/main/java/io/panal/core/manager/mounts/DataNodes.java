package io.panal.core.manager.mounts;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.api.reason.CommonText;
import io.panal.api.request.Constraint;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Finds the nodes on which a service may have left files.
final class DataNodes {
    /// Limits the host names in a message.
    private static final int NAMED_MAX = 3;

    private DataNodes() {}

    /// Returns the nodes that may have a service's files in a location: the owner of a pinned volume, or else the
    /// nodes of the service's tasks. An unpinned volume may also be on each node that a task has left long ago.
    static LeftData.Holders of(DataLocation location, Service service, View view) {
        boolean isVolume = location.kind() == DataLocation.Kind.VOLUME;
        Optional<Volume> pinned = isVolume ? view.volumeNamed(location.name()) : Optional.empty();
        if (pinned.isPresent()) {
            return of(pinned.get(), view);
        }
        Set<Id<Node>> used = view.tasksOf(service.id()).stream()
                .filter(task -> task.pace().runningSince().isPresent())
                .flatMap(task -> task.nodeId().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        List<Constraint> constraints = Constraint.of(service.spec().taskTemplate());
        return new LeftData.Holders(
                view.nodes().all().stream()
                        .filter(node -> used.contains(node.id())
                                || ((isVolume || used.isEmpty()) && Constraint.allMatch(constraints, node)))
                        .toList(),
                used);
    }

    /// Returns the owner of a pinned volume; no node if the volume's data is given up.
    static LeftData.Holders of(Volume volume, View view) {
        Optional<Node> owner = volume.condition().state() == Volume.State.REMOVING
                ? Optional.empty()
                : volume.owner().flatMap(view.nodes()::find);
        return new LeftData.Holders(
                owner.stream().toList(), owner.map(node -> Set.of(node.id())).orElse(Set.of()));
    }

    /// Returns the nodes that a service's constraints allow.
    static List<Node> allowedFor(Service service, View view) {
        List<Constraint> constraints = Constraint.of(service.spec().taskTemplate());
        return view.nodes().all().stream()
                .filter(node -> Constraint.allMatch(constraints, node))
                .toList();
    }

    /// Returns whether a constraint selects or excludes a node by its ID or host name.
    static boolean namesNode(Constraint constraint) {
        return constraint.key().equalsIgnoreCase("node.id") || constraint.key().equalsIgnoreCase("node.hostname");
    }

    /// Returns the first host names, and counts the rest.
    static String summarize(List<Node> nodes) {
        String first =
                nodes.stream().map(Node::hostname).sorted().limit(NAMED_MAX).collect(Collectors.joining(", "));
        return nodes.size() <= NAMED_MAX ? first : CommonText.MORE_NAMES.format(first, nodes.size() - NAMED_MAX);
    }
}
