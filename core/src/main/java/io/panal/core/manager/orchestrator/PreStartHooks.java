package io.panal.core.manager.orchestrator;

import io.panal.core.manager.turn.Plan;
import io.panal.core.model.Id;
import io.panal.core.model.Revision;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceExtensions.Hook;
import io.panal.core.model.ServiceExtensions.Hooks;
import io.panal.core.model.Task;
import io.panal.core.model.TaskExtensions;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// Coordinates the `pre_start` commands that run once per service revision, before any task starts. The first task
/// runs the commands, and the other tasks wait until the first task is running.
public final class PreStartHooks {
    private static final String WAIT_MESSAGE = "waits for the pre_start commands of its service";

    private final View view;
    /// Caches the task that runs the commands, per revision and job iteration.
    private final NavigableMap<Task.Origin, Optional<Id<Task>>> firstTasks = new TreeMap<>(Dependencies.BY_RUN);

    /// Caches when the first task began to run, per revision and job iteration.
    private final NavigableMap<Task.Origin, Instant> firstStartTimes = new TreeMap<>(Dependencies.BY_RUN);

    /// Creates an instance that caches results for one cluster state.
    public PreStartHooks(View view) {
        this.view = view;
    }

    /// Returns a status message if the task must not be scheduled before another task has run the `pre_start`
    /// commands; otherwise empty.
    Optional<String> findWaitReason(Task task) {
        return firstTasks
                .computeIfAbsent(task.origin(), this::chooseFirstTask)
                .filter(first -> !first.equals(task.id()))
                .map(_ -> WAIT_MESSAGE);
    }

    private static boolean hasPendingHooks(Revision revision) {
        return !revision.isPrepared()
                && revision.extensions().stream()
                        .flatMap(settings -> settings.hooks().preStart().stream())
                        .anyMatch(hook -> !hook.perReplica());
    }

    /// Records in the revision that the `pre_start` commands have run and the [Dependencies] were met, before the
    /// tasks that prove this are deleted.
    static void markRevisionPrepared(Service service, View view, Plan.Builder plan) {
        Revision revision = view.revisions().require(service.revision());
        boolean hasWaited = !revision.isPrepared()
                && !service.spec().extensions().dependsOn().isEmpty()
                && service.spec().scalePolicy().isPresent();
        if ((hasPendingHooks(revision) || hasWaited)
                && plan.hasRoom()
                && view.tasksFrom(revision.id()).stream()
                        .anyMatch(task -> task.pace().runningSince().isPresent())) {
            plan.put(revision.markPrepared());
        }
    }

    /// Returns the only task that may start, in order to run the `pre_start` commands; empty if all tasks may
    /// start.
    private Optional<Id<Task>> chooseFirstTask(Task.Origin run) {
        if (!hasPendingHooks(view.revisions().require(run.revision()))) {
            return Optional.empty();
        }
        List<Task> all = view.tasksFrom(run.revision()).stream()
                .filter(task -> task.origin().jobIteration() == run.jobIteration())
                .toList();
        return all.stream().anyMatch(task -> task.pace().runningSince().isPresent())
                ? Optional.empty()
                : all.stream()
                        .filter(Task::isLive)
                        // If there is no suitable node for a task, another one may be the first.
                        .min(Comparator.comparing((Task task) -> !task.isAssigned())
                                .thenComparing(task ->
                                        !task.status().err().isEmpty() && !Dependencies.isWaitingForDependency(task))
                                .thenComparing(Task::id))
                        .map(Task::id);
    }

    /// Returns the hooks and host options to send to a task's node, without the once-per-revision commands that
    /// another task has already run.
    public Optional<TaskExtensions> extensionsFor(Task task) {
        return view.revisionOf(task).extensions().map(extensions -> {
            boolean isAny = extensions.hooks().preStart().stream().anyMatch(hook -> !hook.perReplica());
            return isAny && (view.revisionOf(task).isPrepared() || !isFirst(task))
                    ? new TaskExtensions(keepPerReplicaPreStart(extensions.hooks()), extensions.host())
                    : extensions;
        });
    }

    /// Returns true if no task of the same revision and job iteration began to run before this task.
    private boolean isFirst(Task task) {
        Instant earliest = firstStartTimes.computeIfAbsent(
                task.origin(),
                run -> view.tasksFrom(run.revision()).stream()
                        .filter(other -> other.origin().jobIteration() == run.jobIteration())
                        .flatMap(other -> other.pace().runningSince().stream())
                        .min(Comparator.naturalOrder())
                        .orElse(Instant.MAX));
        return !earliest.isBefore(task.pace().runningSince().orElse(Instant.MAX));
    }

    private static Hooks keepPerReplicaPreStart(Hooks hooks) {
        return hooks.withPreStart(
                hooks.preStart().stream().filter(Hook::perReplica).toList());
    }
}
