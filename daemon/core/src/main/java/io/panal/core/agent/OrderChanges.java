package io.panal.core.agent;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.core.agent.NetworkOrders.Backend;
import io.panal.core.agent.NetworkOrders.BalancedService;
import io.panal.core.agent.NetworkOrders.Overlay;
import io.panal.core.agent.NetworkOrders.Peer;
import io.panal.core.agent.NetworkOrders.ServedCertificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The delta between two desired states of a node, so that a message's size depends on the change and not on the
/// size of the cluster.
///
/// Only the connection from the leader to the node uses this record. Both ends have the complete state.
///
/// @param since the generation of the state to which the changes apply
/// @param rest the new state without tasks, volumes, known networks, node addresses, overlays, certificates and
///     WireGuard peers; includes the checklist only if changed
/// @param overlays the overlays whose endpoints or services have changed
/// @param settings the overlays that were added, removed or otherwise changed, without endpoints and services.
///     `rest` omits overlays because a node may be in a thousand
/// @param certificates the changed certificates; empty if none has changed
/// @param wireGuardPeers the changed WireGuard peers; empty if none has changed
public record OrderChanges(
        long since,
        Assignments rest,
        Difference<Assignment, Id<Task>> tasks,
        Difference<VolumeOrder, String> volumes,
        Difference<Network, Id<Network>> known,
        List<Members> overlays,
        Difference<String, String> nodes,
        Optional<Difference<Overlay, Id<Network>>> settings,
        Optional<Difference<ServedCertificate, String>> certificates,
        Optional<Difference<WireGuardOrders.Peer, String>> wireGuardPeers) {
    public OrderChanges {
        nodes = nodes == null ? new Difference<String, String>(List.of(), List.of()) : nodes;
        overlays = List.copyOf(overlays);
    }

    /// The changes to the peers and services of an overlay network.
    ///
    /// @param backends the backend changes, by service ID, for each service that `services` lists without backends
    public record Members(
            Id<Network> network,
            Difference<Peer, String> peers,
            Difference<BalancedService, Id<Service>> services,
            Map<String, Difference<Backend, String>> backends) {
        /// Computes the changes to peers, services and backends between two versions of an overlay network.
        private static Members between(Overlay before, Overlay after) {
            Map<String, Difference<Backend, String>> backends = new TreeMap<>();
            var services = Difference.between(before.services(), after.services(), BalancedService::id);
            List<BalancedService> put = new ArrayList<>();
            for (BalancedService service : services.put()) {
                Optional<BalancedService> previous = find(service, before);
                previous.ifPresent(old -> backends.put(
                        service.id().value(), Difference.between(old.backends(), service.backends(), Backend::task)));
                put.add(previous.isPresent() ? service.withBackends(List.of()) : service);
            }
            return new Members(
                    after.id(),
                    Difference.between(before.peers(), after.peers(), Peer::ip),
                    new Difference<>(put, services.gone()),
                    backends);
        }

        /// Returns the overlay's version of the service with the same ID, if any.
        private static Optional<BalancedService> find(BalancedService service, Overlay overlay) {
            if (overlay.services() instanceof SharedList<?, BalancedService> shared) {
                return shared.find(service.id().value());
            }
            int at = Collections.binarySearch(overlay.services(), service, Comparator.comparing(BalancedService::id));
            return at < 0 ? Optional.empty() : Optional.of(overlay.services().get(at));
        }

        /// Returns an overlay's services with these service and backend changes applied.
        private List<BalancedService> applyToServices(Overlay before) {
            List<BalancedService> put = services.put().stream()
                    .map(service -> Optional.ofNullable(
                                    backends.get(service.id().value()))
                            .map(change -> service.withBackends(change.applyTo(
                                    find(service, before).orElseThrow().backends(), Backend::task)))
                            .orElse(service))
                    .toList();
            return new Difference<>(put, services.gone()).applyTo(before.services(), BalancedService::id);
        }

        /// Returns whether the overlay's peers and services are unchanged.
        private boolean isEmpty() {
            return peers.isEmpty() && services.isEmpty();
        }
    }

    /// Computes the delta that the leader sends to bring a node's desired state from `previous` to `next`.
    static OrderChanges between(Assignments previous, Assignments next) {
        List<Overlay> had = previous.network().overlays();
        Difference<Overlay, Id<Network>> changed =
                Difference.between(had, next.network().overlays(), Overlay::id);
        List<Members> overlays = new ArrayList<>();
        List<Overlay> settings = new ArrayList<>();
        for (Overlay overlay : changed.put()) {
            int at = Collections.binarySearch(had, overlay, Comparator.comparing(Overlay::id));
            Overlay before = at < 0 ? withoutPeersAndServices(overlay) : had.get(at);
            Members members = Members.between(before, overlay);
            if (!members.isEmpty()) {
                overlays.add(members);
            }
            if (at < 0 || !withoutPeersAndServices(before).equals(withoutPeersAndServices(overlay))) {
                settings.add(withoutPeersAndServices(overlay));
            }
        }
        return new OrderChanges(
                previous.generation(),
                withLists(
                                next,
                                List.of(),
                                List.of(),
                                new NetworkLists(List.of(), List.of(), List.of(), List.of(), List.of()))
                        .withChecklist(
                                next.checklist().equals(previous.checklist()) ? Optional.empty() : next.checklist()),
                Difference.between(previous.tasks(), next.tasks(), Assignment::task),
                Difference.between(previous.volumes(), next.volumes(), VolumeOrder::key),
                Difference.between(previous.network().known(), next.network().known(), Network::id),
                overlays,
                Difference.between(previous.network().nodes(), next.network().nodes(), Function.identity()),
                Optional.of(new Difference<>(settings, changed.gone())),
                Optional.of(Difference.between(
                                previous.network().https().certificates(),
                                next.network().https().certificates(),
                                ServedCertificate::host))
                        .filter(difference -> !difference.isEmpty()),
                Optional.of(Difference.between(
                                previous.network().wireGuard().peers(),
                                next.network().wireGuard().peers(),
                                WireGuardOrders.Peer::address))
                        .filter(difference -> !difference.isEmpty()));
    }

    /// Returns a copy of this delta with a function applied to each new or changed task.
    OrderChanges mapTasks(UnaryOperator<Assignment> change) {
        List<Assignment> put = tasks.put().stream().map(change).toList();
        var changedTasks = new Difference<>(put, tasks.gone());
        return new OrderChanges(
                since, rest, changedTasks, volumes, known, overlays, nodes, settings, certificates, wireGuardPeers);
    }

    /// Applies this delta to a node's previous desired state, and returns the complete new state.
    Assignments applyTo(Assignments previous) {
        Map<Id<Network>, Overlay> carried = overlaysById(previous);
        Map<Id<Network>, Members> changed = new TreeMap<>();
        overlays.forEach(members -> changed.put(members.network(), members));
        List<Overlay> next = new ArrayList<>();
        for (Overlay overlay : settings.orElseThrow().applyTo(previous.network().overlays(), Overlay::id)) {
            Overlay before = carried.getOrDefault(overlay.id(), overlay);
            Members members = changed.get(overlay.id());
            next.add(
                    members == null
                            ? overlay.withPeersAndServices(before.peers(), before.services())
                            : overlay.withPeersAndServices(
                                    members.peers().applyTo(before.peers(), Peer::ip),
                                    members.applyToServices(before)));
        }
        NetworkLists lists = new NetworkLists(
                next,
                known.applyTo(previous.network().known(), Network::id),
                nodes.isEmpty()
                        ? previous.network().nodes()
                        : nodes.applyTo(previous.network().nodes(), Function.identity()),
                certificates
                        .map(difference ->
                                difference.applyTo(previous.network().https().certificates(), ServedCertificate::host))
                        .orElse(previous.network().https().certificates()),
                wireGuardPeers
                        .map(difference -> difference.applyTo(
                                previous.network().wireGuard().peers(), WireGuardOrders.Peer::address))
                        .orElse(previous.network().wireGuard().peers()));
        return withLists(
                rest.withChecklist(rest.checklist().or(previous::checklist)),
                tasks.applyTo(previous.tasks(), Assignment::task),
                volumes.applyTo(previous.volumes(), VolumeOrder::key),
                lists);
    }

    /// Indexes the overlay networks of a node's desired state by network ID.
    private static Map<Id<Network>, Overlay> overlaysById(Assignments orders) {
        Map<Id<Network>, Overlay> overlays = new TreeMap<>();
        orders.network().overlays().forEach(overlay -> overlays.put(overlay.id(), overlay));
        return overlays;
    }

    /// Returns only an overlay's settings, because peers and services are sent as separate deltas.
    private static Overlay withoutPeersAndServices(Overlay overlay) {
        return overlay.withPeersAndServices(List.of(), List.of());
    }

    /// The lists in a node's desired network configuration ([NetworkOrders]) that the leader sends as deltas.
    private record NetworkLists(
            List<Overlay> overlays,
            List<Network> known,
            List<String> nodes,
            List<ServedCertificate> certificates,
            List<WireGuardOrders.Peer> wireGuardPeers) {}

    /// Returns a copy of a node's desired state with other task, volume and network lists. These lists are the
    /// parts that are sent as deltas.
    private static Assignments withLists(
            Assignments orders, List<Assignment> tasks, List<VolumeOrder> volumes, NetworkLists lists) {
        NetworkOrders network = orders.network();
        return new Assignments(
                orders.generation(),
                tasks,
                volumes,
                new NetworkOrders(
                        network.nodeAddress(),
                        network.dataPathPort(),
                        lists.overlays(),
                        network.guests(),
                        lists.known(),
                        lists.nodes(),
                        network.https().withCertificates(lists.certificates()),
                        network.addresses(),
                        network.wireGuard().withPeers(lists.wireGuardPeers())),
                orders.managers(),
                orders.heartbeat(),
                orders.role(),
                orders.trust(),
                orders.membership(),
                orders.logs(),
                orders.checklist(),
                orders.homedServices(),
                orders.backoffMax());
    }
}
