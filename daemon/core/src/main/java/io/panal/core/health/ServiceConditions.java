package io.panal.core.health;

import io.panal.api.condition.CrashLoop;
import io.panal.api.condition.Replica;
import io.panal.api.condition.ServiceCondition;
import io.panal.api.condition.ServiceFacts;
import io.panal.api.condition.ServiceFacts.Trait;
import io.panal.api.condition.TaskFacts;
import io.panal.api.condition.TaskFacts.NodeState;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.orchestrator.OutdatedTasks;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Finds a service's condition in the cluster's state. [ServiceProblems] reads the same slots and crash loops, so
/// that a condition and a problem never contradict each other.
public final class ServiceConditions {
    /// The shortest time for which a new task must run to end a crash loop.
    static final Duration RECOVERY_TIME = Duration.ofSeconds(15);

    private ServiceConditions() {}

    /// Returns the condition that a manager sends to its clients.
    public static ServiceCondition of(Service service, Observation observation) {
        var outdated = new OutdatedTasks(observation.view(), service);
        List<Replica> replicas = new ArrayList<>();
        groupBySlot(service, observation.view())
                .forEach((key, slot) -> replicas.add(new Replica(
                        key,
                        slot.stream()
                                .map(task -> describe(task, !outdated.isOutdated(task), observation.view()))
                                .toList(),
                        slot.getFirst().pace().crashes(),
                        true,
                        isCrashLooping(slot, observation))));
        return ServiceCondition.of(describe(service), replicas, observation.now());
    }

    /// Returns the tasks of each slot, or of each node for a global service, with the current task first and then
    /// by age. Leaves out a job's earlier runs, and tasks that are being removed.
    static Map<String, List<Task>> groupBySlot(Service service, View view) {
        long run = service.jobStatus().map(Service.JobStatus::jobIteration).orElse(0L);
        boolean isGlobal = isGlobal(service);
        Map<String, List<Task>> slots = new LinkedHashMap<>();
        for (Task task : view.tasksOf(service.id())) {
            if (task.origin().jobIteration() == run && task.desiredState().compareTo(TaskState.REMOVE) < 0) {
                String key = isGlobal
                        ? task.slotName()
                        : Integer.toString(task.origin().slot());
                slots.computeIfAbsent(key, _ -> new ArrayList<>()).add(task);
            }
        }
        Comparator<Task> order = Comparator.comparing(Task::isDesired)
                .thenComparing(task -> task.meta().createdAt())
                .reversed();
        slots.values().forEach(slot -> slot.sort(order));
        return slots;
    }

    /// Returns whether a slot's tasks crash again and again, and its current task has not ended that.
    static boolean isCrashLooping(List<Task> slot, Observation observation) {
        Task head = slot.getFirst();
        boolean isDone =
                head.desiredState() == TaskState.COMPLETE && head.status().state() == TaskState.COMPLETE;
        return head.isDesired() && !isDone && CrashLoop.isLoop(head.pace().crashes()) && !isAtRest(slot, observation);
    }

    /// Returns whether a slot's last exit no longer matters: the command is meant to repeat, or the current task has
    /// run twice as long as the one before.
    static boolean isAtRest(List<Task> slot, Observation observation) {
        Task head = slot.getFirst();
        Optional<Task> last = findLastEnded(slot);
        if (last.stream().allMatch(task -> task.status().err().isEmpty())
                && Outages.hasLongDelay(head, observation.view())) {
            return true;
        }
        long seconds = CrashLoop.isLoop(head.pace().crashes())
                ? 2 * last.map(ServiceConditions::ranFor).orElse(Duration.ZERO).toSeconds()
                : 0;
        Duration needed =
                Duration.ofSeconds(Math.clamp(seconds, RECOVERY_TIME.toSeconds(), Task.Timing.STABLE_RUN.toSeconds()));
        return !head.isEnded()
                && head.pace()
                        .runningSince()
                        .filter(begin -> observation.hasLasted(begin, needed))
                        .isPresent();
    }

    /// Returns the slot's last ended task with the spec of its current task.
    static Optional<Task> findLastEnded(List<Task> slot) {
        return slot.stream()
                .filter(task ->
                        task.isEnded() && task.origin().equals(slot.getFirst().origin()))
                .findFirst();
    }

    /// Returns how long an ended task was running; zero if the task never started.
    static Duration ranFor(Task ended) {
        return ended.pace()
                .runningSince()
                .map(begin -> Duration.between(begin, ended.status().timestamp()))
                .orElse(Duration.ZERO);
    }

    private static boolean isGlobal(Service service) {
        return service.spec().mode() instanceof ServiceSpec.Mode.Global
                || service.spec().mode() instanceof ServiceSpec.Mode.GlobalJob;
    }

    private static ServiceFacts describe(Service service) {
        ServiceSpec spec = service.spec();
        Set<Trait> traits = EnumSet.allOf(Trait.class);
        traits.removeIf(trait -> !switch (trait) {
            case GLOBAL -> isGlobal(service);
            case JOB ->
                spec.mode() instanceof ServiceSpec.Mode.ReplicatedJob
                        || spec.mode() instanceof ServiceSpec.Mode.GlobalJob;
            case SCHEDULED -> spec.labels().containsKey(Label.SCHEDULE.key());
            case ASLEEP -> service.isAsleep();
            case RESTART_POLICY -> spec.taskTemplate().restartPolicy().isPresent();
            case ERROR_LIMIT -> spec.labels().containsKey(Label.UPDATE_MAX_5XX.key());
        });
        long desired = switch (spec.mode()) {
            case ServiceSpec.Mode.Replicated replicated -> replicated.count();
            case ServiceSpec.Mode.ReplicatedJob job ->
                job.totalCompletions().orElse(Math.max(1, job.maxConcurrent().orElse(1L)));
            case ServiceSpec.Mode.Global _, ServiceSpec.Mode.GlobalJob _ -> 0;
        };
        return new ServiceFacts(
                traits,
                desired,
                service.updateStatus()
                        .map(update -> new ServiceFacts.Update(
                                update.state(), update.startedAt().orElse(Instant.EPOCH))),
                service.jobStatus()
                        .flatMap(Service.JobStatus::lastExecution)
                        .orElse(service.meta().createdAt()));
    }

    private static TaskFacts describe(Task task, boolean isCurrent, View view) {
        return new TaskFacts(
                task.id().value(),
                task.status().state(),
                task.desiredState(),
                task.meta().createdAt(),
                task.status().timestamp(),
                !task.status().err().isEmpty(),
                task.nodeId().map(node -> describe(view.nodes().find(node))).orElse(NodeState.UP),
                isCurrent);
    }

    private static NodeState describe(Optional<Node> node) {
        if (node.isPresent() && !node.get().isDown()) {
            return NodeState.UP;
        }
        return node.isEmpty() || node.get().spec().availability() == Node.Availability.DRAIN
                ? NodeState.GONE
                : NodeState.DOWN;
    }
}
