package io.panal.core.manager;

import io.panal.core.codec.Release;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.dispatcher.Dispatcher;
import io.panal.core.manager.endpoints.NetworkChanges;
import io.panal.core.manager.scheduler.HostRequirements;
import io.panal.core.model.Certificate;
import io.panal.core.model.Cluster;
import io.panal.core.model.Config;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Issuer;
import io.panal.core.model.Label;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Revision;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.RouteLink;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.Stored;
import io.panal.core.model.Task;
import io.panal.core.model.User;
import io.panal.core.model.UserAuthority;
import io.panal.core.model.Volume;
import io.panal.core.route.Routes;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Finds out which nodes' orders a committed batch may change.
final class AffectedOrders {
    private AffectedOrders() {}

    static Dispatcher.Invalidation collect(Batch batch, View before, View after) {
        Collector collector = new Collector();
        List<Volume> createdOrDeleted = new ArrayList<>();
        for (Change change : batch.changes()) {
            switch (change) {
                case Change.Put(Task task) -> collector.addTaskChange(before.tasks().find(task.id()), task, after);
                case Change.Put(Stored<?> object) -> {
                    if (object instanceof Volume volume
                            && before.volumes().find(volume.id()).isEmpty()) {
                        createdOrDeleted.add(volume);
                    }
                    collector.affectsAllNodes |=
                            object instanceof Service service && changesHostChecks(service, before, after);
                    collector.affectsAllNodes |= object instanceof Node node
                            && before.nodes().find(node.id()).isEmpty();
                    collectPreviousVersion(object, before, collector);
                    collector.add(object, after);
                }
                case Change.Delete(String kind, String id) ->
                    before.find(kind, id).ifPresent(previous -> {
                        collector.add(previous, before);
                        collector.affectsAllNodes |= previous instanceof Node;
                        collector.affectsAllNodes |= previous instanceof Service service
                                && HostRequirements.of(service, before).isPresent();
                        collector.affectsAllRoutes |=
                                previous instanceof Node node && !node.release().equals(Release.CURRENT);
                        if (previous instanceof Volume volume) {
                            createdOrDeleted.add(volume);
                        }
                    });
            }
        }
        VolumeClaims.tasksMounting(createdOrDeleted, after).forEach(task -> collector.add(task, after));

        if (collector.affectsAllRoutes) {
            Routes.claimants(after).forEach(service -> collector.markRoutes(service, after));
        }
        return new Dispatcher.Invalidation(collector.nodes, collector.networks, collector.volumes, collector.affectsAllNodes);
    }

    private static boolean changesHostChecks(Service service, View before, View after) {
        return !before.services()
                .find(service.id())
                .flatMap(previous -> HostRequirements.of(previous, before))
                .equals(HostRequirements.of(service, after));
    }

    private static void collectPreviousVersion(Stored<?> object, View before, Collector collector) {
        before.find(Kind.of(object).name(), object.id().value()).ifPresent(previous -> {
            collector.add(previous, before);
            collector.addNodeChange(previous, object, before);
        });
    }

    private static final class Collector {
        private final Map<Id<Node>, List<Id<Task>>> nodes = new LinkedHashMap<>();
        private final Map<Id<Network>, NetworkChanges> networks = new LinkedHashMap<>();

        private final Map<Id<Node>, Set<Id<Volume>>> volumes = new LinkedHashMap<>();
        private boolean affectsAllNodes;
        private boolean affectsAllRoutes;

        void add(Stored<?> object, View view) {
            switch (object) {
                case Task task -> {
                    task.nodeId().ifPresent(node -> markNode(node).add(task.id()));
                    markEndpoints(task);
                }
                case Node node -> {
                    // Templates in a task's files may use the node's description.
                    markNode(node.id());
                    view.tasksOn(node.id()).forEach(task -> add(task, view));
                    view.guestsOn(node.id()).forEach(guest -> add(guest, view));
                    node.attachments()
                            .forEach(attachment ->
                                    markNetwork(attachment.network()).nodes().add(node.id()));
                }
                case Guest guest -> {
                    markNode(guest.node());
                    markNetwork(guest.network()).guests().add(guest.id());
                }
                case Volume volume ->
                    volume.nodes().forEach(node -> {
                        markNode(node);
                        volumes.computeIfAbsent(node, _ -> new LinkedHashSet<>())
                                .add(volume.id());
                    });
                case Service service -> {
                    view.mounts()
                            .namesOf(service.id())
                            .flatMap(name -> view.volumeNamed(name).stream())
                            .forEach(volume -> add(volume, view));
                    service.endpoint()
                            .virtualIps()
                            .forEach(vip -> markNetwork(vip.networkId()).services().add(service.id()));
                    if (!Attachments.hasVirtualIps(service.spec())) {
                        Attachments.namedBy(service.spec(), view)
                                .forEach(network -> markNetwork(network).services().add(service.id()));
                    }
                    if (!service.spec().routeClaim().effectiveUnder(view.httpsSettings()).equals(RouteClaim.NONE)
                            || Routes.isTargetOfFiles(service.spec(), view)) {
                        markRoutes(service, view);
                    }
                    affectsAllRoutes |= Routes.affectsOtherRoutes(service.spec(), view);
                    // A router of a higher priority may hide theirs.
                    RouteLink.COVERS
                            .namesOf(service.spec())
                            .map(key -> key.split("[/?]", 2)[0])
                            .distinct()
                            .flatMap(host -> Routes.claimants(host, view))
                            .forEach(other -> markInIngress(other, view));
                    for (Task task : view.tasksOf(service.id())) {
                        add(task, view);
                    }
                }
                case Network network -> markNetwork(network.id());
                case Revision revision -> view.tasksFrom(revision.id()).forEach(task -> add(task, view));
                // Its settings say whether Traefik's labels give routes.
                case Cluster _ -> {
                    affectsAllNodes = true;
                    affectsAllRoutes = true;
                    Routes.targetsOfFiles(view).forEach(target -> markInIngress(target, view));
                    Routes.authServicesOfFiles(view).forEach(auth -> markInIngress(auth, view));
                }
                case Certificate _, Issuer _ -> affectsAllNodes = true;
                // A new secret of a stack may take the place of the one that a label has meant so far.
                case Secret _ ->
                    view.servicesClaimingRoutes().stream()
                            .filter(service -> service.spec().labels().containsKey(Label.HTTPS_USERS.key()))
                            .forEach(service -> markInIngress(service, view));
                // Its content never changes, and it cannot be deleted while a service uses it.
                case Config _ -> {}
                case User _, UserAuthority _ -> {}
            }
        }

        /// All nodes get the certificates of the hosts that have routes.
        private void markRoutes(Service service, View view) {
            affectsAllNodes = true;
            markInIngress(service, view);
            Routes.affectedAuthServices(service.spec(), view).forEach(auth -> markInIngress(auth, view));
        }

        private void markInIngress(Service service, View view) {
            view.ingress().ifPresent(ingress -> markNetwork(ingress.id()).services().add(service.id()));
        }

        void addTaskChange(Optional<Task> previous, Task next, View view) {
            if (previous.filter(previousTask -> hasSameOrder(previousTask, next, view)).isPresent()) {
                markEndpoints(next);
            } else {
                previous.ifPresent(previousTask -> add(previousTask, view));
                add(next, view);
            }
        }

        /// Most changes are a node's own reports of a task's progress. They change its order only if its
        /// hooks depend on which task ran first.
        private static boolean hasSameOrder(Task previous, Task next, View view) {
            return previous.isAssigned()
                    && previous.desiredState() == next.desiredState()
                    && previous.fence().equals(next.fence())
                    && next.isLive()
                    && previous.networksAttachments().equals(next.networksAttachments())
                    && view.revisionOf(next).extensions().isEmpty();
        }

        private void markEndpoints(Task task) {
            task.networksAttachments()
                    .forEach(attachment -> markNetwork(attachment.network()).tasks().add(task.id()));
        }

        /// All nodes must learn when a node's addresses change or it stops being a manager.
        void addNodeChange(Stored<?> previous, Stored<?> next, View view) {
            if (previous instanceof Node previousNode && next instanceof Node nextNode) {
                if (!previousNode.status().addr().equals(nextNode.status().addr()) || previousNode.transferPort() != nextNode.transferPort()) {
                    view.volumesOn(previousNode.id()).forEach(volume -> add(volume, view));
                }
                // Some rules wait for the last node's upgrade.
                affectsAllRoutes |= !previousNode.release().equals(nextNode.release());
                affectsAllNodes |= !previousNode.managerAddress().equals(nextNode.managerAddress())
                        || !previousNode.senderAddresses().equals(nextNode.senderAddresses())
                        || (!view.movingAddresses().isEmpty() && AddressCandidates.affectsCandidates(previousNode, nextNode));
            }
        }

        /// @return the node's tasks that are marked so far
        private List<Id<Task>> markNode(Id<Node> node) {
            return nodes.computeIfAbsent(node, _ -> new ArrayList<>());
        }

        private NetworkChanges markNetwork(Id<Network> network) {
            return networks.computeIfAbsent(network, _ -> new NetworkChanges());
        }
    }
}
