package io.panal.core.manager;

import io.panal.api.codec.Release;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Issuer;
import io.panal.api.model.Label;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.ProviderSettings;
import io.panal.api.model.Revision;
import io.panal.api.model.RouteClaim;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.StackSetting;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeHome;
import io.panal.core.access.Stacks;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.dispatcher.Dispatcher;
import io.panal.core.manager.endpoints.NetworkChanges;
import io.panal.core.manager.endpoints.WireGuardPeers;
import io.panal.core.manager.scheduler.HostRequirements;
import io.panal.core.route.Routes;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Determines which parts of the nodes' orders (desired state) a committed batch may change, so that the
/// dispatcher recomputes only these parts.
final class AffectedOrders {
    private AffectedOrders() {}

    /// Returns the nodes, tasks, networks and volumes whose desired state must be recomputed for the nodes after a
    /// Raft commit.
    @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
    static Dispatcher.Invalidation collect(Batch batch, View before, View after) {
        Collector collector = new Collector();
        List<Volume> createdOrDeleted = new ArrayList<>();
        for (Change change : batch.changes()) {
            switch (change) {
                case Change.Put(Task task) ->
                    collector.addTaskChange(before.tasks().find(task.id()), task, after);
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
        if (after.nodes() != before.nodes()
                && AnonymousVolumes.isSupported(before) != AnonymousVolumes.isSupported(after)) {
            after.tasks().all().forEach(collector::markTask);
        }
        if (collector.affectsAllRoutes) {
            Routes.claimants(after).forEach(service -> collector.markRoutes(service, after));
        }
        return new Dispatcher.Invalidation(
                collector.nodes, collector.networks, collector.volumes, collector.affectsAllNodes);
    }

    /// Returns true if the service's host requirements, which nodes must check, differ between the two views.
    private static boolean changesHostChecks(Service service, View before, View after) {
        return !before.services()
                .find(service.id())
                .flatMap(previous -> HostRequirements.of(previous, before))
                .equals(HostRequirements.of(service, after));
    }

    /// Invalidates the parts of the nodes' desired state that depended on an object's previous version. Does
    /// nothing for a new object.
    private static void collectPreviousVersion(Stored<?> object, View before, Collector collector) {
        before.find(Kind.of(object).name(), object.id().value()).ifPresent(previous -> {
            collector.add(previous, before);
            collector.addNodeChange(previous, object, before);
        });
    }

    /// Accumulates the nodes, tasks, networks and volumes that the changes of one batch affect.
    private static final class Collector {
        /// The nodes whose desired state must be recomputed, each with the affected tasks.
        private final Map<Id<Node>, List<Id<Task>>> nodes = new LinkedHashMap<>();
        /// The changed services and endpoints in each affected network.
        private final Map<Id<Network>, NetworkChanges> networks = new LinkedHashMap<>();

        /// The volumes whose desired state must be recomputed, by node.
        private final Map<Id<Node>, Set<Id<Volume>>> volumes = new LinkedHashMap<>();
        /// Records that the commit may change the desired state of every node.
        private boolean affectsAllNodes;
        /// Records that the HTTPS routes of every service must be recomputed.
        private boolean affectsAllRoutes;

        /// Invalidates all parts of the nodes' desired state that depend on a stored object.
        void add(Stored<?> object, View view) {
            switch (object) {
                case Task task -> {
                    markTask(task);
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
                            .forEach(vip ->
                                    markNetwork(vip.networkId()).services().add(service.id()));
                    if (!Attachments.hasVirtualIps(service.spec())) {
                        Attachments.namedBy(service.spec(), view)
                                .forEach(network ->
                                        markNetwork(network).services().add(service.id()));
                    }
                    if (!service.spec()
                                    .routeClaim()
                                    .effectiveUnder(view.httpsSettings())
                                    .equals(RouteClaim.NONE)
                            || Routes.isTargetOfFiles(service.spec(), view)) {
                        markRoutes(service, view);
                    }
                    affectsAllRoutes |= Routes.affectsOtherRoutes(service.spec(), view);
                    // A router with a higher priority may shadow the routes of other services.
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
                case VolumeHome home -> {
                    home.nodes().forEach(this::markNode);
                    view.tasksIn(home.service(), home.holder().slot(), "").forEach(this::markTask);
                }
                case Network network -> markNetwork(network.id());
                case Revision revision -> view.tasksFrom(revision.id()).forEach(task -> add(task, view));
                // The cluster's settings determine whether Traefik labels define routes.
                case Cluster _ -> {
                    affectsAllNodes = true;
                    affectsAllRoutes = true;
                    Routes.targetsOfFiles(view).forEach(target -> markInIngress(target, view));
                    Routes.authServicesOfFiles(view).forEach(auth -> markInIngress(auth, view));
                }
                case Certificate _, Issuer _ -> affectsAllNodes = true;
                // A stack's new secret may replace the secret that a label has referred to so far.
                case Secret _ ->
                    view.servicesClaimingRoutes().stream()
                            .filter(service -> service.spec().labels().containsKey(Label.HTTPS_USERS.key()))
                            .forEach(service -> markInIngress(service, view));
                case Config config
                when StackSetting.of(config.spec().labels()).equals(Optional.of(StackSetting.MAINTENANCE)) ->
                    view.servicesOfStack(Stacks.of(config, view)).forEach(service -> markRoutes(service, view));
                // A config is immutable, and cannot be deleted while in use by a service.
                case Config _ -> {}
                case User _, UserCredentials _, ProviderSettings _, UserAuthority _ -> {}
            }
        }

        /// Schedules the recomputation of the nodes' desired state after a change to a service with HTTPS
        /// routes. Covers the ingress entries of the service and of the related authentication services. All
        /// nodes are affected, because every node receives the routes' certificates.
        private void markRoutes(Service service, View view) {
            affectsAllNodes = true;
            markInIngress(service, view);
            Routes.affectedAuthServices(service.spec(), view).forEach(auth -> markInIngress(auth, view));
        }

        /// Marks the service's part of the ingress network's configuration for recomputation. Does nothing
        /// without an ingress network.
        private void markInIngress(Service service, View view) {
            view.ingress()
                    .ifPresent(ingress -> markNetwork(ingress.id()).services().add(service.id()));
        }

        /// Marks the parts of the nodes' desired state that must be recomputed for a new or updated task. If
        /// the task's assignment is unchanged, marks only the network endpoints.
        void addTaskChange(Optional<Task> previous, Task next, View view) {
            if (previous.filter(previousTask -> hasSameOrder(previousTask, next, view))
                    .isPresent()) {
                markEndpoints(next);
            } else {
                previous.ifPresent(previousTask -> add(previousTask, view));
                add(next, view);
            }
        }

        /// Returns whether an update of a task leaves the assignment sent to the task's node unchanged.
        ///
        /// Most updates are a node's own progress reports. A report changes the assignment only if the task's
        /// hooks depend on which task ran first.
        private static boolean hasSameOrder(Task previous, Task next, View view) {
            return previous.isAssigned()
                    && previous.desiredState() == next.desiredState()
                    && previous.fence().equals(next.fence())
                    && next.isLive()
                    && previous.networksAttachments().equals(next.networksAttachments())
                    && view.revisionOf(next).extensions().isEmpty();
        }

        /// Schedules the recomputation of a task's entries in the nodes' network configuration, for each
        /// network of the task.
        private void markEndpoints(Task task) {
            task.networksAttachments()
                    .forEach(attachment ->
                            markNetwork(attachment.network()).tasks().add(task.id()));
        }

        /// Invalidates the desired state of other nodes after an update of a node; ignores other kinds of
        /// objects.
        ///
        /// All nodes must be informed when a node's addresses change, or when a node stops being a manager.
        void addNodeChange(Stored<?> previous, Stored<?> next, View view) {
            if (previous instanceof Node previousNode && next instanceof Node nextNode) {
                if (!previousNode.status().addr().equals(nextNode.status().addr())
                        || previousNode.transferPort() != nextNode.transferPort()) {
                    view.volumesOn(previousNode.id()).forEach(volume -> add(volume, view));
                }
                // Some rules wait for the last node's upgrade.
                affectsAllRoutes |= !previousNode.release().equals(nextNode.release());
                affectsAllNodes |= !previousNode.managerAddress().equals(nextNode.managerAddress())
                        || !previousNode.senderAddresses().equals(nextNode.senderAddresses())
                        || WireGuardPeers.areChangedBy(previousNode, nextNode, view)
                        || (!view.movingAddresses().isEmpty()
                                && AddressCandidates.affectsCandidates(previousNode, nextNode));
            }
        }

        /// Marks a task's assignment for recomputation.
        void markTask(Task task) {
            task.nodeId().ifPresent(node -> markNode(node).add(task.id()));
        }

        /// Marks a node's desired state for recomputation, and returns the mutable list of the node's affected
        /// tasks.
        private List<Id<Task>> markNode(Id<Node> node) {
            return nodes.computeIfAbsent(node, _ -> new ArrayList<>());
        }

        /// Marks a network as affected, and returns the mutable record of the network's changes.
        private NetworkChanges markNetwork(Id<Network> network) {
            return networks.computeIfAbsent(network, _ -> new NetworkChanges());
        }
    }
}
