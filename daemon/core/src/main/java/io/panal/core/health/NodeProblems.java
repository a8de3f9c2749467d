package io.panal.core.health;

import io.panal.api.codec.Release;
import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Label;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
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
                    found.add(Problem.reportedBy(object, condition));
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
    private static Optional<Condition> findFlapping(Node node, Observation observation) {
        if (!node.isFlapping()
                || (node.isDown() && observation.hasLasted(node.meta().updatedAt(), Node.STEADY_AFTER))) {
            return Optional.empty();
        }
        String cause =
                "node %s flaps: it went down %d times within %d minutes, and has not been up for %d minutes since"
                        .formatted(
                                node.hostname(),
                                Node.FLAPPING_OUTAGES,
                                Node.FLAPPING_WINDOW.toMinutes(),
                                Node.STEADY_AFTER.toMinutes());
        String remedy =
                "check its network, power and load; `panal events` lists the outages. Volumes with %s=auto leave it by themselves; to move the rest, run `docker node update --availability drain %s`"
                        .formatted(Label.VOLUME_FAILOVER, node.id());
        return Optional.of(Condition.warning(Kind.NODES, cause, remedy)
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
                        condition.withCause("service %s: on %s, %s"
                                .formatted(service.spec().name(), node.hostname(), condition.cause()))));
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
    private static Optional<Condition> findStateCondition(Node node, Observation observation) {
        if (node.status().state() == Node.State.READY) {
            return findUnsupportedRelease(node).or(() -> findRoleCondition(node, observation));
        }
        if (!node.isDown() && !observation.hasLasted(node.meta().updatedAt(), RESTART_GRACE)) {
            return Optional.empty();
        }
        String message = node.status().message()
                + node.diskFault()
                        .map(fault -> "; its last report: " + fault.cause())
                        .orElse("");
        String cause = "node %s is %s%s"
                .formatted(
                        Problem.Subject.of(node).name(),
                        node.status().state().word(),
                        message.isEmpty() ? "" : ": " + message);
        String remedy = remedyForAbsentNode(node, observation);
        return Optional.of(
                node.isDown() && !isUnexpectedlyDown(node)
                        ? Condition.note(Kind.NODES, cause, remedy)
                        : Condition.critical(Kind.NODES, cause, remedy));
    }

    /// Reports a node whose release is too old. The node keeps its session, because it would otherwise be marked
    /// down while its tasks still run.
    private static Optional<Condition> findUnsupportedRelease(Node node) {
        if (!Release.isUnsupported(node.release())) {
            return Optional.empty();
        }
        return Optional.of(Condition.critical(
                Kind.NODES,
                "node %s runs Panal %s, which %s does not support: it gets no orders"
                        .formatted(node.hostname(), node.release(), Release.CURRENT),
                "stop Panal there, and upgrade it to " + Release.CURRENT));
    }

    /// Returns the remedy for a node that is not connected. Never suggests removing a node that owns volumes,
    /// because the node may not be permanently lost.
    private static String remedyForAbsentNode(Node node, Observation observation) {
        boolean hasExpired = node.membership()
                .report()
                .flatMap(Membership.Report::certificateEnd)
                .filter(observation.now()::isAfter)
                .isPresent();
        if (hasExpired && !node.actsAsManager()) {
            return "on that node, run the docker swarm join that `docker swarm join-token worker` prints; it keeps its id, labels and volumes";
        }
        String start = "start it; if it runs, `panal doctor` there says why it does not connect";
        if (observation.view().volumesOn(node.id()).stream().anyMatch(volume -> volume.isOwnedBy(node.id()))) {
            return start + ". It has volumes: if it is lost for good, see \"Recover from a lost node\" in the manual";
        }
        String removal = (node.isManager() ? "docker node demote %1$s && " : "") + "docker node rm %1$s";
        return (node.status().hasReason(Node.Reason.LEFT) ? "run" : start + ". If it is lost for good, run")
                + " `%s`".formatted(removal.formatted(node.id()));
    }

    /// Reports a connected manager that does not vote in Raft, or a node stuck in promotion or demotion.
    private static Optional<Condition> findRoleCondition(Node node, Observation observation) {
        String name = node.hostname();
        String remedy = hasFullDisk(node)
                ? "free or repair its disk; it then goes on by itself"
                : "run `panal doctor` on " + name;
        if (isUnreachableVoter(node, observation)) {
            String reason = node.roleChangeBlocker().isEmpty()
                    ? "it does not respond to the leader at "
                            + node.managerAddress().orElse("")
                    : node.roleChangeBlocker();
            return Optional.of(Condition.critical(
                    Kind.NODES,
                    "manager %s %s not vote: %s"
                            .formatted(name, reportsMembershipProblem(node) ? "runs, but does" : "does", reason),
                    remedy));
        }
        if (!node.roleChangeBlocker().isEmpty()
                && (reportsMembershipProblem(node)
                        || observation.hasLasted(node.meta().updatedAt(), ROLE_CHANGE_GRACE))) {
            return Optional.of(
                    Condition.warning(Kind.NODES, "node %s: %s".formatted(name, node.roleChangeBlocker()), remedy));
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
            String risk = responding > voters.size() / 2 + 1 ? "" : ": if one more fails, the swarm cannot be changed";
            Condition few = Condition.warning(
                    Kind.QUORUM,
                    "only %d of %d managers respond%s".formatted(responding, voters.size(), risk),
                    "repair "
                            + Problems.summarizeNames(
                                    silent.stream().map(Node::hostname).toList()));
            return Optional.of(Problem.of(
                            Problem.Subject.SWARM,
                            few.withSince(observation.toWallClock(
                                    silent.getFirst().meta().updatedAt())))
                    .withRootCause(Optional.of(silent.getFirst())));
        }
        if (voters.size() != 2 || observation.view().managers().size() != 2) {
            return Optional.empty();
        }
        Condition two = Condition.note(
                Kind.QUORUM,
                "with two managers, the swarm cannot be changed if one of them is down",
                "add a third one with `docker node promote NODE`, or demote one");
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
                        differing.getFirst().withCause("its clock differs from those of most other nodes")));
    }
}
