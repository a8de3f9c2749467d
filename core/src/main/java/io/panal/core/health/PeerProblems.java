package io.panal.core.health;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Problem;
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

/// Finds out whose fault a broken data path is. Both ends of a link report it, so the node with the most broken links
/// explains all of these, and so on until none is left.
final class PeerProblems {
    private PeerProblems() {}

    /// The nodes at fault, each with a cause that lacks its name.
    static Map<Problem.Subject, Condition> of(View view) {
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
                .sorted(Comparator.comparing((Node node) -> selfReportedCause(node).isEmpty())
                        .thenComparingInt(node ->
                                -broken.getOrDefault(node.id(), Map.of()).size())
                        .thenComparing(Node::isManager))
                .toList();
        Map<Problem.Subject, Condition> found = new LinkedHashMap<>();
        Set<Id<Node>> blamed = new TreeSet<>();
        for (Node node : suspects) {
            Map<Id<Node>, Condition> links = new TreeMap<>(broken.getOrDefault(node.id(), Map.of()));
            links.keySet().removeIf(blamed::contains);
            if (!links.isEmpty() || selfReportedCause(node).isPresent()) {
                blamed.add(node.id());
                found.put(Problem.Subject.of(node), selfReportedCause(node).orElseGet(() -> packetLossCondition(links, view)));
            }
        }
        return found;
    }

    /// A node that knows why it reaches nobody says so without a subject.
    private static Optional<Condition> selfReportedCause(Node node) {
        return node.conditions().stream()
                .filter(condition ->
                        condition.kind() == Kind.PEERS && condition.subject().isEmpty())
                .findFirst();
    }

    private static Condition packetLossCondition(Map<Id<Node>, Condition> links, View view) {
        Condition first = Collections.min(links.values(), Comparator.comparing(Condition::since));
        List<String> others = links.keySet().stream()
                .map(id -> view.nodes().require(id).hostname())
                .toList();
        String cause = "packets of overlay networks are lost between it and " + Problems.summarizeNames(others);
        return Condition.critical(Kind.PEERS, cause, first.cure()).withSince(first.since());
    }
}
