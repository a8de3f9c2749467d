package io.panal.core.health;

import io.panal.core.agent.Downward.Surroundings;
import io.panal.core.model.Node;
import io.panal.core.store.Table;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Chooses the peers to which each node probes the data path: the two preceding and two following nodes in a ring
/// of all ready nodes. Up to five nodes thus form a full mesh, and the cost per node stays constant in a larger
/// swarm.
public final class Neighbours {
    private static final int PEERS_PER_DIRECTION = 2;

    private final Table<Node> nodes;
    private final List<Node> ring;

    private final int dataPathPort;

    /// Builds the ring from the nodes that are ready in a cluster state.
    public Neighbours(View view) {
        nodes = view.nodes();
        dataPathPort = view.cluster()
                .map(cluster -> cluster.addressing().dataPathPort())
                .orElse(0);
        ring = nodes.all().stream()
                .filter(node -> node.status().state() == Node.State.READY)
                .toList();
    }

    /// Returns the ring for a newer cluster state, reusing this instance if no node has changed.
    @SuppressWarnings("ReferenceEquality") // an unchanged table is the same object
    public Neighbours withView(View view) {
        return view.nodes() == nodes ? this : new Neighbours(view);
    }

    /// Builds the message that gives a node its peers to probe, its clock skew and any unexpected source address.
    ///
    /// @param source the source address of the node's session
    public Surroundings surroundingsOf(Node node, String source, Duration clockAhead) {
        int at = Collections.binarySearch(ring, node, Comparator.comparing(Node::id));
        IntStream steps = at < 0 ? IntStream.empty() : IntStream.rangeClosed(-PEERS_PER_DIRECTION, PEERS_PER_DIRECTION);
        List<Surroundings.Peer> peers = steps.map(step -> Math.floorMod(at + step, ring.size()))
                .filter(place -> place != at)
                .distinct()
                .mapToObj(place -> peer(ring.get(place)))
                .toList();
        String otherAddress = node.hasAddress(source) || source.contains(":") ? "" : source;
        return new Surroundings(clockAhead, otherAddress, dataPathPort, peer(node), peers);
    }

    private static Surroundings.Peer peer(Node node) {
        String tunnelled = node.attachments().stream()
                .flatMap(attachment -> attachment.addresses().stream())
                .findFirst()
                .map(cidr -> cidr.split("/", 2)[0])
                .orElse("");
        return new Surroundings.Peer(node.id(), node.hostname(), node.status().addr(), node.transferPort(), tunnelled);
    }
}
