package io.panal.core.health;

import io.panal.api.codec.Release;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.NodeText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.ServiceText;
import io.panal.api.reason.StoredSentences;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reports nodes that are unreachable or have health conditions, and managers that do not vote.
final class NodeProblems {
    /// The delay before an unreachable node is reported as a problem, so that a daemon restart causes no report.
    /// For a manager, the delay is added to the 5.5 s needed to mark the manager as unreachable.
    private static final Duration RESTART_GRACE = Duration.ofSeconds(18);

    /// The time for which a node's promotion or demotion may be blocked before a warning.
    private static final Duration ROLE_CHANGE_GRACE = Duration.ofSeconds(25);

    private NodeProblems() {}

    /// Returns the problems of all nodes: reported health conditions, outages, stuck role changes and risks to the
    /// quorum.
    static List<Problem> of(Observation observation) {
        List<Problem> found = new ArrayList<>();
        Optional<Problem> leadersClock = findLeaderClockSkew(observation);
        leadersClock.ifPresent(found::add);
        for (Node node : observation.view().nodes().all()) {
            var object = Problem.Subject.of(node);
            for (Condition condition : node.conditions()) {
                if (condition.service().isPresent()) {
                    ofService(condition, node, observation.view()).ifPresent(found::add);
                } else if (condition.kind() != Kind.PEERS
                        && !isOfRoute(condition)
                        && !(condition.kind() == Kind.CLOCK && leadersClock.isPresent())) {
                    found.add(Problem.reportedBy(object, Finding.of(condition)));
                }
            }
            findStateCondition(node, observation)
                    .ifPresent(what -> found.add(Problem.of(
                                    object,
                                    what.withSince(
                                            observation.toWallClock(node.meta().updatedAt())))
                            .withRootCause(Optional.of(node).filter(NodeProblems::hasFullDisk))));
            findFlapping(node, observation).ifPresent(what -> found.add(Problem.of(object, what)));
        }
        findQuorumRisk(observation).ifPresent(found::add);
        return found;
    }

    /// Warns of a node that keeps going down, also while the node is up.
    private static Optional<Finding> findFlapping(Node node, Observation observation) {
        if (!node.isFlapping()
                || (node.isDown() && observation.hasLasted(node.meta().updatedAt(), Node.STEADY_AFTER))) {
            return Optional.empty();
        }
        Reason cause = NodeText.NODE_FLAPS.with(
                node.hostname(),
                Node.FLAPPING_OUTAGES,
                Node.FLAPPING_WINDOW.toMinutes(),
                Node.STEADY_AFTER.toMinutes());
        Reason remedy = NodeText.CHECK_FLAPPING_NODE.with(Label.VOLUME_FAILOVER, node.id());
        return Optional.of(Finding.warning(Kind.NODES, cause, remedy)
                .withSubject("flapping")
                .withSince(observation.toWallClock(node.status().returns().getFirst())));
    }

    /// Converts a node's health warning about a service to a problem that is listed under that service. Returns
    /// empty unless the node runs a task of the service.
    private static Optional<Problem> ofService(Condition condition, Node node, View view) {
        return condition
                .service()
                .flatMap(view::serviceNamed)
                .filter(service -> view.tasksOn(node.id()).stream()
                        .anyMatch(task -> task.isLive() && task.serviceId().equals(service.id())))
                .map(service -> Problem.of(
                        Problem.Subject.of(service),
                        Finding.of(condition)
                                .withCause(CommonText.OF_SERVICE.with(
                                        service.spec().name(),
                                        CommonText.ON_NODE.with(node.hostname(), condition.cause())))));
    }

    /// Returns whether a node's health condition concerns one specific HTTPS route.
    static boolean isOfRoute(Condition condition) {
        return condition.kind() == Kind.ROUTES && !condition.subject().isEmpty();
    }

    /// Returns whether a node reports a disk problem that hinders tasks, such as a full disk.
    private static boolean hasFullDisk(Node node) {
        return node.conditions().stream()
                .anyMatch(condition -> condition.kind() == Kind.DISK && condition.hindersTasks());
    }

    /// Returns whether a node is down unintentionally. A worker that was drained or has left counts as switched
    /// off on purpose.
    static boolean isUnexpectedlyDown(Node node) {
        return node.isDown()
                && (node.actsAsManager()
                        || (node.spec().availability() != Node.Availability.DRAIN
                                && !node.status().hasReason(Node.Reason.LEFT)));
    }

    /// Returns a condition if a node is down, disconnected, too old, not voting, or stuck in a role change.
    private static Optional<Finding> findStateCondition(Node node, Observation observation) {
        if (node.status().state() == Node.State.READY) {
            return findUnsupportedRelease(node).or(() -> findRoleCondition(node, observation));
        }
        if (!node.isDown() && !observation.hasLasted(node.meta().updatedAt(), RESTART_GRACE)) {
            return Optional.empty();
        }
        Reason message = StoredSentences.recover(node.status().message())
                .and(node.diskFault()
                        .map(fault -> NodeText.LAST_REPORT.with(fault.cause()))
                        .orElse(Reason.NONE));
        String name = Problem.Subject.of(node).name();
        Reason state = node.status().state() == Node.State.DOWN
                ? NodeText.NODE_IS_DOWN.with(name)
                : NodeText.NODE_HAS_STATE.with(name, node.status().state().word());
        Reason cause = state.because(message);
        Reason remedy = remedyForAbsentNode(node, observation);
        return Optional.of(
                node.isDown() && !isUnexpectedlyDown(node)
                        ? Finding.note(Kind.NODES, cause, remedy)
                        : Finding.critical(Kind.NODES, cause, remedy));
    }

    /// Reports a node whose release is too old. The node keeps its session, because it would otherwise be marked
    /// down while its tasks still run.
    private static Optional<Finding> findUnsupportedRelease(Node node) {
        if (!Release.isUnsupported(node.release())) {
            return Optional.empty();
        }
        return Optional.of(Finding.critical(
                Kind.NODES,
                NodeText.RELEASE_UNSUPPORTED.with(node.hostname(), node.release(), Release.CURRENT),
                NodeText.UPGRADE_NODE.with(Release.CURRENT)));
    }

    /// Returns the remedy for a node that is not connected. Never suggests removing a node that owns volumes,
    /// because the node may not be permanently lost.
    private static Reason remedyForAbsentNode(Node node, Observation observation) {
        boolean hasExpired = node.membership()
                .report()
                .flatMap(Membership.Report::certificateEnd)
                .filter(observation.now()::isAfter)
                .isPresent();
        if (hasExpired && !node.actsAsManager()) {
            return NodeText.JOIN_AGAIN.with();
        }
        Reason start = NodeText.START_NODE.with();
        if (observation.view().volumesOn(node.id()).stream().anyMatch(volume -> volume.isOwnedBy(node.id()))) {
            return NodeText.RECOVER_VOLUMES.with(start);
        }
        String removal =
                ((node.isManager() ? "docker node demote %1$s && " : "") + "docker node rm %1$s").formatted(node.id());
        return node.status().hasReason(Node.Reason.LEFT)
                ? CommonText.RUN.with(removal)
                : NodeText.REMOVE_IF_LOST.with(start, removal);
    }

    /// Reports a connected manager that does not vote in Raft, or a node stuck in promotion or demotion.
    private static Optional<Finding> findRoleCondition(Node node, Observation observation) {
        String name = node.hostname();
        Reason remedy = hasFullDisk(node) ? NodeText.REPAIR_MANAGER_DISK.with() : ServiceText.RUN_DOCTOR_ON.with(name);
        if (isUnreachableVoter(node, observation)) {
            Reason reason = node.roleChangeBlocker().isEmpty()
                    ? NodeText.SILENT_TO_LEADER.with(node.managerAddress().orElse(""))
                    : StoredSentences.recover(node.roleChangeBlocker());
            ReasonKind kind = reportsMembershipProblem(node)
                    ? NodeText.RUNNING_MANAGER_DOES_NOT_VOTE
                    : NodeText.MANAGER_DOES_NOT_VOTE;
            return Optional.of(Finding.critical(Kind.NODES, kind.with(name, reason), remedy));
        }
        if (!node.roleChangeBlocker().isEmpty()
                && (reportsMembershipProblem(node)
                        || observation.hasLasted(node.meta().updatedAt(), ROLE_CHANGE_GRACE))) {
            return Optional.of(
                    Finding.warning(Kind.NODES, CommonText.OF_NODE.with(name, node.roleChangeBlocker()), remedy));
        }
        return Optional.empty();
    }

    /// Returns whether a node has itself reported an error with its role in the swarm.
    private static boolean reportsMembershipProblem(Node node) {
        return node.membership()
                .report()
                .filter(report -> !report.problem().isEmpty())
                .isPresent();
    }

    /// Returns whether the leader cannot reach a voting manager, and a brief restart is not the likely cause.
    private static boolean isUnreachableVoter(Node node, Observation observation) {
        return node.membership().hasVote()
                && !node.membership().reachable()
                && (node.isDown()
                        || reportsMembershipProblem(node)
                        || !node.conditions().isEmpty()
                        || observation.hasLasted(node.meta().updatedAt(), RESTART_GRACE));
    }

    /// Warns if voting managers are unreachable, or notes that two managers tolerate no failure.
    private static Optional<Problem> findQuorumRisk(Observation observation) {
        List<Node> voters = observation.view().nodesWithRaftLog().stream()
                .filter(node -> node.membership().hasVote())
                .toList();
        List<Node> silent = voters.stream()
                .filter(node -> isUnreachableVoter(node, observation))
                .toList();
        int responding = voters.size() - silent.size();
        if (!silent.isEmpty()) {
            Reason risk = responding > voters.size() / 2 + 1 ? Reason.NONE : NodeText.LAST_MAJORITY.with();
            Finding few = Finding.warning(
                    Kind.QUORUM,
                    NodeText.FEW_MANAGERS.with(responding, voters.size()).because(risk),
                    NodeText.REPAIR_MANAGERS.with(Problems.summarizeNames(
                            silent.stream().map(Node::hostname).toList())));
            return Optional.of(Problem.of(
                            Problem.Subject.SWARM,
                            few.withSince(observation.toWallClock(
                                    silent.getFirst().meta().updatedAt())))
                    .withRootCause(Optional.of(silent.getFirst())));
        }
        if (voters.size() != 2 || observation.view().managers().size() != 2) {
            return Optional.empty();
        }
        Finding two = Finding.note(Kind.QUORUM, NodeText.TWO_MANAGERS.with(), NodeText.ADD_THIRD_MANAGER.with());
        return Optional.of(Problem.of(
                Problem.Subject.SWARM,
                two.withSince(observation.toWallClock(voters.getLast().meta().updatedAt()))));
    }

    /// Reports the leader's clock as wrong if most ready nodes report a skew against the leader.
    private static Optional<Problem> findLeaderClockSkew(Observation observation) {
        List<Node> ready = observation.view().nodes().all().stream()
                .filter(node -> node.status().state() == Node.State.READY)
                .toList();
        List<Condition> differing = ready.stream()
                .flatMap(node -> node.conditions().stream()
                        .filter(condition -> condition.kind() == Kind.CLOCK)
                        .limit(1))
                .toList();
        if (differing.size() * 2 <= ready.size()) {
            return Optional.empty();
        }
        return observation
                .view()
                .nodes()
                .find(observation.leader())
                .map(leader -> Problem.reportedBy(
                        Problem.Subject.of(leader),
                        Finding.of(differing.getFirst()).withCause(NodeText.LEADER_CLOCK_DIFFERS.with())));
    }
}
