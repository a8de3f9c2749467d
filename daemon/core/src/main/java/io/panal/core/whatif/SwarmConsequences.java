package io.panal.core.whatif;

import io.panal.api.model.AddressReport;
import io.panal.api.model.Cluster;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Id;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Node;
import io.panal.api.model.Problem.Subject;
import io.panal.api.model.Voters;
import io.panal.api.reason.ForecastText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ReasonKind;
import io.panal.core.health.Problems;
import io.panal.core.manager.addresses.AddressCandidates;
import io.panal.core.store.View;
import io.panal.core.whatif.Consequence.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Predicts how a node's failure or drain affects the Raft quorum, the moving addresses and the swarm's registry.
final class SwarmConsequences {
    private SwarmConsequences() {}

    /// Predicts the effects of a node's failure or drain on the quorum, the moving addresses and the built-in
    /// registry.
    static List<Consequence> of(Scenario scenario) {
        List<Consequence> all = new ArrayList<>();
        predictQuorum(scenario).ifPresent(all::add);
        scenario.before()
                .movingAddresses()
                .forEach(address -> predictAddressFailover(address, scenario).ifPresent(all::add));
        if (losesRegistry(scenario)) {
            all.add(new Consequence(
                            Kind.REGISTRY_LOST, Severity.WARNING, Subject.SWARM, ForecastText.REGISTRY_LOST.with())
                    .withRemedy(ForecastText.RESTART_REGISTRY.with()));
        }
        return all;
    }

    /// Returns whether the failed node hosts the swarm's built-in image registry; false for a drain.
    static boolean losesRegistry(Scenario scenario) {
        return !scenario.isDrain()
                && scenario.before()
                        .cluster()
                        .map(cluster -> cluster.spec().labels().get(Cluster.ClusterSpec.REGISTRY))
                        .equals(Optional.of(scenario.node().id().value()));
    }

    /// Returns whether a majority of the Raft voters stays reachable without `node`; always true for a node
    /// without a vote.
    static boolean hasQuorumWithout(Node node, View view) {
        return !node.membership().hasVote()
                || Voters.isMajority(
                        reachableVotersWithout(node, view),
                        voters(view).map(Node::id).toList());
    }

    /// Returns the managers that have a vote in Raft.
    private static Stream<Node> voters(View view) {
        return view.nodesWithRaftLog().stream().filter(node -> node.membership().hasVote());
    }

    /// Returns whether a voting manager is reachable in Raft, and not down.
    private static boolean isReachable(Node voter) {
        return voter.membership().reachable() && !voter.isDown();
    }

    /// Returns the reachable Raft voters other than `node`.
    private static List<Id<Node>> reachableVotersWithout(Node node, View view) {
        return voters(view)
                .filter(SwarmConsequences::isReachable)
                .map(Node::id)
                .filter(id -> !id.equals(node.id()))
                .toList();
    }

    /// Returns whether the quorum is kept or lost, as a consequence; empty for a node without a vote, and for a
    /// drain that does not endanger the quorum.
    private static Optional<Consequence> predictQuorum(Scenario scenario) {
        View view = scenario.before();
        Node node = scenario.node();
        long voters = voters(view).count();
        int left = reachableVotersWithout(node, view).size();
        if (hasQuorumWithout(node, view)) {
            return scenario.isDrain() || !node.membership().hasVote()
                    ? Optional.empty()
                    : Optional.of(new Consequence(
                            Kind.QUORUM_KEPT,
                            Severity.NOTE,
                            Subject.SWARM,
                            ForecastText.QUORUM_KEPT.with(left, voters)));
        }
        List<String> away = voters(view)
                .filter(voter -> !isReachable(voter))
                .map(Node::hostname)
                .toList();
        Reason minority = ForecastText.NO_MAJORITY.with(left, voters);
        Reason reason = voters == 1
                ? ForecastText.ONLY_MANAGER.with()
                : away.isEmpty() ? minority : ForecastText.ALREADY_AWAY.with(minority, Problems.summarizeNames(away));
        var lost = scenario.isDrain()
                ? new Consequence(
                        Kind.QUORUM_KEPT, Severity.WARNING, Subject.SWARM, ForecastText.QUORUM_AT_RISK.with(reason))
                : new Consequence(
                        Kind.QUORUM_LOST, Severity.CRITICAL, Subject.SWARM, ForecastText.QUORUM_LOST.with(reason));
        ReasonKind promotion =
                view.nodes().size() < 3 ? ForecastText.ADD_NODES_AND_MANAGERS : ForecastText.HAVE_THREE_MANAGERS;
        return Optional.of(
                lost.withRemedy(away.isEmpty() ? promotion.with() : ForecastText.BRING_MANAGERS_BACK.with()));
    }

    /// Predicts whether a moving address fails over to another node or is lost; empty if the failed or drained
    /// node does not have the address.
    ///
    /// keepalived needs no quorum and elects the next node itself, so the result lists all candidates.
    private static Optional<Consequence> predictAddressFailover(MovingAddress address, Scenario scenario) {
        if (scenario.node()
                .addressReport()
                .stateOf(address.address())
                .flatMap(AddressReport.State::heldSince)
                .isEmpty()) {
            return Optional.empty();
        }
        var object = new Subject("address", address.address(), address.address());
        List<String> candidates = AddressCandidates.of(address, scenario.before()).stream()
                .filter(scenario::isSurvivor)
                .filter(node -> node.addressReport()
                        .stateOf(address.address())
                        .filter(state -> state.error().isEmpty() && !state.blocks(AddressReport.BlockedPort.HTTPS))
                        .isPresent())
                .map(Node::hostname)
                .toList();
        return Optional.of(
                candidates.isEmpty()
                        ? new Consequence(
                                        Kind.ADDRESS_LOST, Severity.CRITICAL, object, ForecastText.ADDRESS_LOST.with())
                                .withRemedy(ForecastText.ADD_ADDRESS_CANDIDATE.with())
                        : new Consequence(
                                        Kind.ADDRESS_MOVES,
                                        Severity.NOTE,
                                        object,
                                        (candidates.size() == 1
                                                        ? ForecastText.ADDRESS_MOVES
                                                        : ForecastText.ADDRESS_MOVES_TO_ONE_OF)
                                                .with(Problems.summarizeNames(candidates)))
                                .withDestinations(candidates));
    }
}
