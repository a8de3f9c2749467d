package io.panal.core.sharing;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The nodes that have pieces of one image, according to their reports.
final class PieceLocations {
    /// Images have a few dozen pieces. If a node reports thousands, the rest is ignored.
    private static final int PIECES_PER_NODE_MAX = 2000;

    private final Map<String, Set<Id<Node>>> holders = new TreeMap<>();
    /// By node, so that the inventions of one do not crowd out the pieces of others.
    private final Map<Id<Node>, Integer> pieceCounts = new TreeMap<>();
    /// Nodes that have not answered yet.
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

    /// Whether a node may still report that it has the image.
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
