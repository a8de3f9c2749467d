package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Member;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Adds and removes Raft voters as the leader's state machine decides, and reports the current voters back.
final class RaftMembership {
    private static final System.Logger LOG = System.getLogger(RaftMembership.class.getName());
    /// The longest wait for other managers to respond to a reachability probe before a membership change.
    private static final Duration ROLL_CALL_TIMEOUT = Duration.ofSeconds(4);

    /// Supplies this manager's Raft instance; empty until the log is open.
    private final Supplier<Optional<Consensus>> log;
    /// Posts events to the leader's state machine.
    private final Consumer<ManagerEvent> actor;

    /// The reason for the last failure to add each node as a member, by node ID.
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    /// The Raft voters last reported to the leader's state machine, kept to detect changes.
    private Voters reportedVoters = Voters.UNKNOWN;

    /// Creates the executor of membership changes.
    ///
    /// @param log the source of this manager's Raft member, which is empty until the log is open
    RaftMembership(Supplier<Optional<Consensus>> log, Consumer<ManagerEvent> actor) {
        this.log = log;
        this.actor = actor;
    }

    /// Returns the current Raft voters, and notifies the leader's event loop if the voters or their reachability
    /// have changed. Does not block.
    synchronized Voters observe() {
        Voters seen = log.get().map(Consensus::voters).orElse(Voters.UNKNOWN);
        if (!seen.equals(reportedVoters)) {
            reportedVoters = seen;
            actor.accept(new ManagerEvent.MembersSeen(seen));
        }
        return seen;
    }

    /// Returns whether the node is a voter, and no majority of the other voters currently responds. Blocks while
    /// probing the other voters.
    boolean isNeededForQuorum(Id<Node> node) throws InterruptedException {
        Voters voters = observe();
        List<Id<Node>> others = voters.nodesExcept(node);
        return voters.members().containsKey(node)
                && !others.isEmpty()
                && !Voters.isMajority(probeMembers(others), others);
    }

    /// Contacts the given managers, and returns the managers that responded in time.
    private Set<Id<Node>> probeMembers(List<Id<Node>> members) throws InterruptedException {
        Set<Id<Node>> present = log.get().orElseThrow().probeQuorum(members, ROLL_CALL_TIMEOUT);
        Voters _ = observe();
        return present;
    }

    /// Explains why a joining manager is not a Raft voter yet.
    String reasonNotAdded(Member joiner) {
        return failures.getOrDefault(
                joiner.nodeId(), "the leader is still sending the log, or changing another manager");
    }

    /// Executes a Raft membership change, a probe or a leadership transfer, and blocks until done. Always reports
    /// a result, because the leader's state machine waits for the result before the next change.
    void perform(ManagerEffect.OfMembers order) {
        ManagerEvent response = new ManagerEvent.ChangeEnded(false);
        try {
            Consensus consensus = log.get().orElseThrow();
            response = switch (order) {
                case ManagerEffect.CallRoll(List<Id<Node>> members) ->
                    new ManagerEvent.RollCalled(probeMembers(members));
                case ManagerEffect.AddMember(String member, String address, int key) ->
                    toChangeEndedEvent(order, add(consensus, new Member(member, address), key));
                case ManagerEffect.RemoveMember(Id<Node> node) ->
                    toChangeEndedEvent(order, consensus.removeMember(node.value()));
                case ManagerEffect.HandOver(Id<Node> to) ->
                    toChangeEndedEvent(order, consensus.transferLeadership(to.value()));
            };
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            Voters _ = observe();
            actor.accept(response);
        }
    }

    /// Adds a manager as a Raft voter after checking that the manager's port is reachable, and records the reason
    /// for a failure.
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

    /// Logs the result of a Raft membership change, and returns the event that reports the result to the leader's
    /// state machine.
    private static ManagerEvent toChangeEndedEvent(ManagerEffect order, ChangeResult result) {
        LOG.log(INFO, () -> "change of members ended change=%s outcome=%s".formatted(order, result));
        return new ManagerEvent.ChangeEnded(result instanceof ChangeResult.Done);
    }
}
