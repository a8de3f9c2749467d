package io.panal.core.health;

import io.panal.api.codec.Feature;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Finding;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.WireGuardReport;
import io.panal.api.model.WireGuardStage;
import io.panal.api.reason.Reason;
import io.panal.api.reason.SwarmText;
import io.panal.core.manager.endpoints.WireGuardRollout;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;

/// Reports a swarm whose nodes exchange packets in clear although nobody has declared the network trusted.
final class WireGuardProblems {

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
        Finding condition =
                explain(WireGuardRollout.awaitedNodes(waiting.get(), view).toList(), view);
        return List.of(Problem.of(
                Problem.Subject.SWARM,
                condition
                        .withSubject("wireguard")
                        .withSince(observation.toWallClock(waiting.get().meta().updatedAt()))));
    }

    /// Names the nodes for which the swarm waits, with the remedy for the first reason.
    private static Finding explain(List<Node> awaited, View view) {
        List<Node> old = awaited.stream()
                .filter(node -> !node.supports(Feature.WIREGUARD))
                .toList();
        if (!old.isEmpty()) {
            return waitFor(SwarmText.AWAITED_UPGRADE.with(names(old)), SwarmText.UPGRADE_OR_REMOVE_NODES.with());
        }
        List<Node> down = view.nodes().all().stream()
                .filter(node -> node.isDown() && !node.status().hasReason(Node.Reason.LEFT))
                .toList();
        if (!down.isEmpty()) {
            return waitFor(SwarmText.AWAITED_RETURN.with(names(down)), SwarmText.START_OR_REMOVE_NODES.with());
        }
        for (Node node : awaited) {
            List<String> unreached =
                    node.wireGuard().map(WireGuardReport::unreached).orElse(List.of());
            List<Node> peers = view.nodes().all().stream()
                    .filter(peer -> unreached.contains(peer.status().addr()))
                    .toList();
            if (!peers.isEmpty()) {
                return waitFor(
                        SwarmText.AWAITED_HANDSHAKE.with(node.hostname(), names(peers)),
                        SwarmText.OPEN_WIREGUARD_PORT.with(peers.getFirst().transferPort()));
            }
        }
        return waitFor(
                awaited.isEmpty() ? SwarmText.AWAITED_LEADER.with() : names(awaited),
                SwarmText.CHECK_IF_LASTING.with());
    }

    private static Finding waitFor(Reason what, Reason remedy) {
        return Finding.warning(Kind.NETWORKS, SwarmText.NOT_ENCRYPTED_YET.with(what), remedy);
    }

    private static Reason names(List<Node> nodes) {
        return Problems.summarizeNames(nodes.stream().map(Node::hostname).toList());
    }
}
