package io.panal.core.health;

import io.panal.api.codec.Feature;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.WireGuardReport;
import io.panal.api.model.WireGuardStage;
import io.panal.core.manager.endpoints.WireGuardRollout;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Reports a swarm whose nodes exchange packets in clear although nobody has declared the network trusted.
final class WireGuardProblems {
    private static final String CAUSE = "traffic between the nodes is not encrypted yet: ";

    private WireGuardProblems() {}

    static List<Problem> of(Observation observation) {
        View view = observation.view();
        Optional<Cluster> waiting = view.cluster()
                .filter(cluster -> cluster.spec().wireGuardGoal() == WireGuardStage.ON
                        && !cluster.wireGuardStage().isSending());
        boolean hasWireGuard =
                view.nodes().find(observation.leader()).flatMap(Node::wireGuard).isPresent();
        if (waiting.isEmpty() || !hasWireGuard || view.nodes().size() < 2) {
            return List.of();
        }
        Condition condition =
                explain(WireGuardRollout.awaitedNodes(waiting.get(), view).toList(), view);
        return List.of(Problem.of(
                Problem.Subject.SWARM,
                condition
                        .withSubject("wireguard")
                        .withSince(observation.toWallClock(waiting.get().meta().updatedAt()))));
    }

    /// Names the nodes for which the swarm waits, with the remedy for the first reason.
    private static Condition explain(List<Node> awaited, View view) {
        List<Node> old = awaited.stream()
                .filter(node -> !node.supports(Feature.WIREGUARD))
                .toList();
        if (!old.isEmpty()) {
            return waitFor("the upgrade of " + names(old), "upgrade these nodes, or remove them");
        }
        List<Node> down = view.nodes().all().stream()
                .filter(node -> node.isDown() && !node.status().hasReason(Node.Reason.LEFT))
                .toList();
        if (!down.isEmpty()) {
            return waitFor("the return of " + names(down), "start these nodes, or remove them");
        }
        for (Node node : awaited) {
            List<String> unreached =
                    node.wireGuard().map(WireGuardReport::unreached).orElse(List.of());
            List<Node> peers = view.nodes().all().stream()
                    .filter(peer -> unreached.contains(peer.status().addr()))
                    .toList();
            if (!peers.isEmpty()) {
                return waitFor(
                        "a handshake of %s with %s".formatted(node.hostname(), names(peers)),
                        "open %d/udp between the nodes in both directions; `panal network doctor` checks their kernels"
                                .formatted(peers.getFirst().transferPort()));
            }
        }
        return waitFor(
                awaited.isEmpty() ? "the leader" : names(awaited),
                "if this lasts a minute, run `panal network doctor`");
    }

    private static Condition waitFor(String what, String remedy) {
        return Condition.warning(Kind.NETWORKS, CAUSE + "WireGuard waits for " + what, remedy);
    }

    private static String names(List<Node> nodes) {
        return Problems.summarizeNames(nodes.stream().map(Node::hostname).toList());
    }
}
