package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.Task;
import io.panal.api.model.TaskExtensions;
import io.panal.api.reason.PlacementText;
import io.panal.core.manager.turn.Plan;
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
    /// The status message of a task that waits for another task to run the `pre_start` commands.
    private static final String WAIT_MESSAGE = PlacementText.AWAITS_PRE_START.format();

    /// The cluster state from which the progress of the `pre_start` commands is determined and cached.
    private final View view;
    /// Caches which task runs the `pre_start` hooks on behalf of all tasks, for each service revision and job
    /// iteration.
    private final NavigableMap<Task.Origin, Optional<Id<Task>>> firstTasks = new TreeMap<>(Dependencies.BY_RUN);

    /// Caches the start time of the first running task of each service revision and job iteration. That task runs
    /// the `pre_start` commands, for which the other tasks wait.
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

    /// Returns true if the revision has once-per-revision `pre_start` commands that are not yet recorded as done.
    private static boolean hasPendingHooks(Revision revision) {
        return !revision.isPrepared()
                && revision.extensions().stream()
                        .flatMap(settings -> settings.hooks().preStart().stream())
                        .anyMatch(hook -> !hook.perReplica());
    }

    /// Records that a service revision's start conditions are fulfilled: the `pre_start` commands have run, and
    /// the [Dependencies] were met. The record is needed because the tasks that prove this are eventually deleted.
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

    /// Chooses the task that runs a service's `pre_start` commands while the other tasks wait. Returns empty if
    /// all tasks may start.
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

    /// Returns the lifecycle hooks and host options to send to a task's node. Some `pre_start` commands run only
    /// once per service revision, and are omitted if another task has already run them.
    public Optional<TaskExtensions> extensionsFor(Task task) {
        return view.revisionOf(task).extensions().map(extensions -> {
            boolean isAny = extensions.hooks().preStart().stream().anyMatch(hook -> !hook.perReplica());
            return isAny && (view.revisionOf(task).isPrepared() || !isFirst(task))
                    ? new TaskExtensions(keepPerReplicaPreStart(extensions.hooks()), extensions.host())
                    : extensions;
        });
    }

    /// Returns whether a task is the first of its service revision and job run, and so is responsible for the
    /// one-time `pre_start` commands. The order is the time at which tasks began to run.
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

    /// Returns the hooks without the `pre_start` commands that run only once per service revision.
    private static Hooks keepPerReplicaPreStart(Hooks hooks) {
        return hooks.withPreStart(
                hooks.preStart().stream().filter(Hook::perReplica).toList());
    }
}
