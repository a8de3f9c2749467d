package io.panal.simulator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.member.Candidacy.Role;
import io.panal.core.member.KeyRotation;
import io.panal.core.member.MemberId;
import io.panal.core.member.MembershipChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Executes Raft membership changes for a simulated leader. Only one change runs at a time, and a new member votes
/// only after catching up with the log.
final class Reconfiguration {
    /// The time that a joining Raft member has to catch up with the leader's log.
    private static final Duration CATCH_UP_TIMEOUT = Replica.ELECTION_TIMEOUT_MAX.multipliedBy(3);
    /// The rejection of a Raft membership change while another change is running.
    private static final MembershipChange.Failed CHANGE_IN_PROGRESS =
            new MembershipChange.Failed("another change is under way");

    /// All members of the simulated Raft group.
    private final RaftGroup replicas;
    /// The leading Raft member, which executes the membership changes.
    private final Replica replica;
    /// The desired membership while new members catch up with the log; otherwise empty.
    private List<MemberId> staged = List.of();

    /// The deadline by which joining Raft members must have caught up with the log.
    private Instant stagedUntil = World.BEGINNING;
    /// The number of the joining node's newest log encryption key, at the start of the catch-up.
    private int joinerNewestKey;

    /// The callback that receives the outcome of the membership change in progress.
    private Optional<Consumer<MembershipChange.Event>> pendingCallback = Optional.empty();

    Reconfiguration(RaftGroup replicas, Replica replica) {
        this.replicas = replicas;
        this.replica = replica;
    }

    /// Returns the desired Raft membership while new members catch up with the log; otherwise an empty list.
    List<MemberId> staged() {
        return staged;
    }

    /// Returns the number of the newest Raft log encryption key that the joining manager has; `Integer.MAX_VALUE`
    /// if no manager is joining.
    int joinerNewestKey() {
        return staged.isEmpty() ? Integer.MAX_VALUE : joinerNewestKey;
    }

    /// Discards the membership change in progress, without notifying the requester.
    void clear() {
        staged = List.of();
        pendingCallback = Optional.empty();
    }

    /// Fails the membership change in progress, because this manager no longer leads.
    ///
    /// @param next the next leader, if known
    void onLeadershipLost(Optional<Id<Node>> next) {
        staged = List.of();
        respond(new MembershipChange.NotLeader(next));
    }

    /// Runs a membership change while this manager leads, and passes the outcome to `done`.
    void execute(MembershipChange change, Consumer<MembershipChange.Event> done) {
        onEvent(change, new MembershipChange.PauseEnded(), done);
    }

    /// Passes an event to a membership change's state machine, and executes the next step. `done` receives the
    /// final outcome.
    private void onEvent(MembershipChange change, MembershipChange.Event event, Consumer<MembershipChange.Event> done) {
        switch (change.on(event, replica.now()).getFirst()) {
            case MembershipChange.ListMembers _ -> onEvent(change, readMembership(), done);
            case MembershipChange.Replace(List<MemberId> present, List<MemberId> desired) ->
                replaceMembers(present, desired, outcome -> onEvent(change, outcome, done));
            case MembershipChange.Pause(Duration pause) ->
                replica.schedule(pause, () -> onEvent(change, new MembershipChange.PauseEnded(), done));
            case MembershipChange.End(MembershipChange.Event outcome) -> done.accept(outcome);
        }
    }

    /// Returns an event with the current members, or with a failure if the membership is not stable.
    private MembershipChange.Event readMembership() {
        if (replica.log().isMembershipStable()) {
            return new MembershipChange.MembersListed(replica.members());
        }
        return replica.role() == Role.LEADER ? CHANGE_IN_PROGRESS : new MembershipChange.NotLeader(replica.leader());
    }

    /// Changes the Raft membership from `present` to `desired` by joint consensus, after new members have caught
    /// up.
    private void replaceMembers(
            List<MemberId> present, List<MemberId> desired, Consumer<MembershipChange.Event> callback) {
        if (!replica.leaderState().isReady()) {
            callback.accept(new MembershipChange.NotLeader(replica.leader()));
        } else if (!replica.log().isMembershipStable() || !replica.members().equals(present)) {
            callback.accept(CHANGE_IN_PROGRESS);
        } else if (desired.stream().anyMatch(member -> !present.contains(member) && !isCaughtUp(member))) {
            stage(present, desired, callback);
        } else {
            staged = List.of();
            pendingCallback = Optional.of(callback);
            replica.leaderState().append(new RaftEntry.Content.Members(desired, present));
        }
    }

    /// Returns whether a member has all committed log entries.
    private boolean isCaughtUp(MemberId member) {
        return replica.leaderState().followers().matchIndex(member)
                >= replica.log().committed();
    }

    /// Lets joining Raft members catch up with the log before becoming voters, and retries the membership change
    /// after one timer tick. Fails if a joining member lacks a log encryption key or does not catch up in time.
    private void stage(List<MemberId> present, List<MemberId> desired, Consumer<MembershipChange.Event> callback) {
        if (!staged.equals(desired)) {
            stagedUntil = replica.now().plus(CATCH_UP_TIMEOUT);
            joinerNewestKey = newestKeyOf(desired);
            if (!KeyRotation.mayJoin(
                    joinerNewestKey, replica.encryption().keys().newest())) {
                callback.accept(new MembershipChange.KeyMissing());
                return;
            }
        }
        staged = stagedUntil.isAfter(replica.now()) ? desired : List.of();
        replica.leaderState().followers().replicate(false);
        long inTerm = replica.term();
        replica.schedule(Replica.TICK, () -> {
            if (replica.term() == inTerm && staged.equals(desired)) {
                replaceMembers(present, desired, callback);
            } else {
                callback.accept(new MembershipChange.Failed("it was given up"));
            }
        });
    }

    /// Returns the ID of the newest Raft log encryption key that all joining nodes have, or `Integer.MAX_VALUE` if
    /// all are members already.
    private int newestKeyOf(List<MemberId> joining) {
        return joining.stream()
                .filter(member -> !replica.members().contains(member))
                .flatMap(member -> replicas.of(member.node()).stream())
                .mapToInt(joiner -> joiner.encryption().keys().newest())
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /// Advances a Raft membership change by joint consensus, after one of the change's two log entries was
    /// applied. After the joint entry, appends the final entry. After the final entry, the previous members no
    /// longer count, and the requester gets the response.
    void onMembershipApplied(RaftEntry.Content.Members membership) {
        if (membership.previous().isEmpty()) {
            respond(new MembershipChange.Done());
        } else if (replica.role() == Role.LEADER
                && replica.log().applied() == replica.log().indexOfMembers() + 1) {
            replica.leaderState().append(new RaftEntry.Content.Members(membership.members(), List.of()));
        }
    }

    /// Passes the outcome of the current membership change to the waiting callback, if any.
    private void respond(MembershipChange.Event outcome) {
        Optional<Consumer<MembershipChange.Event>> pending = pendingCallback;
        pendingCallback = Optional.empty();
        pending.ifPresent(callback -> callback.accept(outcome));
    }
}
