package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.StandbyText;
import io.panal.api.reason.VolumeCommandText;
import io.panal.core.store.Load;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Chooses target nodes for pinned volumes, considering all services that must run on the same node as the
/// volumes.
public final class VolumeDestinations {
    private VolumeDestinations() {}

    /// Checks that a node can take a set of volumes that must stay together, by checking that the volumes'
    /// services can run there. Returns an error message with a remedy, or empty.
    public static Optional<String> validateTarget(VolumeClaims.Group group, Node node, View view) {
        ReasonKind remedy = Filters.acceptsTasks(node)
                ? VolumeCommandText.CHOOSE_OTHER_NODE_OR_CHANGE
                : VolumeCommandText.CHOOSE_OTHER_NODE;
        return obstacle(group, node, view).map(remedy::format);
    }

    /// Returns why a set of volumes cannot move to the node because the services that use the volumes cannot run
    /// there; empty if the node is suitable. The message contains no advice on a fix.
    public static Optional<String> obstacle(VolumeClaims.Group group, Node node, View view) {
        return schedulingObstacle(group, node, view).or(() -> hostObstacle(group, node, view));
    }

    /// Explains why a set of volumes cannot move to an otherwise suitable node: the node lacks a host path, device
    /// or port that the services need. Ignores nodes that already own any of the volumes.
    public static Optional<String> hostObstacleElsewhere(VolumeClaims.Group group, View view) {
        List<Volume> volumes = group.volumes(view);
        return view.nodes().all().stream()
                .filter(node -> volumes.stream().noneMatch(volume -> volume.isOwnedBy(node.id())))
                .filter(node -> schedulingObstacle(group, node, view).isEmpty())
                .flatMap(node -> hostObstacle(group, node, view).stream())
                .findFirst();
    }

    /// Describes a host requirement of the group's services that the node has not checked yet, as just after a
    /// daemon start. Returns empty if no check is pending.
    public static Optional<String> pendingCheck(VolumeClaims.Group group, Node node, View view) {
        return group.services().stream()
                .flatMap(service -> NodeSuitability.forService(service, view).pendingCheck(node).stream())
                .findFirst()
                .map(requirement -> StandbyText.NOT_CHECKED_YET.format(node.hostname(), requirement));
    }

    /// Explains why a node's host cannot run the services that share these volumes, such as a missing bind mount
    /// source; empty if no host requirement is unmet.
    public static Optional<String> hostObstacle(VolumeClaims.Group group, Node node, View view) {
        return group.services().stream()
                .flatMap(
                        service -> NodeSuitability.forService(service, view)
                                .hostObstacle(node)
                                .map(clause -> describe(service, node, clause))
                                .stream())
                .findFirst();
    }

    /// Returns the message "service S cannot run on N, which …", ending with `clause`.
    private static String describe(Service service, Node node, String clause) {
        return StandbyText.SERVICE_CANNOT_RUN.format(service.spec().name(), node.hostname(), clause);
    }

    /// Returns why a node cannot run the services that must stay with a set of volumes; empty if one task of each
    /// service fits on the node.
    private static Optional<String> schedulingObstacle(VolumeClaims.Group group, Node node, View view) {
        if (!Filters.acceptsTasks(node)) {
            return Optional.of(
                    StandbyText.NODE_CLAUSE.format(node.hostname(), NodeSuitability.unavailabilityClause(node)));
        }
        if (node.diskFault().isPresent()) {
            return Optional.of(StandbyText.NODE_DISK_FAILED.format(node.hostname()));
        }
        Load load = view.loads().of(node.id());
        for (Service service : group.services()) {
            PlacementRequirements need =
                    PlacementRequirements.of(view.revisions().require(service.revision()));
            Optional<String> reason = NodeSuitability.rejectionClause(
                    need, node, new Candidate(node, load, 0, view.loads().taskCount(service.id(), node.id())), view);
            if (reason.isPresent()) {
                return Optional.of(describe(service, node, reason.get()));
            }
            load = load.adjust(need.reserved(), 1, 1);
        }
        return Optional.empty();
    }

    /// Returns the best node for volumes that must stay together. Prefers a node that owns some of the volumes,
    /// then a node with few other replicas ([Members]), few incoming volumes and few tasks.
    ///
    /// @param avoided the ID of a node to choose only as a last resort
    /// @return empty if no node suits all services of the group
    public static Optional<Node> forGroup(VolumeClaims.Group group, String avoided, View view) {
        return chooseAmong(view.nodes().all(), group, avoided, view);
    }

    /// Returns the best target node for a volume move that the leader starts automatically, among the nodes that
    /// [CopyNodes] allows.
    public static Optional<Node> forEvacuation(VolumeClaims.Group group, String avoided, View view) {
        CopyNodes allowed = CopyNodes.of(group.volumes(view), view);
        return chooseAmong(view.nodes().all().stream().filter(allowed::allows).toList(), group, avoided, view);
    }

    /// Returns the best node for a volume group's standby (replica). Prefers a healthy node with few volumes,
    /// standbys and tasks.
    ///
    /// A manager's volumes prefer another manager, so that no worker gets their data. A worker's volumes do not,
    /// because a few managers would then have the standbys of many workers.
    ///
    /// @return empty if no node that `isAdmitted` accepts suits all services of the group
    public static Optional<Node> forStandby(VolumeClaims.Group group, Predicate<Id<Node>> isAdmitted, View view) {
        Map<Id<Node>, Integer> members = countMembersByNode(group, view);
        boolean isOnManager = group.volumes(view).stream()
                .flatMap(volume -> volume.owner().flatMap(view.nodes()::find).stream())
                .anyMatch(Node::isManager);
        return view.nodes().all().stream()
                .filter(node -> isAdmitted.test(node.id())
                        && validateTarget(group, node, view).isEmpty())
                .min(Comparator.comparing(Node::isImpaired)
                        .thenComparing(Node::isFlapping)
                        .thenComparing(node -> pendingCheck(group, node, view).isPresent())
                        .thenComparing(node -> members.getOrDefault(node.id(), 0))
                        .thenComparing(node -> isOnManager && !node.isManager())
                        .thenComparingInt(node -> view.volumesOn(node.id()).size())
                        .thenComparingInt(node -> view.loads().of(node.id()).tasks()));
    }

    /// Counts on each node the replicas of the services that mount these volumes, for choosing where to move the
    /// volumes. Only services with a disruption budget count.
    private static Map<Id<Node>, Integer> countMembersByNode(VolumeClaims.Group group, View view) {
        Map<Id<Node>, Integer> members = new TreeMap<>();
        group.services().stream()
                .filter(service -> service.spec().maxUnavailable().isPresent())
                .forEach(service -> Members.countByNode(service, view)
                        .forEach((node, count) -> members.merge(node, count, Integer::sum)));
        return members;
    }

    /// Returns the best of `nodes` for volumes that must stay together, ranked as in [#forGroup]; empty if no node
    /// is suitable.
    ///
    /// @param avoided the ID of a node to choose only as a last resort
    static Optional<Node> chooseAmong(Collection<Node> nodes, VolumeClaims.Group group, String avoided, View view) {
        List<Volume> volumes = group.volumes(view);
        Map<Id<Node>, Integer> members = countMembersByNode(group, view);
        return nodes.stream()
                .filter(node -> validateTarget(group, node, view).isEmpty())
                .min(Comparator.comparing(
                                (Node node) -> volumes.stream().noneMatch(volume -> volume.isOwnedBy(node.id())))
                        .thenComparing(node -> members.getOrDefault(node.id(), 0))
                        .thenComparing(Node::isImpaired)
                        .thenComparing(Node::isFlapping)
                        .thenComparing(node -> node.id().value().equals(avoided))
                        .thenComparingLong(
                                node -> view.loads().of(node.id()).tasks() + countIncomingVolumes(node, view)));
    }

    /// Returns how many volumes are being moved or restored to the node.
    private static long countIncomingVolumes(Node node, View view) {
        return view.volumesOn(node.id()).stream()
                .filter(volume -> volume.transfer().map(Volume.Transfer::target).equals(Optional.of(node.id())))
                .count();
    }
}
