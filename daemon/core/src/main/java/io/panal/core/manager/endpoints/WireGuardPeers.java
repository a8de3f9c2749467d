package io.panal.core.manager.endpoints;

import io.panal.api.model.Node;
import io.panal.api.model.WireGuardReport;
import io.panal.core.agent.WireGuardOrders;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Decides which key stands for which address. Nodes report both, so a node must not get another node's.
public final class WireGuardPeers {
    /// Orders the nodes that claim one address: a host may have joined again as a new node, so a node that is down
    /// comes last. Otherwise the older claim holds.
    private static final Comparator<Node> CLAIMS = Comparator.comparing(Node::isDown)
            .thenComparing(node ->
                    node.wireGuard().flatMap(WireGuardReport::addressSince).orElse(Instant.MAX));

    private WireGuardPeers() {}

    /// Returns one peer for each address of a node that has a key and has not left, sorted by address.
    static List<WireGuardOrders.Peer> of(View view) {
        Map<String, Node> byAddress = new TreeMap<>();
        for (Node node : view.nodes().all()) {
            if (!publicKey(node).isEmpty() && !node.status().hasReason(Node.Reason.LEFT)) {
                byAddress.merge(
                        node.status().addr(), node, (one, other) -> CLAIMS.compare(one, other) <= 0 ? one : other);
            }
        }
        return byAddress.values().stream()
                .map(node -> new WireGuardOrders.Peer(node.status().addr(), node.transferPort(), publicKey(node)))
                .toList();
    }

    /// Returns whether an update of a node may change the peers.
    ///
    /// @param view the state before the update
    public static boolean areChangedBy(Node previous, Node next, View view) {
        if (previous.wireGuard().isEmpty() && next.wireGuard().isEmpty()) {
            return false;
        }
        return !publicKey(previous).equals(publicKey(next))
                || !previous.status().addr().equals(next.status().addr())
                || previous.transferPort() != next.transferPort()
                || previous.status().hasReason(Node.Reason.LEFT)
                        != next.status().hasReason(Node.Reason.LEFT)
                || (previous.isDown() != next.isDown() && sharesAddress(next, view));
    }

    private static boolean sharesAddress(Node node, View view) {
        return view.nodes().all().stream()
                .anyMatch(other -> !other.id().equals(node.id())
                        && other.status().addr().equals(node.status().addr()));
    }

    /// Returns a node's report as the leader stores it: with the age of the address, and without a key that another
    /// node has.
    ///
    /// @param stored the node before the report
    /// @param address the address that the node reports
    public static WireGuardReport admit(WireGuardReport report, Node stored, String address, Turn turn) {
        Optional<Instant> since = address.equals(stored.status().addr())
                ? stored.wireGuard().flatMap(WireGuardReport::addressSince)
                : Optional.empty();
        // A host that has lost its data root joins as a new node, with the key and the address of the old one.
        boolean isTaken = (since.isEmpty() || !report.publicKey().equals(publicKey(stored)))
                && turn.view().nodes().all().stream()
                        .anyMatch(other -> !other.id().equals(stored.id())
                                && publicKey(other).equals(report.publicKey())
                                && !other.status().addr().equals(address));
        return (isTaken ? report.withoutKey() : report).withAddressSince(since.orElse(turn.now()));
    }

    private static String publicKey(Node node) {
        return node.wireGuard().map(WireGuardReport::publicKey).orElse("");
    }
}
