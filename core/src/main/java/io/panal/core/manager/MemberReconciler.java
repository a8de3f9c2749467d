package io.panal.core.manager;

import io.panal.core.manager.turn.Turn;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Membership.LogId;
import io.panal.core.model.Membership.Phase;
import io.panal.core.model.Node;
import io.panal.core.model.Voters;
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

/// The leader's half of membership. It writes each node's phase from its role and the log's members, and changes
/// the members until both agree: one change at a time, again and again.
///
/// It outlives a term, because a change that it has begun may do so too.
final class MemberReconciler {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// A joining node repeats its offer, so an older one comes from a node that has gone.
    private static final Duration OFFER_TTL = Duration.ofSeconds(5);

    private record Offer(ManagerEvent.MemberOffered event, Instant receivedAt) {}

    /// In the order of their arrival, so that a node that cannot join keeps no other out.
    private final Map<Id<Node>, Offer> offers = new LinkedHashMap<>();

    private Voters voters = Voters.UNKNOWN;
    private Optional<ManagerEffect.OfMembers> runningOperation = Optional.empty();

    /// Who has answered the roll call that has just ended.
    private Optional<Set<Id<Node>>> rollCallResponders = Optional.empty();

    private Optional<Instant> pausedUntil = Optional.empty();
    private boolean needsTurn;

    Voters voters() {
        return voters;
    }

    /// Whether [#record] has something to look at although the state is unchanged.
    boolean needsTurn() {
        return needsTurn;
    }

    /// Forgets what depends on the term or on its clock.
    void reset() {
        offers.clear();
        rollCallResponders = Optional.empty();
        pausedUntil = Optional.empty();
        needsTurn = true;
    }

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

    /// Writes the records that differ from what is observed.
    void record(Turn turn) {
        needsTurn = false;
        computeNodeUpdates(turn.view()).forEach(turn::put);
    }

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

    private Membership observe(Node node) {
        Membership stored = node.membership();
        // During a change nobody gains or loses a vote for certain.
        boolean isCertain = voters.isSettled() && runningOperation.stream().allMatch(ManagerEffect.CallRoll.class::isInstance);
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
                phase, member, member.isPresent() && voters.answering().contains(node.id()), dismissed, stored.report());
    }

    /// Begins the next change, if one is needed and safe.
    ///
    /// @param view the committed state
    /// @param isLatest whether no batch is under way, which could dismiss the log that is added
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

    /// The next member to remove: silent ones first, the leader last.
    private Optional<Id<Node>> findMemberToRemove(View view, Id<Node> self) {
        return voters.members().keySet().stream()
                .filter(node -> !isDesired(node, view) || isReplaced(node, view))
                .filter(node -> Voters.isMajority(voters.answering(), voters.nodesExcept(node)))
                .min(Comparator.<Id<Node>, Boolean>comparing(voters.answering()::contains)
                        .thenComparing(self::equals));
    }

    private static boolean isDesired(Id<Node> node, View view) {
        return view.nodes().find(node).filter(Node::isManager).isPresent();
    }

    /// Whether a silent member's node has lost that log, and offers another.
    private boolean isReplaced(Id<Node> node, View view) {
        Offer offer = offers.get(node);
        return offer != null && !voters.answering().contains(node) && isAcceptable(offer.event(), view);
    }

    /// A member may have failed since its last heartbeat, so the others must answer once more.
    ///
    /// The leader hands over instead of removing itself. If it died halfway, it could have the longest log
    /// without being a member, and nobody could be elected.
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

    private boolean isAcceptable(ManagerEvent.MemberOffered offer, View view) {
        Optional<LogId> log = Optional.of(new LogId(offer.member(), voters.generation()));
        return view.nodes()
                .find(offer.node())
                .filter(node -> node.isManager() && node.managerAddress().isPresent())
                .map(Node::membership)
                .filter(membership ->
                        !membership.dismissed().equals(log) && !membership.member().equals(log))
                .filter(membership ->
                        membership.report().stream().allMatch(report -> report.log().equals(log)))
                .isPresent();
    }

    Optional<Instant> wakeAt() {
        return pausedUntil;
    }
}
