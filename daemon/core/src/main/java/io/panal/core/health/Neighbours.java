package io.panal.core.health;

import io.panal.api.model.Node;
import io.panal.core.agent.Downward.Surroundings;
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
    /// Limits the peers whose connectivity each node tests. The ready nodes form a ring, and each node probes this
    /// many neighbours on either side.
    private static final int PEERS_PER_DIRECTION = 2;

    /// The swarm's nodes at the time when the peers for connectivity probes were chosen. Kept to detect that the
    /// choice is outdated.
    private final Table<Node> nodes;
    /// The ready nodes sorted by ID; each node probes connectivity to the adjacent entries.
    private final List<Node> ring;

    /// The swarm's UDP port for VXLAN traffic.
    private final int dataPathPort;

    /// Is true if the overlays' packets travel inside WireGuard, and so on its port.
    private final boolean usesWireGuard;

    /// Arranges the ready nodes in a ring, which determines the peers that each node probes.
    public Neighbours(View view) {
        nodes = view.nodes();
        dataPathPort = view.cluster()
                .map(cluster -> cluster.addressing().dataPathPort())
                .orElse(0);
        usesWireGuard = view.cluster()
                .filter(cluster -> cluster.wireGuardStage().isSending())
                .isPresent();
        ring = nodes.all().stream()
                .filter(node -> node.status().state() == Node.State.READY)
                .toList();
    }

    /// Recomputes which peers each node probes for connectivity, from a newer cluster state. Returns this instance
    /// if no node has changed.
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
        return new Surroundings(
                clockAhead, otherAddress, usesWireGuard ? node.transferPort() : dataPathPort, peer(node), peers);
    }

    /// Returns the addresses and port at which other nodes probe connectivity to a node.
    private static Surroundings.Peer peer(Node node) {
        String tunnelled = node.attachments().stream()
                .flatMap(attachment -> attachment.addresses().stream())
                .findFirst()
                .map(cidr -> cidr.split("/", 2)[0])
                .orElse("");
        return new Surroundings.Peer(node.id(), node.hostname(), node.status().addr(), node.transferPort(), tunnelled);
    }
}
