package io.panal.client.progress;

import io.panal.api.condition.CrashLoop;
import io.panal.api.condition.Replica;
import io.panal.api.condition.ServiceCondition;
import io.panal.api.condition.ServiceFacts;
import io.panal.api.condition.ServiceFacts.Trait;
import io.panal.api.condition.TaskFacts;
import io.panal.api.condition.TaskFacts.NodeState;
import io.panal.api.model.Label;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Derives a service's condition from the Engine API's lists, for a swarm that sends none: Docker's, and Panal 0.4.0.
///
/// @param nodes the state of each node by its ID; empty for a task without a node
public record DockerConditions(Function<String, NodeState> nodes, Instant now) {
    /// Docker's delay before restarting a task whose restart policy sets no delay.
    private static final Duration DEFAULT_RESTART_DELAY = Duration.ofSeconds(5);

    private static final Comparator<TaskView> NEWEST_FIRST = Comparator.comparing((TaskView task) -> task.createdAt())
            .thenComparing(task -> task.id())
            .reversed();

    /// Takes the nodes that are not among `active` as gone.
    public static DockerConditions ofActiveNodes(Set<String> active, Instant now) {
        return new DockerConditions(
                node -> node.isEmpty() || active.contains(node) ? NodeState.UP : NodeState.GONE, now);
    }

    /// Applies the managers' rules to a service and its tasks.
    ///
    /// @param isCurrent the test whether a task has the service's present spec
    public ServiceCondition derive(ServiceView service, Collection<TaskView> tasks, Predicate<TaskView> isCurrent) {
        List<Replica> replicas = new ArrayList<>();
        ServiceConditions.groupByReplica(service, tasks).forEach((key, slot) -> {
            TaskView head = findHead(slot);
            boolean isCounted = head.hasCrashLoop();
            int crashes =
                    isCounted ? (int) head.crashCount() : findCrashedTasks(slot).size();
            List<TaskFacts> facts = slot.stream()
                    .map(task -> describe(task, isCurrent.test(task)))
                    .toList();
            replicas.add(new Replica(key, facts, crashes, isCounted, CrashLoop.isLoop(crashes) && !isSettled(head)));
        });
        return ServiceCondition.of(describe(service), replicas, now);
    }

    /// Returns the tasks of a replica that crashed in a row before the one that should run, newest first.
    public static List<TaskView> findCrashedTasks(List<TaskView> slot) {
        TaskView head = findHead(slot);
        return slot.stream()
                .sorted(NEWEST_FIRST)
                .dropWhile(task -> !task.equals(head))
                .skip(1)
                .takeWhile(task ->
                        isDesired(head) && hasCrashed(task) && task.spec().equals(head.spec()))
                .toList();
    }

    private static TaskView findHead(List<TaskView> slot) {
        return Collections.min(
                slot, Comparator.comparing((TaskView task) -> !isDesired(task)).thenComparing(NEWEST_FIRST));
    }

    private static boolean isDesired(TaskView task) {
        return task.desiredState().compareTo(TaskState.COMPLETE) <= 0;
    }

    /// Estimates whether a task ended too soon. Docker omits the start of an ended task, which is about its creation
    /// plus the restart delay.
    private static boolean hasCrashed(TaskView task) {
        String path = "Spec.RestartPolicy.Delay";
        Duration delay = task.has(path) ? Duration.ofNanos(task.number(path)) : DEFAULT_RESTART_DELAY;
        TaskState state = task.state();
        Instant stableAt = task.createdAt().plus(delay).plus(Task.Timing.STABLE_RUN);
        return state == TaskState.REJECTED
                || ((state == TaskState.FAILED || state == TaskState.COMPLETE)
                        && task.since().isBefore(stableAt));
    }

    /// Returns whether a task ends a crash loop: it is not replaced, has run long enough, or has completed a job.
    private boolean isSettled(TaskView task) {
        TaskState state = task.state();
        return !isDesired(task)
                || (state == TaskState.COMPLETE && task.desiredState() == TaskState.COMPLETE)
                || (state == TaskState.RUNNING
                        && task.since().plus(Task.Timing.STABLE_RUN).isBefore(now));
    }

    private TaskFacts describe(TaskView task, boolean isCurrent) {
        return new TaskFacts(
                task.id(),
                task.state(),
                task.desiredState(),
                task.createdAt(),
                task.since(),
                !task.error().isEmpty(),
                nodes.apply(task.nodeId()),
                isCurrent);
    }

    private static ServiceFacts describe(ServiceView service) {
        ServiceSpecView.Mode mode = service.mode();
        Map<String, String> labels = service.labels();
        Set<Trait> traits = EnumSet.allOf(Trait.class);
        traits.removeIf(trait -> !switch (trait) {
            case GLOBAL -> ServiceConditions.isGlobal(service);
            case JOB -> mode.isReplicatedJob() || mode.isGlobalJob();
            case SCHEDULED -> labels.containsKey(Label.SCHEDULE.key());
            case ASLEEP -> labels.containsKey(Label.SCALE_MAX.key()) && !service.isStopped();
            case RESTART_POLICY ->
                !service.spec().taskTemplate().restartPolicy().map().isEmpty();
            case ERROR_LIMIT -> labels.containsKey(Label.UPDATE_MAX_5XX.key());
        });
        // During an update, some nodes have no task of the present spec yet.
        long desired = traits.contains(Trait.GLOBAL)
                ? service.serviceStatus().desiredTasks()
                : Stream.of("Replicated.Replicas", "ReplicatedJob.TotalCompletions", "ReplicatedJob.MaxConcurrent")
                        .filter(mode::has)
                        .mapToLong(mode::number)
                        .findFirst()
                        .orElse(1);
        Optional<ServiceFacts.Update> update = Stream.of(Service.UpdateState.values())
                .filter(state -> state.word().equals(service.updateStateWord()))
                .map(state ->
                        new ServiceFacts.Update(state, service.updateStatus().startedAt()))
                .findFirst();
        return new ServiceFacts(
                traits,
                desired,
                update,
                service.time(service.hasJobStatus() ? "JobStatus.LastExecution" : "CreatedAt"));
    }
}
