package io.panal.core.health;

import io.panal.core.fence.FenceWarnings;
import io.panal.core.fence.Fences;
import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Deployment;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.Problem;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskStatus;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports services whose split-brain protection (fence) is missing, newly created, not confirmed by a node, or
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
                            : findMissingFence(service, observation))
                    .ifPresent(condition ->
                            found.add(Problem.of(Problem.Subject.of(service), condition.withSubject("fence"))));
        }
        return found;
    }

    /// Returns a health note for a service that writes to shared storage without split-brain protection. The note
    /// repeats the warning from the service's creation, which `docker stack deploy` does not show.
    private static Optional<Condition> findMissingFence(Service service, Observation observation) {
        if (observation.view().nodes().size() < 2) {
            return Optional.empty();
        }
        return FenceWarnings.findDoubleWriterRisk(service.spec(), FenceWarnings::hasSharedOptions)
                .map(danger -> Condition.note(
                                Kind.SERVICES,
                                danger,
                                "run `docker service update --label-add %s=true %s`, or say false if two writers do no harm; change its stack's file too"
                                        .formatted(
                                                Label.FENCE.key(),
                                                service.spec().name()))
                        .withSince(observation.toWallClock(service.meta().createdAt())));
    }

    /// Returns a note that split-brain protection stops this service's tasks when quorum is lost. Shown for the
    /// first hour of a stack's service, because Docker's client hides the warning at deployment.
    private static Optional<Condition> quorumNote(Service service, Observation observation) {
        if (!service.spec().labels().containsKey(Deployment.STACK)
                || observation.hasLasted(service.meta().createdAt(), NOTE_RETENTION)) {
            return Optional.empty();
        }
        return Optional.of(Condition.note(
                        Kind.SERVICES,
                        FenceWarnings.quorumWarning(service.spec(), observation.view()),
                        "keep a majority of the managers running; this note goes after an hour")
                .withSince(observation.toWallClock(service.meta().createdAt())));
    }

    /// Warns if a task's node has not confirmed in time that the task will be killed when the node loses the
    /// leader.
    private static Optional<Condition> findUnconfirmedFence(Service service, Observation observation) {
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
                .map(node -> Condition.warning(
                                Kind.SERVICES,
                                "service %s: %s has not confirmed the fence of its task"
                                        .formatted(service.spec().name(), node.hostname()),
                                node.isDown()
                                        ? "start that node; or switch it off for certain, and run `docker node rm %s`"
                                                .formatted(node.id())
                                        : "read that node's log")
                        .withSince(observation.toWallClock(
                                task.orElseThrow().meta().updatedAt())));
    }

    /// Returns a note if a task was killed within the last hour because its node had lost the leader.
    private static Optional<Condition> findRecentLeaseExpiry(Service service, Observation observation) {
        return observation.view().tasksOf(service.id()).stream()
                .filter(task -> task.status().hasReason(TaskStatus.Reason.LEASE_ENDED)
                        && !observation.hasLasted(task.status().timestamp(), NOTE_RETENTION))
                .max(Comparator.comparing(task -> task.status().timestamp()))
                .map(task -> Condition.note(
                                Kind.SERVICES,
                                "service %s: its fence has ended a task, because %s had no leader with a quorum for %d s"
                                        .formatted(
                                                service.spec().name(),
                                                task.nodeId()
                                                        .flatMap(observation
                                                                .view()
                                                                .nodes()::find)
                                                        .map(Node::hostname)
                                                        .orElse("its node"),
                                                Fences.LEASE.toSeconds()),
                                "if that node was not lost, check its daemon, its network and the managers; this note goes after an hour")
                        .withSince(observation.toWallClock(task.status().timestamp())));
    }
}
