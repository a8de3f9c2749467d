package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.MemberId;
import io.panal.core.member.MembershipChange;
import io.panal.core.store.Batch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Implements the leader role of a simulated Raft member: appends entries, and commits the entries that a majority
/// has stored.
final class LeaderState {
    /// The time between two Raft heartbeats to the followers.
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(2_500);
    /// The longest wait for a majority to acknowledge a test entry, when the leader checks which members are
    /// alive.
    private static final Duration ROLL_CALL_TIMEOUT = Duration.ofSeconds(4);

    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The Raft member that acts as the leader.
    private final Replica replica;
    /// Replicates log entries to the other members.
    private final Followers followers;
    /// Executes Raft membership changes.
    private final Reconfiguration reconfiguration;
    /// The callbacks that wait until proposed entries are applied.
    private final CommitCallbacks callbacks = new CommitCallbacks();
    /// The time at which this leader last sent heartbeats.
    private Instant lastHeartbeatAt = World.BEGINNING;
    /// The zero-based log index of this leader's first entry in the current term.
    private int firstIndexOfTerm;
    /// Records whether this member leads and has applied all entries of previous leaders.
    private boolean isReady;

    LeaderState(RaftGroup replicas, Replica replica) {
        this.replicas = replicas;
        this.replica = replica;
        this.reconfiguration = new Reconfiguration(replicas, replica);
        this.followers = new Followers(replicas, replica);
    }

    /// Returns the tracker of log replication to the other members.
    Followers followers() {
        return followers;
    }

    /// Returns the executor of Raft membership changes.
    Reconfiguration reconfiguration() {
        return reconfiguration;
    }

    /// Returns whether this member leads and has applied all entries of previous leaders.
    boolean isReady() {
        return isReady;
    }

    /// Appends the term's first entry and sends heartbeats, after this member has won an election.
    void beginTerm() {
        followers.clear();
        firstIndexOfTerm = replica.log().length();
        // A membership change that a previous leader began ends with that leadership, as in Ratis.
        append(replica.log().members());
        lastHeartbeatAt = replica.now();
        followers.replicate(true);
    }

    /// Ends the leadership, and fails all pending proposals and membership changes.
    ///
    /// @param next the next leader, if known
    void stepDown(Optional<Id<Node>> next) {
        isReady = false;
        replica.manager().onLeadershipLost();
        followers.clear();
        callbacks.onLeadershipLost();
        reconfiguration.onLeadershipLost(next);
    }

    /// Discards the leader's state without running any callback, because the simulated daemon has exited.
    void clear() {
        isReady = false;
        callbacks.clear();
        followers.clear();
        reconfiguration.clear();
    }

    /// Checks that a majority still responds, and sends heartbeats when due.
    ///
    /// @return false if the leader has lost the quorum
    boolean maintainLeadership() {
        if (!replica.isMajority(member -> member.equals(replica.id()) || followers.isResponsive(member))) {
            return false;
        }
        if (!lastHeartbeatAt.plus(HEARTBEAT_INTERVAL).isAfter(replica.now())) {
            lastHeartbeatAt = replica.now();
            followers.replicate(true);
        }
        return true;
    }

    /// Appends an entry to the leader's log, and starts replicating the entry.
    void append(RaftEntry.Content content) {
        boolean isEncrypted = isReady && !(content instanceof RaftEntry.Content.Members);
        replica.log()
                .add(new RaftEntry(
                        replica.term(),
                        content,
                        isEncrypted ? Optional.of(replica.encryption().keys().currentKeyTag()) : Optional.empty()));
        int written = replica.log().length();
        long inTerm = replica.term();
        replica.afterFsync(() -> {
            if (replica.leads(inTerm)) {
                followers.advanceMatchIndex(replica.id(), written);
                advanceCommitIndex();
            }
        });
        followers.replicate(false);
    }

    /// Commits up to the newest entry that a majority has stored, if that entry is of the current term.
    void advanceCommitIndex() {
        int majority = replica.log().committed();
        for (int length = replica.log().committed() + 1; length <= replica.log().length(); length++) {
            int desired = length;
            majority = replica.isMajority(member -> followers.matchIndex(member) >= desired) ? length : majority;
        }
        if (majority > replica.log().committed() && replica.log().termOf(majority) == replica.term()) {
            replica.log().commit(majority);
            followers.replicate(false);
        }
    }

    /// Continues the membership change in progress, after a membership entry was applied.
    void onMembershipApplied(RaftEntry.Content.Members members) {
        reconfiguration.onMembershipApplied(members);
    }

    /// Runs the callback that waits for the Raft entry with the one-based index `length`.
    void onApplied(int length) {
        callbacks.onApplied(length);
    }

    /// Tells the simulated manager to start acting as leader, once the first Raft entry of the new term has been
    /// applied.
    void becomeReadyIfCaughtUp() {
        if (replica.role() == Role.LEADER && !isReady && replica.log().applied() > firstIndexOfTerm) {
            isReady = true;
            replica.manager().onLeadershipGained(replica.term());
        }
    }

    /// Appends a batch to the log. The manager later gets the event `Committed` or, if the leadership is lost,
    /// `Abandoned`.
    void propose(long inTerm, long number, Batch changes) {
        SimulatedManagerRole manager = replica.manager();
        Runnable lost = () -> replica.schedule(
                Replica.TICK, () -> manager.onEvent(new ManagerEvent.Abandoned(number, "the lead was lost")));
        if (!isReady || !replica.leads(inTerm)) {
            lost.run();
            return;
        }
        callbacks.add(
                replica.log().length() + 1,
                () -> manager.onEvent(new ManagerEvent.Committed(number, manager.view())),
                lost);
        append(new RaftEntry.Content.Changes(changes));
    }

    /// Appends a step in the rotation of the log's data keys.
    ///
    /// @param callback the action to run when the step is applied or the leadership is lost
    void propose(RaftEntry.Content.Keys step, Runnable callback) {
        callbacks.add(replica.log().length() + 1, callback, callback);
        append(step);
    }

    /// Confirms the leadership for a linearizable read, by committing an empty entry.
    ///
    /// @param callback the receiver of whether this manager still leads, with all previously acknowledged writes
    ///     applied
    void confirmLeadership(Consumer<Boolean> callback) {
        if (!isReady) {
            callback.accept(false);
            return;
        }
        callbacks.add(replica.log().length() + 1, () -> callback.accept(true), () -> callback.accept(false));
        append(new RaftEntry.Content.NoOp());
    }

    /// Transfers the Raft leadership to the eligible member with the most log entries. Does nothing if that member
    /// is unreachable.
    void handOver(Predicate<Id<Node>> isEligible) {
        replica.members().stream()
                .filter(member -> !member.equals(replica.id()) && isEligible.test(member.node()))
                .max((one, other) -> Integer.compare(followers.matchIndex(one), followers.matchIndex(other)))
                .map(MemberId::node)
                .flatMap(replicas::of)
                .filter(next -> replicas.network()
                        .reaches(replica.manager().machine(), next.manager().machine()))
                .ifPresent(next -> replicas.world()
                        .schedule(
                                replicas.network().randomDelay(),
                                () -> next.candidate().startElection(true)));
    }

    /// Returns the voting Raft members and which are reachable, or [Voters#UNKNOWN] if this member does not lead.
    Voters voters() {
        if (replica.role() != Role.LEADER) {
            return Voters.UNKNOWN;
        }
        Map<Id<Node>, String> members = new TreeMap<>();
        replica.log().members().members().forEach(member -> members.put(member.node(), member.toString()));
        return new Voters(
                1,
                members,
                memberNodesMatching(member -> member.equals(replica.id()) || followers.isReachable(member)),
                replica.log().isMembershipStable() && reconfiguration.staged().isEmpty());
    }

    private Set<Id<Node>> memberNodesMatching(Predicate<MemberId> filter) {
        return replica.members().stream().filter(filter).map(MemberId::node).collect(Collectors.toSet());
    }

    /// Adds or removes a Raft member, transfers the leadership, or checks which members respond. The manager gets
    /// the result as an event.
    void executeMembershipEffect(ManagerEffect.OfMembers order) {
        Consumer<MembershipChange.Event> ended =
                outcome -> respond(new ManagerEvent.ChangeEnded(outcome instanceof MembershipChange.Done));
        switch (order) {
            case ManagerEffect.CallRoll(List<Id<Node>> members) -> {
                confirmLeadership(_ -> {});
                awaitRollCall(members, replica.log().length(), replica.now().plus(ROLL_CALL_TIMEOUT));
            }
            case ManagerEffect.AddMember add ->
                reconfiguration.execute(MembershipChange.forAddition(MemberId.parse(add.member())), ended);
            case ManagerEffect.RemoveMember(Id<Node> node) ->
                reconfiguration.execute(MembershipChange.forRemoval(node), ended);
            case ManagerEffect.HandOver(Id<Node> to) -> {
                handOver(to::equals);
                respond(new ManagerEvent.ChangeEnded(false));
            }
        }
    }

    /// Finds out which Raft members are alive and up to date, and reports those nodes to the manager. Polls until
    /// a majority of `members` has `length` log entries, or the deadline passes.
    private void awaitRollCall(List<Id<Node>> members, int length, Instant end) {
        Set<Id<Node>> present = memberNodesMatching(member -> followers.matchIndex(member) >= length);
        if (Voters.isMajority(present, members) || !isReady || end.isBefore(replica.now())) {
            respond(new ManagerEvent.RollCalled(present));
        } else {
            replica.schedule(Replica.TICK, () -> awaitRollCall(members, length, end));
        }
    }

    /// Delivers the result of a membership operation to the local manager, asynchronously.
    private void respond(ManagerEvent event) {
        replica.schedule(Duration.ZERO, () -> {
            replica.manager().reportVotersIfChanged();
            replica.manager().onEvent(event);
        });
    }
}
