package io.panal.core.manager.scheduler;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.TaskSpec;
import io.panal.core.store.Load;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Implements the spread strategy for a revision's tasks: distributes the tasks evenly over the values of the
/// placement preference labels, and then follows the order of [Candidate#BEST_FIRST].
final class Spread {
    /// A subtree of the spread tree: all nodes with the same value of a preference label. Below the last
    /// preference, a branch holds the candidate nodes.
    private static final class Branch {
        /// The subgroups of nodes, by the value of the next placement preference label; empty at the last
        /// level.
        private final NavigableMap<String, Branch> children = new TreeMap<>();
        /// The candidate nodes that share this branch's values of the placement preference labels, best first.
        /// Used only in the leaves of the tree.
        private final CandidateQueue nodes;
        /// The number of the service's tasks on the nodes that share this value of a placement preference
        /// label.
        private int replicas;

        Branch(CandidateQueue nodes) {
            this.nodes = nodes;
        }
    }

    /// The reservations and constraints of each task to be placed.
    private final PlacementRequirements need;
    /// The snapshot of the cluster state from which nodes and loads are read.
    private final View view;
    /// The number of the service's recent task failures, for each node with enough failures to be avoided.
    private final Map<Id<Node>, Integer> failures;
    /// The labels of the `spread` placement preferences, in order of precedence.
    private final List<String> labels;
    /// The root of the tree that groups the nodes by the values of the placement preference labels.
    private final Branch root;
    /// The nodes with a health problem. These nodes are a last resort, so that a problem on all nodes stops no
    /// service.
    private final CandidateQueue impaired;
    /// The nodes with unmet host requirements, which will probably reject the task. Computed lazily, and used
    /// after all other nodes.
    private Optional<CandidateQueue> withUnmetRequirements = Optional.empty();
    /// Checks whether a node has the host paths, devices and ports that the service needs.
    private final NodeSuitability suitability;

    /// Builds the spread tree from the current node loads.
    ///
    /// @param failures the revision's recent failures, for the nodes with enough failures to count
    Spread(PlacementRequirements need, View view, Map<Id<Node>, Integer> failures) {
        this.need = need;
        this.view = view;
        this.failures = failures;
        this.suitability = new NodeSuitability(view, need);
        this.impaired = new CandidateQueue(need, Collections.emptyIterator());
        this.labels = preferenceLabels(need.revision().spec());
        Map<Id<Node>, Integer> shares = new LinkedHashMap<>();
        view.loads().shares(need.service()).forEach(share -> shares.put(share.node(), share.tasks()));
        if (labels.isEmpty()) {
            Set<Id<Node>> apart = new LinkedHashSet<>(failures.keySet());
            view.impairedNodes().forEach(node -> apart.add(node.id()));
            int least = shares.values().stream()
                    .filter(tasks -> tasks > 0)
                    .min(Integer::compare)
                    .orElse(1);
            // Of the nodes with no task of the service, or the fewest, the queue reads only as many as it needs.
            this.root = new Branch(new CandidateQueue(
                    need,
                    Stream.concat(
                                    candidatesWithReplicaCount(0, shares, apart),
                                    candidatesWithReplicaCount(least, shares, apart))
                            .iterator()));
            Stream.concat(
                            apart.stream(),
                            shares.entrySet().stream()
                                    .filter(share -> share.getValue() > least && !apart.contains(share.getKey()))
                                    .map(Map.Entry::getKey))
                    .forEach(node ->
                            view.nodes().find(node).ifPresent(stored -> add(stored, shares.getOrDefault(node, 0))));
        } else {
            this.root = new Branch(new CandidateQueue(need, Collections.emptyIterator()));
            view.nodes().all().forEach(node -> add(node, shares.getOrDefault(node.id(), 0)));
        }
    }

    /// Creates a scheduling candidate for a node, including the node's count of recent task failures.
    private Candidate candidate(Node node, Load load, int replicas) {
        return new Candidate(node, load, failures.getOrDefault(node.id(), 0), replicas);
    }

    /// Returns the suitable nodes that run exactly `replicas` tasks of the service, best first.
    private Stream<Candidate> candidatesWithReplicaCount(
            int replicas, Map<Id<Node>, Integer> shares, Set<Id<Node>> excluded) {
        return view.loads().ranking().stream()
                .filter(load -> shares.getOrDefault(load.node(), 0) == replicas && !excluded.contains(load.node()))
                .flatMap(load -> view.nodes().find(load.node()).stream()
                        .filter(this::suits)
                        .map(node -> candidate(node, load, replicas)));
    }

    /// Returns the labels of the spec's `spread` placement preferences, such as `node.labels.zone`.
    static List<String> preferenceLabels(TaskSpec spec) {
        return spec.placement().map(TaskSpec.Placement::preferences).orElse(List.of()).stream()
                .flatMap(preference -> preference.spread().stream())
                .map(TaskSpec.Placement.Spread::spreadDescriptor)
                .toList();
    }

    /// Registers a node and its replica count under the node's placement preference labels. The replicas on an
    /// unsuitable node count when spreading tasks, but such a node is never chosen.
    private void add(Node node, int replicas) {
        Branch branch = root;
        branch.replicas += replicas;
        for (String label : labels) {
            branch = branch.children.computeIfAbsent(
                    labelValue(node, label), _ -> new Branch(new CandidateQueue(need, Collections.emptyIterator())));
            branch.replicas += replicas;
        }
        if (suits(node)) {
            (node.isImpaired() ? impaired : branch.nodes)
                    .add(candidate(node, view.loads().of(node.id()), replicas));
        }
    }

    /// Returns the node's value for a `node.labels.*` or `engine.labels.*` key; empty if the label is missing.
    static String labelValue(Node node, String label) {
        String lower = label.toLowerCase(Locale.ROOT);
        Map<String, String> nodeLabels = node.spec().labels();
        Map<String, String> engineLabels = node.description()
                .map(description -> description.engine().labels())
                .orElse(Map.of());
        if (lower.startsWith("node.labels.")) {
            return nodeLabels.getOrDefault(label.substring("node.labels.".length()), "");
        }
        return lower.startsWith("engine.labels.")
                ? engineLabels.getOrDefault(label.substring("engine.labels.".length()), "")
                : "";
    }

    /// Chooses the best node for one task, and counts the task on that node. Returns empty if no node has room.
    Optional<Candidate> placeTask() {
        return placeInBranch(root).or(impaired::placeTask).or(this::placeDespiteUnmetRequirements);
    }

    /// Returns true if the node is available, and meets the task's placement and host requirements. Ignores free
    /// resources.
    private boolean suits(Node node) {
        return need.suits(node) && suitability.hostObstacle(node).isEmpty();
    }

    /// Chooses, as a last resort, a node that lacks a required host path, device or port. Returns empty if no such
    /// node has room.
    private Optional<Candidate> placeDespiteUnmetRequirements() {
        if (withUnmetRequirements.isEmpty()) {
            withUnmetRequirements = Optional.of(new CandidateQueue(
                    need,
                    view.nodes().all().stream()
                            .filter(node -> suitability.hostObstacle(node).isPresent())
                            .map(node -> candidate(
                                    node,
                                    view.loads().of(node.id()),
                                    view.loads().taskCount(need.service(), node.id())))
                            .sorted(Candidate.BEST_FIRST)
                            .iterator()));
        }
        return withUnmetRequirements.get().placeTask();
    }

    /// Chooses a node for one task among the nodes that share a placement preference's label value, and increments
    /// that branch's task count. Returns empty if no node has room.
    private Optional<Candidate> placeInBranch(Branch branch) {
        Optional<Candidate> taken = branch.children.isEmpty() ? branch.nodes.placeTask() : placeInEmptiestChild(branch);
        taken.ifPresent(_ -> branch.replicas++);
        return taken;
    }

    /// Chooses a node for one task, trying the subgroups of nodes with the fewest replicas first; empty if no node
    /// has room.
    private Optional<Candidate> placeInEmptiestChild(Branch branch) {
        List<Branch> byNeed = new ArrayList<>(branch.children.values());
        byNeed.sort(Comparator.comparingInt(part -> part.replicas));
        for (Branch part : byNeed) {
            Optional<Candidate> taken = placeInBranch(part);
            if (taken.isPresent()) {
                return taken;
            }
        }
        return Optional.empty();
    }
}
