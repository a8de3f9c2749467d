package io.panal.core.sharing;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks which nodes have which pieces (blobs) of an image, according to the nodes' reports.
final class PieceLocations {
    /// Limits the blobs of an image accepted from each node's reports; the rest is ignored. Real images have a few
    /// dozen blobs.
    private static final int PIECES_PER_NODE_MAX = 2000;

    /// The nodes that have each blob of the image, by blob digest.
    private final Map<String, Set<Id<Node>>> holders = new TreeMap<>();
    /// The number of image blobs recorded for each node, so that a node's false reports cannot crowd out other
    /// nodes' blobs.
    private final Map<Id<Node>, Integer> pieceCounts = new TreeMap<>();
    /// The nodes that were asked which blobs of the image they have, and have not responded yet.
    private final Set<Id<Node>> awaitedNodes = new TreeSet<>();

    /// The last time at which a node was asked which of the image's blobs it has.
    private Instant lastQueried = Instant.EPOCH;
    /// The last time at which a node was requesting a blob of the image, for cache eviction.
    private Instant lastRequested = Instant.EPOCH;

    /// Records that a node was queried for the image's blobs.
    void recordQuery(Id<Node> node, Instant now) {
        awaitedNodes.add(node);
        lastQueried = now;
    }

    /// Records which of the image's blobs a node has, according to the node's report. The node's response then no
    /// longer counts as outstanding.
    void recordPieces(Id<Node> node, List<String> pieces) {
        awaitedNodes.remove(node);
        for (String piece : pieces) {
            if (pieceCounts.getOrDefault(node, 0) < PIECES_PER_NODE_MAX
                    && holders.computeIfAbsent(piece, _ -> new TreeSet<>()).add(node)) {
                pieceCounts.merge(node, 1, Integer::sum);
            }
        }
    }

    /// Removes a node as a source of the image's blobs, and stops waiting for the node's report.
    void removeNode(Id<Node> node) {
        awaitedNodes.remove(node);
        pieceCounts.remove(node);
        holders.values().removeIf(nodes -> nodes.remove(node) && nodes.isEmpty());
    }

    /// Returns the nodes that have the image blob with this digest.
    Set<Id<Node>> holders(String piece) {
        return holders.getOrDefault(piece, Set.of());
    }

    /// Returns whether a queried node may still report having the image within the timeout.
    boolean isAwaitingReports(Instant now, Duration timeout) {
        return !awaitedNodes.isEmpty() && now.isBefore(lastQueried.plus(timeout));
    }

    /// Marks the image as requested now, which postpones cache eviction.
    void recordRequest(Instant now) {
        lastRequested = now;
    }

    /// Returns the last time at which a node was requesting a blob of the image.
    Instant lastRequested() {
        return lastRequested;
    }
}
