package io.panal.core.manager.endpoints;

import io.panal.core.agent.NetworkOrders.Peer;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// For each node of a network, the addresses on all other nodes. Each list is made once, without reading its peers.
final class PeerLists {
    private final Peer[] all;
    /// The positions of each node's own addresses, in ascending order.
    private final Map<Id<Node>, List<Integer>> own = new LinkedHashMap<>();

    private final Map<Id<Node>, List<Peer>> made = new LinkedHashMap<>();

    PeerLists(List<Mesh.Place> places) {
        all = new Peer[places.size()];
        for (int i = 0; i < all.length; i++) {
            all[i] = places.get(i).peer();
            own.computeIfAbsent(places.get(i).node(), _ -> new ArrayList<>()).add(i);
        }
    }

    /// In the order of the places.
    List<Peer> of(Id<Node> node) {
        return made.computeIfAbsent(node, _ -> without(own.getOrDefault(node, List.of())));
    }

    private List<Peer> without(List<Integer> positions) {
        Peer[] others = new Peer[all.length - positions.size()];
        int from = 0;
        for (int skipped = 0; skipped <= positions.size(); skipped++) {
            int to = skipped < positions.size() ? positions.get(skipped) : all.length;
            System.arraycopy(all, from, others, from - skipped, to - from);
            from = to + 1;
        }
        return List.of(others);
    }
}
