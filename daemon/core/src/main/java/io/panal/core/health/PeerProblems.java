package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Finding;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.reason.NodeText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.StoredSentences;
import io.panal.core.store.View;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Attributes broken overlay data paths to nodes. Both ends report a broken link, so the node with the most broken
/// links is blamed first, and so on until all links are explained.
final class PeerProblems {
    private PeerProblems() {}

    /// Returns the nodes that probably cause lost overlay traffic, each with a critical condition. The caller adds
    /// the node's name to the message.
    static Map<Problem.Subject, Finding> of(View view) {
        Map<Id<Node>, Map<Id<Node>, Condition>> broken = new TreeMap<>();
        for (Node node : view.nodes().all()) {
            for (Condition condition : node.conditions()) {
                if (condition.kind() == Kind.PEERS && !condition.subject().isEmpty()) {
                    view.nodes()
                            .find(new Id<>(condition.subject()))
                            .filter(peer -> peer.status().state() == Node.State.READY)
                            .ifPresent(peer -> {
                                broken.computeIfAbsent(node.id(), _ -> new TreeMap<>())
                                        .put(peer.id(), condition);
                                broken.computeIfAbsent(peer.id(), _ -> new TreeMap<>())
                                        .putIfAbsent(node.id(), condition);
                            });
                }
            }
        }
        List<Node> suspects = broken.keySet().stream()
                .map(view.nodes()::require)
                .sorted(Comparator.comparing(
                                (Node node) -> selfReportedCause(node).isEmpty())
                        .thenComparingInt(node ->
                                -broken.getOrDefault(node.id(), Map.of()).size())
                        .thenComparing(Node::isManager))
                .toList();
        Map<Problem.Subject, Finding> found = new LinkedHashMap<>();
        Set<Id<Node>> blamed = new TreeSet<>();
        for (Node node : suspects) {
            Map<Id<Node>, Condition> links = new TreeMap<>(broken.getOrDefault(node.id(), Map.of()));
            links.keySet().removeIf(blamed::contains);
            if (!links.isEmpty() || selfReportedCause(node).isPresent()) {
                blamed.add(node.id());
                found.put(
                        Problem.Subject.of(node),
                        selfReportedCause(node).map(Finding::of).orElseGet(() -> packetLossCondition(links, view)));
            }
        }
        return found;
    }

    /// Returns a node's own explanation of why no peer is reachable: a PEERS condition without a subject.
    private static Optional<Condition> selfReportedCause(Node node) {
        return node.conditions().stream()
                .filter(condition ->
                        condition.kind() == Kind.PEERS && condition.subject().isEmpty())
                .findFirst();
    }

    /// Builds the critical condition that a node loses overlay packets to the listed peers.
    private static Finding packetLossCondition(Map<Id<Node>, Condition> links, View view) {
        Condition first = Collections.min(links.values(), Comparator.comparing(Condition::since));
        List<String> others = links.keySet().stream()
                .map(id -> view.nodes().require(id).hostname())
                .toList();
        Reason cause = NodeText.PACKETS_LOST.with(Problems.summarizeNames(others));
        return Finding.critical(Kind.PEERS, cause, StoredSentences.recover(first.cure()))
                .withSince(first.since());
    }
}
