package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Membership.LogId;
import io.panal.api.model.Membership.Phase;
import io.panal.api.model.Node;
import io.panal.api.model.Voters;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Reconciles the Raft membership with the nodes' roles, on the leader. Derives each node's membership phase from
/// the role and the Raft members, and makes one membership change at a time until roles and members agree.
///
/// The reconciler outlives a term, because a started change may also outlive the term.
final class MemberReconciler {
    /// The pause after a failed Raft membership change or liveness check.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// The time after which a node's offer to join the Raft group expires. A joining node repeats the offer, so an
    /// older offer is from a node that has disappeared.
    private static final Duration OFFER_TTL = Duration.ofSeconds(5);

    /// A node's offer to join the Raft group, with the time of arrival.
    private record Offer(ManagerEvent.MemberOffered event, Instant receivedAt) {}

    /// The pending offers to join the Raft group, in order of arrival, so that a node that cannot join blocks no
    /// other node.
    private final Map<Id<Node>, Offer> offers = new LinkedHashMap<>();

    /// The Raft members as last observed, and which members are responding.
    private Voters voters = Voters.UNKNOWN;
    /// The Raft membership change or liveness check in progress; only one runs at a time.
    private Optional<ManagerEffect.OfMembers> runningOperation = Optional.empty();

    /// The members that responded to the liveness check (roll call) that has just ended; empty at all other times.
    private Optional<Set<Id<Node>>> rollCallResponders = Optional.empty();

    /// The end of the backoff after a failed Raft membership operation, if any.
    private Optional<Instant> pausedUntil = Optional.empty();
    /// Records that Raft membership events are waiting for the next turn.
    private boolean needsTurn;

    /// Returns the Raft members as last observed.
    Voters voters() {
        return voters;
    }

    /// Returns whether a turn is needed to store Raft membership events ([#record]), even though the cluster state
    /// is unchanged.
    boolean needsTurn() {
        return needsTurn;
    }

    /// Discards the state that becomes invalid when the leader's term or clock changes: the pending Raft join
    /// requests, the last liveness check and the backoff.
    void reset() {
        offers.clear();
        rollCallResponders = Optional.empty();
        pausedUntil = Optional.empty();
        needsTurn = true;
    }

    /// Records a new Raft member list, a join request or an operation's result, and requests a turn.
    void onEvent(ManagerEvent.OfMembers event, Instant now) {
        switch (event) {
            case ManagerEvent.MembersSeen(Voters currentVoters) -> voters = currentVoters;
            case ManagerEvent.MemberOffered offer -> offers.put(offer.node(), new Offer(offer, now));
            case ManagerEvent.RollCalled(Set<Id<Node>> responders) -> {
                runningOperation = Optional.empty();
                rollCallResponders = Optional.of(responders);
            }
            case ManagerEvent.ChangeEnded(boolean isDone) -> {
                runningOperation = Optional.empty();
                pausedUntil = isDone ? Optional.empty() : Optional.of(now.plus(RETRY_DELAY));
            }
        }
        needsTurn = true;
    }

    /// Writes the current Raft membership into the node objects of the cluster state, where the stored membership
    /// is outdated.
    void record(Turn turn) {
        needsTurn = false;
        computeNodeUpdates(turn.view()).forEach(turn::put);
    }

    /// Returns corrected copies of the nodes whose stored membership differs from the observed membership.
    private List<Node> computeNodeUpdates(View view) {
        if (voters.members().isEmpty()) {
            return List.of();
        }
        Map<Id<Node>, Node> concerned = new TreeMap<>();
        view.nodesWithRaftLog().forEach(node -> concerned.put(node.id(), node));
        voters.members().keySet().forEach(id -> view.nodes().find(id).ifPresent(node -> concerned.put(id, node)));
        return concerned.values().stream()
                .filter(node -> !node.observed().equals(Optional.of(observe(node))))
                .map(node -> node.withMembership(observe(node)))
                .toList();
    }

    /// Determines whether a node is a worker, a Raft voter, or joining or leaving the Raft group. Compares the
    /// node's role with the current Raft members.
    private Membership observe(Node node) {
        Membership stored = node.membership();
        // During a change nobody gains or loses a vote for certain.
        boolean isCertain =
                voters.isSettled() && runningOperation.stream().allMatch(ManagerEffect.CallRoll.class::isInstance);
        Optional<LogId> member = isCertain ? voters.logOf(node.id()) : stored.member();
        boolean mayVote = isCertain ? member.isPresent() : stored.phase() != Phase.WORKER;
        Phase ofManager = member.isPresent() ? Phase.VOTER : Phase.JOINING;
        Phase ofWorker = mayVote ? Phase.LEAVING : Phase.WORKER;
        Phase phase = node.isManager() ? ofManager : ofWorker;
        Optional<LogId> replaced = stored.member().equals(member) ? Optional.empty() : stored.member();
        Optional<LogId> leftOver =
                isCertain && phase == Phase.WORKER ? stored.report().flatMap(Membership.Report::log) : Optional.empty();
        Optional<LogId> dismissed = replaced.or(() -> leftOver)
                // A log of another generation may have the only copy of some changes.
                .filter(log -> log.generation() == voters.generation())
                .or(stored::dismissed);
        return new Membership(
                phase,
                member,
                member.isPresent() && voters.answering().contains(node.id()),
                dismissed,
                stored.report());
    }

    /// Starts the next Raft membership operation, if an operation is needed and safe.
    ///
    /// @param view the committed cluster state
    /// @param isLatest whether no batch is in flight; such a batch could dismiss the Raft log that is being added
    Optional<ManagerEffect.OfMembers> startNextChange(View view, boolean isLatest, Id<Node> self, Instant now) {
        Optional<Set<Id<Node>>> responders = rollCallResponders;
        rollCallResponders = Optional.empty();
        pausedUntil = pausedUntil.filter(now::isBefore);
        if (runningOperation.isPresent()
                || pausedUntil.isPresent()
                || !voters.isSettled()
                || view.cluster().isEmpty()) {
            return Optional.empty();
        }
        offers.values().removeIf(offer -> offer.receivedAt().plus(OFFER_TTL).isBefore(now));
        Optional<Id<Node>> leaver = findMemberToRemove(view, self);
        if ((leaver.isEmpty() && offers.isEmpty()) || !computeNodeUpdates(view).isEmpty()) {
            return Optional.empty();
        }
        runningOperation = leaver.flatMap(node -> planRemoval(node, self, responders, view))
                .or(() -> isLatest ? planAddition(view) : Optional.empty());
        if (runningOperation.isEmpty() && responders.isPresent()) {
            pausedUntil = Optional.of(now.plus(RETRY_DELAY));
        }
        return runningOperation;
    }

    /// Returns the next demoted or replaced member whose removal keeps a quorum: unresponsive members first, the
    /// leader last.
    private Optional<Id<Node>> findMemberToRemove(View view, Id<Node> self) {
        return voters.members().keySet().stream()
                .filter(node -> !isDesired(node, view) || isReplaced(node, view))
                .filter(node -> Voters.isMajority(voters.answering(), voters.nodesExcept(node)))
                .min(Comparator.<Id<Node>, Boolean>comparing(voters.answering()::contains)
                        .thenComparing(self::equals));
    }

    /// Returns true if the node has the manager role, and therefore should be a Raft member.
    private static boolean isDesired(Id<Node> node, View view) {
        return view.nodes().find(node).filter(Node::isManager).isPresent();
    }

    /// Returns whether an unresponsive Raft member is obsolete, because its node has lost the log and asks to
    /// rejoin with a new log.
    private boolean isReplaced(Id<Node> node, View view) {
        Offer offer = offers.get(node);
        return offer != null && !voters.answering().contains(node) && isAcceptable(offer.event(), view);
    }

    /// Returns the next step in removing a Raft member: first a liveness check of the other members, then the
    /// removal. Returns empty if no majority responded.
    ///
    /// The check is needed because a member may have failed since the last heartbeat.
    ///
    /// The leader transfers the leadership instead of removing itself. A leader that died halfway could have the
    /// longest log without being a member, and no node could be elected.
    private Optional<ManagerEffect.OfMembers> planRemoval(
            Id<Node> node, Id<Node> self, Optional<Set<Id<Node>>> responders, View view) {
        List<Id<Node>> others = voters.nodesExcept(node);
        if (responders.isEmpty()) {
            return Optional.of(new ManagerEffect.CallRoll(others));
        }
        if (!Voters.isMajority(responders.get(), others)) {
            return Optional.empty();
        }
        return node.equals(self)
                ? others.stream()
                        .filter(other -> responders.get().contains(other) && isDesired(other, view))
                        .findFirst()
                        .map(ManagerEffect.HandOver::new)
                : Optional.of(new ManagerEffect.RemoveMember(node));
    }

    /// Takes the oldest valid request to join the Raft group, and returns the effect that adds the node.
    private Optional<ManagerEffect.OfMembers> planAddition(View view) {
        Optional<ManagerEvent.MemberOffered> first = offers.values().stream()
                .map(Offer::event)
                .filter(offer -> !voters.members().containsKey(offer.node()) && isAcceptable(offer, view))
                .findFirst();
        first.ifPresent(offer -> offers.remove(offer.node()));
        return first.map(offer -> new ManagerEffect.AddMember(
                offer.member(),
                view.nodes().require(offer.node()).managerAddress().orElseThrow(),
                offer.newestKey()));
    }

    /// Returns whether a node's request to join the Raft group is valid.
    ///
    /// The node must be a manager with an address. The request must name the Raft log that the node has reported.
    /// That log must not belong to a current or a removed member.
    private boolean isAcceptable(ManagerEvent.MemberOffered offer, View view) {
        Optional<LogId> log = Optional.of(new LogId(offer.member(), voters.generation()));
        return view.nodes()
                .find(offer.node())
                .filter(node -> node.isManager() && node.managerAddress().isPresent())
                .map(Node::membership)
                .filter(membership -> !membership.dismissed().equals(log)
                        && !membership.member().equals(log))
                .filter(membership -> membership.report().stream()
                        .allMatch(report -> report.log().equals(log)))
                .isPresent();
    }

    /// Returns when to retry a failed Raft membership operation, if at all.
    Optional<Instant> wakeAt() {
        return pausedUntil;
    }
}
