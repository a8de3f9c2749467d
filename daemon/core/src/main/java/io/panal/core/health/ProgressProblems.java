package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Finding;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.reason.SwarmText;
import io.panal.core.manager.scheduler.OrderBudget;
import io.panal.core.manager.turn.Standstill;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds a leader that makes no progress, and nodes whose orders the leader cannot send.
public final class ProgressProblems {
    private ProgressProblems() {}

    /// Returns the standstill that the leader has noticed itself. Otherwise looks in the state for work that any
    /// turn would have done, which also finds the failures that the leader does not know of.
    public static Optional<Standstill> findStandstill(Observation observation) {
        return observation
                .standstill()
                .or(() -> observation.view().services().all().stream()
                        .filter(service -> !observation.quarantined().containsKey(service.id()))
                        .flatMap(service -> findUndoneWork(service, observation).stream())
                        .findFirst());
    }

    static List<Problem> of(Observation observation) {
        return Stream.concat(
                        describeStandstill(observation),
                        observation.view().nodes().all().stream()
                                .flatMap(node -> findOverload(node, observation).stream()))
                .toList();
    }

    /// Reports a node whose orders do not fit into a message, as a problem of its largest service.
    private static Optional<Problem> findOverload(Node node, Observation observation) {
        return OrderBudget.findOverload(node.id(), observation.view())
                .map(service -> Problem.of(
                        Problem.Subject.of(service),
                        Finding.critical(
                                        Condition.Kind.SERVICES,
                                        SwarmText.ORDERS_TOO_LARGE.with(
                                                node.hostname(), service.spec().name()),
                                        SwarmText.SHRINK_ORDERS.with())
                                .withSubject("orders/" + node.id())
                                .withSince(
                                        observation.toWallClock(service.meta().updatedAt()))));
    }

    private static Stream<Problem> describeStandstill(Observation observation) {
        return findStandstill(observation).stream()
                .map(standstill -> Finding.critical(
                                Condition.Kind.LEADER,
                                SwarmText.NO_PROGRESS.with(standstill.cause()),
                                SwarmText.UNBLOCK_LEADER.with())
                        .withSubject("progress")
                        .withSince(standstill.since()))
                .map(condition -> Problem.of(Problem.Subject.SWARM, condition));
    }

    /// Finds a replicated service without any task, or a task that has neither addresses nor a reason to wait.
    private static Optional<Standstill> findUndoneWork(Service service, Observation observation) {
        View view = observation.view();
        String name = service.spec().name();
        Instant changedAt = service.meta().updatedAt();
        if (service.spec().mode() instanceof ServiceSpec.Mode.Replicated replicated
                && replicated.count() > 0
                && view.tasksOf(service.id()).isEmpty()
                && observation.hasLasted(changedAt, Standstill.DELAY)) {
            return Optional.of(new Standstill(observation.toWallClock(changedAt), SwarmText.GOT_NO_TASK.format(name)));
        }
        return view.tasksOf(service.id()).stream()
                .filter(Task::isDesired)
                .filter(task -> task.status().state() == TaskState.NEW
                        && task.status().err().isEmpty())
                .map(task -> task.meta().updatedAt())
                .filter(createdAt -> observation.hasLasted(createdAt, Standstill.DELAY))
                .findFirst()
                .map(createdAt ->
                        new Standstill(observation.toWallClock(createdAt), SwarmText.TASK_STILL_NEW.format(name)));
    }
}
