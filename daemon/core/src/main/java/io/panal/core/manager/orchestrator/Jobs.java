package io.panal.core.manager.orchestrator;

import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions.Overlap;
import io.panal.api.model.ServiceExtensions.Schedule;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.Kind;
import io.panal.core.store.Slots;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Creates and stops the tasks of replicated and global jobs. Each task must succeed once per iteration (run) of
/// the job.
final class Jobs {
    private Jobs() {}

    /// Returns true if the service's mode is `replicated-job` or `global-job`.
    static boolean isJob(Service service) {
        return switch (service.spec().mode()) {
            case Mode.Replicated _, Mode.Global _ -> false;
            case Mode.ReplicatedJob _, Mode.GlobalJob _ -> true;
        };
    }

    /// Returns the desired state of a service's tasks: `COMPLETE` for a job, and `RUNNING` otherwise.
    static TaskState desiredTaskState(Service service) {
        return isJob(service) ? TaskState.COMPLETE : TaskState.RUNNING;
    }

    /// Returns the number of the job's current run; 0 for other services.
    static long iteration(Service service) {
        return service.jobStatus().map(Service.JobStatus::jobIteration).orElse(0L);
    }

    /// Returns how many tasks must succeed in one iteration of the job.
    static long totalCompletions(Mode.ReplicatedJob job) {
        return job.totalCompletions().or(job::maxConcurrent).orElse(1L);
    }

    /// Returns true if any started iteration of the job has tasks that are running or yet to run.
    static boolean isUnderWay(Service service, View view) {
        if (view.tasksOf(service.id()).stream().anyMatch(Task::isLive)) {
            return true;
        }
        return service.spec().mode() instanceof Mode.ReplicatedJob job
                && hasBegun(service)
                && view.tasksOf(service.id()).stream()
                                .filter(task -> task.origin().jobIteration() == iteration(service))
                                .map(Slot.Key::of)
                                .distinct()
                                .count()
                        < totalCompletions(job);
    }

    /// Returns true if the job has started an iteration. A scheduled job waits for the first scheduled time.
    private static boolean hasBegun(Service service) {
        return service.jobStatus().flatMap(Service.JobStatus::lastExecution).isPresent();
    }

    /// Plans the missing tasks of a replicated job, and the stop of superseded iterations. Reads all tasks of the
    /// job.
    static Plan reconcileReplicated(Service service, Mode.ReplicatedJob job, Turn turn) {
        Plan.Builder plan = turn.newPlan();
        NavigableMap<Long, NavigableMap<Slot.Key, Slot>> iterations =
                retainActiveIterations(service, turn.view().tasksOf(service.id()), plan);
        if (hasBegun(service)) {
            iterations.forEach((iteration, slots) -> {
                if (iteration == iteration(service) || shouldContinueIteration(slots, service)) {
                    createMissingTasks(new Iteration(service, job, iteration), slots, turn, plan);
                }
            });
        }
        return plan.build();
    }

    /// Plans the next tasks of a replicated job without a cron schedule. Faster than [#reconcileReplicated],
    /// because this method reads task counters instead of all tasks.
    ///
    /// The counters include tasks from the job's previous run. Such tasks delay new tasks until
    /// [#reconcileReplicated] has stopped the old tasks.
    static Plan reconcileReplicatedByCounts(Service service, Mode.ReplicatedJob job, Turn turn) {
        Plan.Builder plan = turn.newPlan();
        Slots.Count count = turn.view().countOf(service.id());
        long total = hasBegun(service) ? totalCompletions(job) : 0;
        long number = -1;
        for (long running = count.live(); running < job.maxConcurrent().orElse(total); running++) {
            OptionalLong free = count.taken().firstFree(number + 1, total - 1);
            if (free.isEmpty() || !plan.hasRoom()) {
                break;
            }
            number = free.getAsLong();
            Slot.Key key = new Slot.Key(Math.toIntExact(number), "", iteration(service));
            plan.put(Tasks.inSlot(turn, service, key, TaskState.COMPLETE));
        }
        return plan.build();
    }

    /// Returns whether an earlier run of a job, which overlaps the current run, should still get new tasks.
    ///
    /// False if any slot has no task that should run, or has an outdated spec. Also false if slot 0 is missing,
    /// which means that the [Reaper] is deleting the run.
    private static boolean shouldContinueIteration(NavigableMap<Slot.Key, Slot> slots, Service service) {
        return !slots.isEmpty()
                && slots.firstKey().number() == 0
                && slots.values().stream()
                        .noneMatch(slot -> slot.desired().isEmpty() || !hasCurrentRevision(slot, service));
    }

    /// Returns true if the slot's newest task was created from the service's current task template.
    private static boolean hasCurrentRevision(Slot slot, Service service) {
        return slot.newest().origin().revision().equals(service.revision());
    }

    /// One numbered run of a replicated job.
    private record Iteration(Service service, Mode.ReplicatedJob job, long number) {}

    /// Plans tasks for the unfilled slots of one job run, up to the job's concurrency limit.
    private static void createMissingTasks(
            Iteration iteration, NavigableMap<Slot.Key, Slot> slots, Turn turn, Plan.Builder plan) {
        long total = totalCompletions(iteration.job());
        long atOnce = iteration.job().maxConcurrent().orElse(total);
        long running = slots.values().stream()
                .filter(slot -> slot.desired().stream().anyMatch(Task::isLive))
                .count();
        for (int number = 0; number < total && running < atOnce && plan.hasRoom(); number++) {
            Slot.Key key = new Slot.Key(number, "", iteration.number());
            if (!slots.containsKey(key)) {
                plan.put(Tasks.inSlot(turn, iteration.service(), key, TaskState.COMPLETE));
                running++;
            }
        }
    }

    /// Plans one task of a global job on each eligible node that existed when the iteration started. A node that
    /// lost the task through a drain or restart gets a new task.
    ///
    /// @param tasks the job's tasks on `nodes`
    static Plan reconcileGlobal(Service service, Collection<Task> tasks, Collection<Node> nodes, Turn turn) {
        Restarts restarts = new Restarts(turn.view(), turn);
        Plan.Builder plan = turn.newPlan();
        long current = iteration(service);
        NavigableMap<Slot.Key, Slot> slots =
                retainActiveIterations(service, tasks, plan).getOrDefault(current, new TreeMap<>());
        Optional<Instant> began = service.jobStatus().flatMap(Service.JobStatus::lastExecution);
        if (began.isEmpty()) {
            return plan.build();
        }
        for (Node node : GlobalOrchestrator.eligibleNodes(service, nodes, turn.view())) {
            Slot.Key key = Slot.Key.on(node, current);
            Optional<Slot> slot = Optional.ofNullable(slots.get(key));
            boolean isServed = slot.filter(known -> GlobalOrchestrator.isSatisfied(known, restarts))
                    .isPresent();
            if (!isServed && !node.meta().createdAt().isAfter(began.get()) && plan.hasRoom()) {
                plan.put(Tasks.inSlot(turn, service, key, slot.isEmpty() ? TaskState.COMPLETE : TaskState.READY));
            }
        }
        return plan.build();
    }

    /// Plans to stop the tasks of a job's superseded runs (iterations), and returns the task slots of the
    /// remaining runs by run number. Earlier runs remain only if the schedule allows overlapping runs.
    private static NavigableMap<Long, NavigableMap<Slot.Key, Slot>> retainActiveIterations(
            Service service, Collection<Task> all, Plan.Builder plan) {
        Optional<Overlap> overlap = service.spec().extensions().schedule().map(Schedule::overlapPolicy);
        boolean isAllowed = overlap.filter(Overlap.ALLOW::equals).isPresent();
        NavigableMap<Long, List<Task>> ongoing = new TreeMap<>();
        ongoing.put(iteration(service), new ArrayList<>());
        List<Task> previous = new ArrayList<>();
        for (Task task : all) {
            long ofTask = task.origin().jobIteration();
            (ofTask == iteration(service) || isAllowed
                            ? ongoing.computeIfAbsent(ofTask, _ -> new ArrayList<>())
                            : previous)
                    .add(task);
        }
        if (overlap.isPresent()) {
            stopLiveTasks(previous, plan);
        } else {
            ReplicatedOrchestrator.removeTasks(previous, plan);
        }
        NavigableMap<Long, NavigableMap<Slot.Key, Slot>> slots = new TreeMap<>();
        ongoing.forEach((iteration, tasks) -> slots.put(iteration, Slot.of(tasks)));
        return slots;
    }

    /// Plans to stop the tasks that are still active from a job's previous run. Ended tasks remain as the history
    /// of a scheduled job.
    private static void stopLiveTasks(List<Task> previous, Plan.Builder plan) {
        for (Task task : previous) {
            if (task.isLive() && plan.hasRoom()) {
                if (task.isAssigned()) {
                    plan.put(task.withDesiredState(TaskState.SHUTDOWN));
                } else {
                    plan.delete(Kind.TASK, task.id());
                }
            }
        }
    }
}
