package io.panal.core.manager.endpoints;

import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.NetworkOrders.Overlay;
import io.panal.core.agent.NetworkOrders.Peer;
import io.panal.core.model.Id;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.store.View;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes the wanted network configuration of each node's kernel. Computes only changed networks again.
public final class Endpoints {
    private static final int DEFAULT_DATA_PATH_PORT = 4789;
    private static final String MTU_OPTION = "com.docker.network.driver.mtu";

    private final NavigableMap<Id<Network>, Known> meshes = new TreeMap<>();
    private final NavigableMap<Id<Network>, PeerLists> peers = new TreeMap<>();
    /// The same list for all nodes, so that their orders compare quickly.
    private Optional<List<String>> senders = Optional.empty();

    /// @param network from which `mesh` was computed
    private record Known(Network network, Mesh mesh) {}

    /// Computes the changed networks again.
    ///
    /// @param services changed services, and services with changed tasks
    /// @param view the state after the change
    /// @return the nodes whose orders may have changed
    public NavigableSet<Id<Node>> changed(
            NavigableSet<Id<Network>> networks, NavigableSet<Id<Service>> services, View view) {
        NavigableSet<Id<Node>> concerned = new TreeSet<>();
        for (Id<Network> id : networks) {
            Optional<Known> known = Optional.ofNullable(meshes.remove(id));
            Optional<Mesh> former = known.map(Known::mesh);
            Optional<Known> anew = view.networks()
                    .find(id)
                    .filter(network -> !network.isOfNode())
                    .map(network -> new Known(
                            network,
                            Mesh.of(
                                    network,
                                    view,
                                    known.map(own -> new Mesh.Former(own.network(), own.mesh(), services)))));
            anew.ifPresent(mesh -> meshes.put(id, mesh));
            Optional<Mesh> next = anew.map(Known::mesh);
            if (!former.equals(next)) {
                former.ifPresent(mesh -> concerned.addAll(mesh.nodes()));
                next.ifPresent(mesh -> concerned.addAll(mesh.nodes()));
            }
            if (!former.map(Mesh::places).equals(next.map(Mesh::places))) {
                peers.remove(id);
            }
        }
        return concerned;
    }

    public void forget() {
        meshes.clear();
        peers.clear();
        forgetSenders();
    }

    /// A node may have come, left or changed its addresses.
    public void forgetSenders() {
        senders = Optional.empty();
    }

    private List<String> senders(View view) {
        if (senders.isEmpty()) {
            NavigableSet<String> all = new TreeSet<>();
            view.nodes().all().forEach(node -> all.addAll(node.senderAddresses()));
            senders = Optional.of(List.copyOf(all));
        }
        return senders.get();
    }

    /// The nodes that may send packets to tasks in a network.
    public List<Id<Node>> nodesOf(Network network, View view) {
        return mesh(network, view).nodes();
    }

    private Mesh mesh(Network network, View view) {
        return meshes.computeIfAbsent(network.id(), _ -> new Known(network, Mesh.of(network, view)))
                .mesh();
    }

    /// @param ofTasks the networks of the node's tasks that have not ended
    public NetworkOrders of(Node node, NavigableSet<Id<Network>> ofTasks, View view) {
        int port = view.cluster()
                .map(cluster -> cluster.addressing().dataPathPort())
                .filter(own -> own > 0)
                .orElse(DEFAULT_DATA_PATH_PORT);
        List<Network> networks = networks(node, ofTasks, view).stream()
                .flatMap(id -> view.networks().find(id).stream())
                .filter(network -> !network.isPredefined())
                .toList();
        List<Overlay> overlays = networks.stream()
                .filter(network -> !network.isOfNode())
                .filter(Endpoints::isSealedIfAsked)
                .map(network -> overlay(node, network, view))
                .toList();
        return new NetworkOrders(
                node.status().addr(),
                port,
                overlays,
                List.copyOf(view.guestsOn(node.id())),
                networks.stream()
                        .filter(network -> !network.departing())
                        .map(Network::unsealed)
                        .toList(),
                senders(view));
    }

    /// An encrypted network without keys is in no orders, so that no node sends its packets unencrypted.
    private static boolean isSealedIfAsked(Network network) {
        return !network.isEncrypted() || network.sealing().isPresent();
    }

    /// The networks in which the node, its tasks or its guests have addresses.
    private static NavigableSet<Id<Network>> networks(Node node, NavigableSet<Id<Network>> ofTasks, View view) {
        NavigableSet<Id<Network>> networks = new TreeSet<>(ofTasks);
        node.attachments().forEach(own -> networks.add(own.network()));
        view.guestsOn(node.id()).forEach(guest -> networks.add(guest.network()));
        return networks;
    }

    private Overlay overlay(Node node, Network network, View view) {
        Mesh mesh = mesh(network, view);
        List<Peer> others = peers.computeIfAbsent(network.id(), _ -> new PeerLists(mesh.places()))
                .of(node.id());
        Optional<Network.Allocation> allocation = network.allocation();
        return new Overlay(
                network.id(),
                network.spec().name(),
                allocation.map(Network.Allocation::vxlanId).orElse(0),
                allocation.map(Network.Allocation::subnets).orElse(List.of()),
                mtu(network),
                network.spec().ingress(),
                network.spec().internal(),
                mesh.sealing(),
                node.attachments().stream()
                        .filter(own -> own.network().equals(network.id()))
                        .flatMap(own -> own.addresses().stream())
                        .findFirst()
                        .orElse(""),
                others,
                mesh.services(),
                mesh.named());
    }

    private static int mtu(Network network) {
        String text = network.spec().options().getOrDefault(MTU_OPTION, "");
        return text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
    }
}
