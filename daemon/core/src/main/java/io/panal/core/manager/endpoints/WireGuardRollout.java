package io.panal.core.manager.endpoints;

import io.panal.api.model.Cluster;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.WireGuardStage;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.List;
import java.util.stream.Stream;

/// Moves a swarm's overlay traffic into WireGuard after an upgrade, and out of it or back when the administrator
/// changes whether the network is trusted.
public final class WireGuardRollout {
    private WireGuardRollout() {}

    /// Goes one stage towards the swarm's goal, if no node holds the swarm back.
    public static void reconcile(Turn turn) {
        View view = turn.view();
        view.cluster()
                .filter(cluster -> cluster.wireGuardStage() != cluster.spec().wireGuardGoal())
                .filter(cluster -> awaitedNodes(cluster, view).findAny().isEmpty())
                .ifPresent(cluster -> {
                    turn.put(cluster.withWireGuardStage(
                            cluster.wireGuardStage().stepTowards(cluster.spec().wireGuardGoal())));
                    for (Network network : List.copyOf(view.networks().all())) {
                        if (network.sealing().isPresent() && turn.hasRoomFor(network)) {
                            turn.put(network.withoutEncryptionKeys());
                        }
                    }
                });
    }

    /// Returns the nodes for which the next stage waits.
    ///
    /// On the way into WireGuard these are also nodes that are down, because their tasks may still serve. The
    /// way out needs no handshake: an administrator may trust the network because the tunnels do not work.
    public static Stream<Node> awaitedNodes(Cluster cluster, View view) {
        boolean isEncrypting = cluster.spec().wireGuardGoal() == WireGuardStage.ON;
        return view.nodes().all().stream()
                .filter(node -> isEncrypting ? !node.status().hasReason(Node.Reason.LEFT) : !node.isDown())
                .filter(node -> node.wireGuard()
                        .filter(report -> report.stage() == cluster.wireGuardStage())
                        .filter(report -> !isEncrypting
                                || (!report.publicKey().isEmpty()
                                        && report.unreached().isEmpty()))
                        .isEmpty());
    }
}
