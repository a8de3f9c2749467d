package io.panal.core.health;

import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Deployment;
import io.panal.api.model.Finding;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import io.panal.api.reason.MemberText;
import io.panal.api.reason.Reason;
import io.panal.core.fence.FenceWarnings;
import io.panal.core.fence.Fences;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports services whose split-brain protection (fence) waits for a lost node, is new, is not confirmed, or
/// has recently killed a task.
final class FenceProblems {
    /// The grace period before warning that a node has not confirmed a task's split-brain protection. A node sends
    /// the confirmation when next asking the leader for permission to run the task.
    private static final Duration CONFIRMATION_GRACE = Duration.ofSeconds(20);

    /// The time for which a note about a service's split-brain protection stays in the list of problems.
    private static final Duration NOTE_RETENTION = Duration.ofHours(1);

    private FenceProblems() {}

    /// Returns the problems with the services' split-brain protection, at most one per service.
    static List<Problem> of(Observation observation) {
        List<Problem> found = new ArrayList<>();
        for (Service service : observation.view().services().all()) {
            (service.spec().isFenced()
                            ? findUnconfirmedFence(service, observation)
                                    .or(() -> findRecentLeaseExpiry(service, observation))
                                    .or(() -> quorumNote(service, observation))
                            : findForShare(service, observation))
                    .ifPresent(condition ->
                            found.add(Problem.of(Problem.Subject.of(service), condition.withSubject("fence"))));
        }
        return found;
    }

    /// Returns the problem with the fence that a service has without a label, because it writes to a share.
    private static Optional<Finding> findForShare(Service service, Observation observation) {
        return service.spec().mounts().isEmpty()
                ? Optional.empty()
                : findHeldSuccessor(service, observation).or(() -> findRecentLeaseExpiry(service, observation));
    }

    /// Warns if a service's task waits for a lost node, on which its predecessor may still write to a share.
    private static Optional<Finding> findHeldSuccessor(Service service, Observation observation) {
        View view = observation.view();
        if (view.fencedTasksOfService(service.spec().name()).isEmpty()) {
            return Optional.empty();
        }
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.isLive() && !task.isAssigned())
                .flatMap(task -> Fences.predecessor(task, view).stream())
                .filter(previous -> !previous.isLeased())
                .flatMap(previous -> previous.nodeId().flatMap(view.nodes()::find).stream())
                .filter(Node::isDown)
                .findFirst()
                .map(node -> Finding.warning(
                                Kind.SERVICES,
                                MemberText.AWAITS_SHARE_WRITER.with(
                                        service.spec().name(), node.hostname()),
                                (node.isManager()
                                                ? MemberText.START_OR_REMOVE_MANAGER
                                                : MemberText.START_OR_REMOVE_NODE)
                                        .with(node.id()))
                        .withSince(observation.toWallClock(node.meta().updatedAt())));
    }

    /// Returns a note that split-brain protection stops this service's tasks when quorum is lost. Shown for the
    /// first hour of a stack's service, because Docker's client hides the warning at deployment.
    private static Optional<Finding> quorumNote(Service service, Observation observation) {
        if (!service.spec().labels().containsKey(Deployment.STACK)
                || observation.hasLasted(service.meta().createdAt(), NOTE_RETENTION)) {
            return Optional.empty();
        }
        return Optional.of(Finding.note(
                        Kind.SERVICES,
                        FenceWarnings.quorumWarning(service.spec(), observation.view()),
                        MemberText.KEEP_MAJORITY.with())
                .withSince(observation.toWallClock(service.meta().createdAt())));
    }

    /// Warns if a task's node has not confirmed in time that the task will be killed when the node loses the
    /// leader.
    private static Optional<Finding> findUnconfirmedFence(Service service, Observation observation) {
        View view = observation.view();
        Optional<Task> task = Stream.concat(
                        view.fencedTasksOfService(service.spec().name()).stream(),
                        view.tasksOf(service.id()).stream().filter(Task::isLive))
                .filter(other -> other.isAssigned()
                        && !other.isLeased()
                        && observation.hasLasted(other.meta().updatedAt(), CONFIRMATION_GRACE))
                .findFirst();
        return task.flatMap(Task::nodeId)
                .flatMap(view.nodes()::find)
                .map(node -> Finding.warning(
                                Kind.SERVICES,
                                MemberText.FENCE_UNCONFIRMED.with(service.spec().name(), node.hostname()),
                                node.isDown()
                                        ? MemberText.START_OR_REMOVE_NODE.with(node.id())
                                        : MemberText.READ_NODE_LOG.with())
                        .withSince(observation.toWallClock(
                                task.orElseThrow().meta().updatedAt())));
    }

    /// Returns a note if a task was killed within the last hour because its node had lost the leader.
    private static Optional<Finding> findRecentLeaseExpiry(Service service, Observation observation) {
        return observation.view().tasksOf(service.id()).stream()
                .filter(task -> task.status().hasReason(TaskStatus.Reason.LEASE_ENDED)
                        && !observation.hasLasted(task.status().timestamp(), NOTE_RETENTION))
                .max(Comparator.comparing(task -> task.status().timestamp()))
                .map(task -> Finding.note(
                                Kind.SERVICES,
                                MemberText.FENCE_ENDED_TASK.with(
                                        service.spec().name(),
                                        task.nodeId()
                                                .flatMap(observation.view().nodes()::find)
                                                .map(node -> Reason.plain(node.hostname()))
                                                .orElse(MemberText.ITS_NODE.with()),
                                        Fences.LEASE.toSeconds()),
                                MemberText.CHECK_FENCED_NODE.with())
                        .withSince(observation.toWallClock(task.status().timestamp())));
    }
}
