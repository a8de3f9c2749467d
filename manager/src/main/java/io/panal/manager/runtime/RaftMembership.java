package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Member;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Voters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Observes the log's members for the leader's actor, and changes them on its orders.
final class RaftMembership {
    private static final System.Logger LOG = System.getLogger(RaftMembership.class.getName());
    private static final Duration ROLL_CALL_TIMEOUT = Duration.ofSeconds(4);

    private final Supplier<Optional<Consensus>> log;
    private final Consumer<ManagerEvent> actor;

    /// Why a node was last not added.
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    private Voters reportedVoters = Voters.UNKNOWN;

    /// @param log empty until it is open
    RaftMembership(Supplier<Optional<Consensus>> log, Consumer<ManagerEvent> actor) {
        this.log = log;
        this.actor = actor;
    }

    /// Tells the actor if the members or their answers have changed. Does not block.
    synchronized Voters observe() {
        Voters seen = log.get().map(Consensus::voters).orElse(Voters.UNKNOWN);
        if (!seen.equals(reportedVoters)) {
            reportedVoters = seen;
            actor.accept(new ManagerEvent.MembersSeen(seen));
        }
        return seen;
    }

    /// Whether the node has a vote, and most of the others do not answer at this moment. Blocks.
    boolean isNeededForQuorum(Id<Node> node) throws InterruptedException {
        Voters voters = observe();
        List<Id<Node>> others = voters.nodesExcept(node);
        return voters.members().containsKey(node) && !others.isEmpty() && !Voters.isMajority(probeMembers(others), others);
    }

    private Set<Id<Node>> probeMembers(List<Id<Node>> members) throws InterruptedException {
        Set<Id<Node>> present = log.get().orElseThrow().probeQuorum(members, ROLL_CALL_TIMEOUT);
        Voters _ = observe();
        return present;
    }

    String reasonNotAdded(Member joiner) {
        return failures.getOrDefault(
                joiner.nodeId(), "the leader is still sending the log, or changing another manager");
    }

    /// Blocks, and always answers the actor, which begins nothing else before.
    void perform(ManagerEffect.OfMembers order) {
        ManagerEvent response = new ManagerEvent.ChangeEnded(false);
        try {
            Consensus consensus = log.get().orElseThrow();
            response = switch (order) {
                case ManagerEffect.CallRoll(List<Id<Node>> members) -> new ManagerEvent.RollCalled(probeMembers(members));
                case ManagerEffect.AddMember(String member, String address, int key) ->
                    toChangeEndedEvent(order, add(consensus, new Member(member, address), key));
                case ManagerEffect.RemoveMember(Id<Node> node) -> toChangeEndedEvent(order, consensus.removeMember(node.value()));
                case ManagerEffect.HandOver(Id<Node> to) -> toChangeEndedEvent(order, consensus.transferLeadership(to.value()));
            };
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            Voters _ = observe();
            actor.accept(response);
        }
    }

    private ChangeResult add(Consensus consensus, Member joiner, int key) throws InterruptedException {
        try {
            // Ratis would try for half a minute, and refuse all other changes meanwhile.
            joiner.probe(ROLL_CALL_TIMEOUT);
        } catch (IOException closed) {
            failures.put(
                    joiner.nodeId(),
                    "the leader cannot connect to %s: open that port in the firewalls between them"
                            .formatted(joiner.address()));
            return new ChangeResult.Failed(String.valueOf(closed.getMessage()));
        }
        ChangeResult result = consensus.addMember(joiner, key);
        failures.compute(
                joiner.nodeId(), (_, _) -> result instanceof ChangeResult.Failed(String reason) ? reason : null);
        return result;
    }

    private static ManagerEvent toChangeEndedEvent(ManagerEffect order, ChangeResult result) {
        LOG.log(INFO, () -> "change of members ended change=%s outcome=%s".formatted(order, result));
        return new ManagerEvent.ChangeEnded(result instanceof ChangeResult.Done);
    }
}
