package io.panal.core.manager.endpoints;

import io.panal.api.codec.Feature;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Issuer;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.WireGuardStage;
import io.panal.core.agent.AddressOrder;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.NetworkOrders.Overlay;
import io.panal.core.agent.WireGuardOrders;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.route.HostCertificates;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Computes the desired network configuration of each node's kernel, and recomputes only the changed parts.
public final class Endpoints {
    /// The UDP port for VXLAN traffic, unless the swarm configures another port.
    private static final int DEFAULT_DATA_PATH_PORT = 4789;

    /// Caches the peers, load-balanced services and DNS names of each overlay network.
    private final Map<Id<Network>, Mesh> meshes = new LinkedHashMap<>();
    /// Caches the source IP addresses of all nodes. The messages to all nodes share this list, which makes
    /// comparisons fast.
    private Optional<List<String>> senders = Optional.empty();

    /// Caches the certificates and HTTPS settings. The messages to all nodes share this object, which makes
    /// comparisons fast.
    private Optional<NetworkOrders.Https> https = Optional.empty();

    /// Caches the part of [#https] that workers get.
    private Optional<NetworkOrders.Https> workerHttps = Optional.empty();

    /// Caches each node's moving address configuration; empty until computed.
    private Optional<Map<Id<Node>, List<AddressOrder>>> movingAddressOrders = Optional.empty();

    /// Caches the WireGuard peers, which the messages to all nodes share; empty until computed.
    private Optional<List<WireGuardOrders.Peer>> wireGuardPeers = Optional.empty();

    private final Quarantine quarantine;

    /// Creates an instance with empty caches.
    ///
    /// @param quarantine the registry that isolates a service whose computation throws an exception
    public Endpoints(Quarantine quarantine) {
        this.quarantine = quarantine;
    }

    /// Updates the cached configuration of the networks that a state change affects.
    ///
    /// @param view the cluster state after the change
    /// @return the nodes whose configuration may have changed, possibly with duplicates
    public List<Id<Node>> applyChanges(Map<Id<Network>, NetworkChanges> networks, View view) {
        List<Id<Node>> affected = new ArrayList<>();
        networks.forEach((id, changes) -> {
            Optional<Mesh> cached = Optional.ofNullable(meshes.get(id));
            Optional<Network> network = view.networks().find(id).filter(stored -> !stored.isNodeLocal());
            if (cached.isPresent() && cached.map(Mesh::network).equals(network)) {
                affected.addAll(cached.get().update(changes, view));
            } else {
                meshes.remove(id);
                cached.ifPresent(previous -> affected.addAll(previous.nodes()));
                network.ifPresent(next -> affected.addAll(mesh(next, view).nodes()));
            }
        });
        return affected;
    }

    /// Clears all caches, so that each node's network configuration is computed from scratch.
    public void invalidateAll() {
        meshes.clear();
        invalidateShared();
    }

    /// Discards the cached network configuration that is common to all nodes, such as HTTPS routes and moving
    /// addresses. Must be called when a node joins, leaves or changes addresses, or when a route or certificate
    /// changes.
    public void invalidateShared() {
        workerHttps = Optional.empty();
        https = Optional.empty();
        senders = Optional.empty();
        wireGuardPeers = Optional.empty();
        movingAddressOrders = Optional.empty();
    }

    /// Returns the sorted source IP addresses of all nodes, from the cache if possible.
    private List<String> senderAddresses(View view) {
        if (senders.isEmpty()) {
            NavigableSet<String> all = new TreeSet<>();
            view.nodes().all().forEach(node -> all.addAll(node.senderAddresses()));
            senders = Optional.of(List.copyOf(all));
        }
        return senders.get();
    }

    /// Returns the certificates, ACME challenge tokens and settings for a node's HTTPS proxy, from the cache
    /// if possible.
    private NetworkOrders.Https httpsOrders(Node node, View view) {
        if (https.isEmpty()) {
            // Each name gets a copy of its wildcard. So the proxy presents it for no other name, such as that of
            // the dashboard.
            List<NetworkOrders.ServedCertificate> served = HostCertificates.of(view).byHost().entrySet().stream()
                    .flatMap(host -> host
                            .getValue()
                            .present()
                            .issued()
                            .map(issued -> new NetworkOrders.ServedCertificate(host.getKey(), issued.pem()))
                            .stream())
                    .toList();
            List<String> tokens = view.certificates().all().stream()
                    .flatMap(certificate -> certificate.order().stream())
                    .map(Certificate.Order::token)
                    .filter(token -> !token.isEmpty())
                    .toList();
            https = Optional.of(new NetworkOrders.Https(
                    view.issuer().map(Issuer::thumbprint).orElse(""),
                    served,
                    Routes.blockedRoutes(view),
                    tokens,
                    view.httpsSettings().proxySubset(),
                    view.dashboard()));
            workerHttps = https.map(NetworkOrders.Https::forWorker);
        }
        return (node.isManager() ? https : workerHttps).orElseThrow();
    }

    /// Returns the nodes that may send packets to tasks in a network.
    public Collection<Id<Node>> nodesOf(Network network, View view) {
        return mesh(network, view).nodes();
    }

    /// Returns the cached peers, services and DNS names of an overlay network, computed on first use.
    private Mesh mesh(Network network, View view) {
        return meshes.computeIfAbsent(network.id(), _ -> new Mesh(network, view, quarantine));
    }

    /// Returns the desired network configuration of one node.
    ///
    /// @param taskNetworks the networks of the node's tasks that have not ended
    public NetworkOrders ordersFor(Node node, NavigableSet<Id<Network>> taskNetworks, View view) {
        int port = view.cluster()
                .map(cluster -> cluster.addressing().dataPathPort())
                .filter(number -> number > 0)
                .orElse(DEFAULT_DATA_PATH_PORT);
        WireGuardStage stage = view.cluster().map(Cluster::wireGuardStage).orElse(WireGuardStage.OFF);
        List<Guest> guests = List.copyOf(view.guestsOn(node.id()));
        List<Overlay> overlays = new ArrayList<>();
        List<Network> known = new ArrayList<>();
        for (Id<Network> id : networks(node, taskNetworks, guests)) {
            Optional<Network> network = view.networks().find(id).filter(stored -> !stored.isPredefined());
            Optional<Mesh> mesh =
                    network.filter(stored -> !stored.isNodeLocal()).map(stored -> mesh(stored, view));
            mesh.filter(built -> !wouldLeak(node, built.network(), stage))
                    .ifPresent(built -> overlays.add(built.overlay(node)));
            network.filter(stored -> !stored.departing())
                    .ifPresent(stored ->
                            known.add(mesh.map(Mesh::networkWithoutKeys).orElseGet(stored::withoutEncryptionKeys)));
        }
        if (movingAddressOrders.isEmpty()) {
            movingAddressOrders = Optional.of(AddressCandidates.orders(view));
        }
        boolean needsPeers = stage != WireGuardStage.OFF || overlays.stream().anyMatch(Overlay::encrypted);
        return new NetworkOrders(
                node.status().addr(),
                port,
                overlays,
                guests,
                known,
                senderAddresses(view),
                httpsOrders(node, view),
                movingAddressOrders.get().getOrDefault(node.id(), List.of()),
                new WireGuardOrders(stage, node.transferPort(), needsPeers ? wireGuardPeers(view) : List.of()));
    }

    private List<WireGuardOrders.Peer> wireGuardPeers(View view) {
        if (wireGuardPeers.isEmpty()) {
            wireGuardPeers = Optional.of(WireGuardPeers.of(view));
        }
        return wireGuardPeers.get();
    }

    /// Returns whether a node of the previous release would send packets in clear that must be encrypted. The node
    /// does not get such a network.
    private static boolean wouldLeak(Node node, Network network, WireGuardStage stage) {
        boolean needsWireGuard = network.sealing().isEmpty() && (network.isEncrypted() || stage.isSending());
        return needsWireGuard && !node.supports(Feature.WIREGUARD);
    }

    /// Returns the networks in which the node, or any task or standalone container on the node, has an address.
    private static NavigableSet<Id<Network>> networks(
            Node node, NavigableSet<Id<Network>> taskNetworks, List<Guest> guests) {
        NavigableSet<Id<Network>> networks = new TreeSet<>(taskNetworks);
        node.attachments().forEach(attachment -> networks.add(attachment.network()));
        guests.forEach(guest -> networks.add(guest.network()));
        return networks;
    }
}
