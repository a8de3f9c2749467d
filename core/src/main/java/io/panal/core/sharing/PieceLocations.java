package io.panal.core.sharing;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks which nodes have which pieces (blobs) of an image, according to the nodes' reports.
final class PieceLocations {
    /// Limits the pieces accepted from each node's reports; the rest is ignored. Real images have a few dozen
    /// pieces.
    private static final int PIECES_PER_NODE_MAX = 2000;

    private final Map<String, Set<Id<Node>>> holders = new TreeMap<>();
    /// The number of pieces recorded for each node, so that a node's false reports cannot crowd out other nodes'
    /// pieces.
    private final Map<Id<Node>, Integer> pieceCounts = new TreeMap<>();
    /// The queried nodes that have not responded yet.
    private final Set<Id<Node>> awaitedNodes = new TreeSet<>();

    private Instant responseDeadline = Instant.EPOCH;
    private Instant lastRequested = Instant.EPOCH;

    void recordQuery(Id<Node> node, Instant until) {
        awaitedNodes.add(node);
        responseDeadline = until;
    }

    void recordPieces(Id<Node> node, List<String> pieces) {
        awaitedNodes.remove(node);
        for (String piece : pieces) {
            if (pieceCounts.getOrDefault(node, 0) < PIECES_PER_NODE_MAX
                    && holders.computeIfAbsent(piece, _ -> new TreeSet<>()).add(node)) {
                pieceCounts.merge(node, 1, Integer::sum);
            }
        }
    }

    void removeNode(Id<Node> node) {
        awaitedNodes.remove(node);
        pieceCounts.remove(node);
        holders.values().removeIf(nodes -> nodes.remove(node) && nodes.isEmpty());
    }

    Set<Id<Node>> holders(String piece) {
        return holders.getOrDefault(piece, Set.of());
    }

    /// Returns whether a queried node may still report having the image before the deadline.
    boolean isAwaitingReports(Instant now) {
        return !awaitedNodes.isEmpty() && now.isBefore(responseDeadline);
    }

    void recordRequest(Instant now) {
        lastRequested = now;
    }

    Instant lastRequested() {
        return lastRequested;
    }
}
