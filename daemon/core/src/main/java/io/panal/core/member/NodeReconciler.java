package io.panal.core.member;

import io.panal.api.model.Membership;
import io.panal.api.model.Membership.Phase;
import io.panal.api.model.Node;
import io.panal.core.member.MembershipAction.Step;
import io.panal.core.member.MembershipAction.Wait;
import io.panal.core.member.NodeFacts.Address;
import io.panal.core.member.NodeFacts.Member;
import io.panal.core.member.NodeFacts.Session;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Reconciles swarm membership on the node's side: compares the role that the leader requests with the
/// certificate, address, files and Raft member, and returns the next step.
///
/// The reconciler is stateless, so a start after a crash is no special case.
public final class NodeReconciler {
    /// The observed state of this node's session, address, certificate, files and Raft member.
    private final NodeFacts facts;
    /// The observed state of the node's membership files and Raft log.
    private final NodeFacts.Disk disk;
    /// The observed state of the node's certificate and keys.
    private final NodeFacts.Keys keys;

    /// The leader's instructions about this node's role and Raft membership. Empty if unknown, or if the sender
    /// leads an older generation of the Raft log than this node has.
    private final Optional<Membership.Orders> orders;

    private NodeReconciler(NodeFacts facts) {
        this.facts = facts;
        disk = facts.disk();
        keys = facts.keys();
        long generation = disk.log().map(Membership.LogId::generation).orElse(0L);
        orders = facts.orders().filter(received -> received.generation() >= generation);
    }

    /// Chooses the next action that brings this node to the desired swarm membership and role, such as joining,
    /// leaving or opening the Raft log. Returns the most urgent action, or the reason to wait.
    ///
    /// @param facts the observed state; empty outside a swarm, and while the node's files are locked or unreadable
    /// @param pausedSteps the actions that await a retry, which block only dependent actions; see [StepBackoff]
    /// @param now the time on the host's clock, which may be wrong
    public static MembershipAction next(Intent intent, Optional<NodeFacts> facts, Set<Step> pausedSteps, Instant now) {
        Stream<NodeReconciler> reconciler = facts.map(NodeReconciler::new).stream();
        Stream<MembershipAction> needs = switch (intent) {
            case INIT, JOIN, RESTORE -> Stream.of(Step.ENTER);
            case LEAVE -> Stream.of(Step.LEAVE);
            case STAY_OUT -> reconciler.map(_ -> Step.STAY_OUT);
            case FORCE_NEW -> reconciler.map(node -> node.openLogBefore(Step.REMOVE_OTHERS));
            case LEAD_ALONE -> reconciler.map(node -> node.openLogBefore(Step.TAKE_OVER));
            case NONE -> reconciler.flatMap(node -> node.requiredActions(now));
        };
        return needs.filter(need -> need != Wait.NOTHING)
                .map(need -> need instanceof Step step && pausedSteps.contains(step)
                        ? new MembershipAction.Retry(step)
                        : need)
                .min(Comparator.comparingInt(NodeReconciler::rank))
                .orElse(Wait.NOTHING);
    }

    /// Returns the sort order for choosing the next action on the node's swarm membership; the lowest number wins.
    /// Steps that can run now come first. Reasons for waiting follow, with root causes before symptoms.
    private static int rank(MembershipAction need) {
        return switch (need) {
            case Step _ -> 0;
            case Wait.TOKEN, Wait.IDENTITY, Wait.ROOM, Wait.ADDRESS -> 1;
            case Wait.QUORUM -> 2;
            case MembershipAction.Retry _ -> 3;
            case Wait.LEADER -> 4;
            case Wait _ -> 5;
        };
    }

    /// Ensures that the Raft log is opened before `step` runs. Returns `OPEN_LOG` if the Raft member is not
    /// running yet, and otherwise `step`.
    private Step openLogBefore(Step step) {
        return facts.member().isRunning() ? step : Step.OPEN_LOG;
    }

    /// Returns the actions that bring this node to the swarm role that the leader requests, in order of
    /// precedence. The actions concern the node's address, files, autolock, Raft log, session and certificate.
    private Stream<MembershipAction> requiredActions(Instant now) {
        if (facts.session() == Session.REFUSED) {
            return Stream.of(Step.STAY_OUT);
        }
        if (mayBeClone()) {
            return Stream.of(reconcileSession(), Wait.IDENTITY);
        }
        return Stream.of(
                reconcileAddress(),
                reconcileSeatFile(),
                reconcileKeyLock(),
                disk.hasLog() ? reconcileExistingLog() : reconcileMissingLog(),
                reconcileSession(),
                reconcileCertificate(now));
    }

    /// Returns whether the Raft log must stay closed because the host's address has changed, which may indicate a
    /// cloned disk.
    ///
    /// Returns false if no leader responds, because the other managers may need this vote to elect a leader.
    private boolean mayBeClone() {
        return facts.address() != Address.SAME
                && disk.hasLog()
                && facts.member() == Member.CLOSED
                && facts.orders().isEmpty()
                && facts.session() != Session.LOST;
    }

    /// Returns the action that the agent's connection needs: start the agent, wait for a leader, or nothing.
    private MembershipAction reconcileSession() {
        return switch (facts.session()) {
            case STOPPED -> Step.START_AGENT;
            case LOST -> Wait.LEADER;
            case SEEKING, OPEN, REFUSED -> Wait.NOTHING;
        };
    }

    /// Returns the action for a changed host IP address: switch to a new address, wait, or nothing.
    private MembershipAction reconcileAddress() {
        return switch (facts.address()) {
            case SAME -> Wait.NOTHING;
            case CHANGED -> Step.FOLLOW_ADDRESS;
            case GONE -> Wait.ADDRESS;
        };
    }

    /// Decides whether to update the node's role and the manager addresses that are stored on disk, in the file
    /// `seat`.
    ///
    /// The file stays unchanged until the leader has sent the desired role. Until then, the file is the only sign
    /// that a manager has lost the Raft log.
    private MembershipAction reconcileSeatFile() {
        return orders.isPresent() && (disk.isStoredAsManager() != disk.hasLog() || disk.isSeatOld())
                ? Step.STORE_SEAT
                : Wait.NOTHING;
    }

    /// Returns the step that removes autolock encryption from the keys, once the node is a worker without a Raft
    /// log.
    private MembershipAction reconcileKeyLock() {
        return keys.isLocked() && !disk.hasLog() && isInPhase(Phase.WORKER) ? Step.UNLOCK_KEYS : Wait.NOTHING;
    }

    /// Returns the action for a node without a Raft log, which creates a log if the node should become a voting
    /// manager.
    private MembershipAction reconcileMissingLog() {
        if (orders.isEmpty()) {
            // The attempt fails, and its error tells the user what is missing.
            return disk.isStoredAsManager() && keys.role() == Node.Role.MANAGER ? reconcileRaftMember() : Wait.NOTHING;
        }
        if (!shouldBeVoter() || keys.role() == Node.Role.WORKER) {
            return closeLogBefore(Wait.NOTHING);
        }
        return closeLogBefore(disk.hasRoom() ? Step.CREATE_LOG : Wait.ROOM);
    }

    /// Decides what to do with the Raft log on this node's disk. A log that the leader has told the node to
    /// discard is erased. An outdated or unreadable log is set aside. Otherwise the node runs as a Raft member.
    private MembershipAction reconcileExistingLog() {
        if (disk.log().isPresent() && disk.log().equals(orders.flatMap(Membership.Orders::dismissed))) {
            return closeLogBefore(Step.ERASE_LOG);
        }
        long newest = Math.max(
                facts.newestGeneration(),
                orders.map(Membership.Orders::generation).orElse(0L));
        if (disk.log().filter(log -> log.generation() < newest).isPresent()) {
            return closeLogBefore(Step.KEEP_FORMER_LOG);
        }
        if (disk.log().isEmpty() && isInPhase(Phase.WORKER)) {
            return closeLogBefore(Step.KEEP_DAMAGED_LOG);
        }
        return keys.role() == Node.Role.WORKER ? closeLogBefore(Wait.DISMISSAL) : reconcileRaftMember();
    }

    /// Ensures that the Raft log is closed before `next` runs. Returns `CLOSE_LOG` if the Raft member is not
    /// closed yet, and otherwise `next`.
    private MembershipAction closeLogBefore(MembershipAction next) {
        return facts.member() == Member.CLOSED ? next : Step.CLOSE_LOG;
    }

    /// Returns the next action that starts this node's Raft member, and makes the member a voter if the leader
    /// requests that.
    ///
    /// Even during a demotion, the member keeps running until the leader confirms the removal, because the removal
    /// may need the member's own vote.
    private MembershipAction reconcileRaftMember() {
        if (facts.member().isRunning() && isInPhase(Phase.LEAVING, Phase.WORKER)) {
            return Wait.DISMISSAL;
        }
        return switch (facts.member()) {
            case CLOSED, FAILED -> Step.OPEN_LOG;
            case FULL_DISK -> disk.hasRoom() ? Step.OPEN_LOG : Wait.ROOM;
            case DAMAGED -> shouldBeVoter() ? Step.REPLACE_LOG : Wait.QUORUM;
            case REMOVED -> shouldBeVoter() ? Step.OPEN_LOG : Wait.DISMISSAL;
            case UNLISTED -> shouldBeVoter() ? Step.ASK_FOR_VOTE : Wait.NOTHING;
            case LISTED -> isInPhase(Phase.JOINING) ? Step.ASK_FOR_VOTE : Wait.NOTHING;
        };
    }

    /// Returns the action for a node certificate that is expired, outdated, of the wrong role or due for renewal,
    /// or for changed root CAs.
    private MembershipAction reconcileCertificate(Instant now) {
        if (!keys.validity().includes(now)) {
            // No manager accepts the certificate, whether expired or issued by a clock that was ahead.
            return keys.canIssue() ? Step.ISSUE_CERTIFICATE : Wait.TOKEN;
        }
        Node.Role desired = desiredRole();
        if (desired != keys.role() || keys.isOutdated()) {
            return desired == Node.Role.MANAGER ? Step.GET_MANAGER_CERTIFICATE : Step.GET_WORKER_CERTIFICATE;
        }
        if (keys.hasOldRoots()) {
            return Step.TRUST_ROOTS;
        }
        return now.isBefore(keys.validity().renewAt()) || facts.session() != Session.OPEN
                ? Wait.NOTHING
                : Step.RENEW_CERTIFICATE;
    }

    /// Returns the role that the node's certificate should have. A demoted node keeps the current role while a
    /// Raft log exists, because a worker certificate would cut the Raft member off.
    private Node.Role desiredRole() {
        if (shouldBeVoter()) {
            return Node.Role.MANAGER;
        }
        return isInPhase(Phase.WORKER) && !disk.hasLog() ? Node.Role.WORKER : keys.role();
    }

    /// Returns whether the leader has requested that this node be a voting Raft member.
    private boolean shouldBeVoter() {
        return orders.filter(current -> current.phase().shouldBeVoter()).isPresent();
    }

    /// Returns whether the leader has assigned this node any of these phases of promotion or demotion.
    private boolean isInPhase(Phase... phases) {
        return orders.map(Membership.Orders::phase)
                .filter(List.of(phases)::contains)
                .isPresent();
    }
}
