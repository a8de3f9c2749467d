package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.ServiceExtensions.Dependency;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus.Reason;
import io.panal.api.reason.PlacementText;
import io.panal.core.access.ServiceBindings;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeWriters;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// Implements `depends_on`: delays the scheduling of tasks until the required services meet the required
/// conditions.
///
/// Only the first tasks of a revision wait, and in a job the first tasks of each iteration. Later tasks replace
/// failed tasks or add replicas, and must not wait: after a power failure, the services of a cluster would wait
/// for each other.
public final class Dependencies {
    /// A service that a task is waiting for.
    ///
    /// @param sentence the reason that a waiting task shows
    /// @param hasFailed whether only a user's request can still meet the condition
    public record UnmetDependency(String service, String sentence, boolean hasFailed) {}

    /// The comparator for grouping tasks that belong to the same service revision and job run, regardless of the
    /// replica slot.
    static final Comparator<Task.Origin> BY_RUN =
            Comparator.comparing(Task.Origin::revision).thenComparingLong(Task.Origin::jobIteration);

    private Dependencies() {}

    /// Finds the pending tasks with unmet dependencies, and writes the reason and the start of the wait to each
    /// task's status.
    ///
    /// @return the tasks that must not be scheduled yet
    public static NavigableSet<Id<Task>> hold(Turn turn) {
        View view = turn.view();
        NavigableSet<Id<Task>> held = new TreeSet<>();
        PreStartHooks preparation = new PreStartHooks(view);
        NavigableMap<Task.Origin, Optional<String>> reasons = new TreeMap<>(BY_RUN);
        for (Task task : turn.pendingTasks()) {
            if (!turn.tryWorkOn(task.serviceId())) {
                continue;
            }
            Optional<String> reason = task.status().state() != TaskState.PENDING
                    ? Optional.empty()
                    : reasons.computeIfAbsent(
                                    task.origin(),
                                    origin -> findUnmet(origin, view).map(UnmetDependency::sentence))
                            .or(() -> preparation.findWaitReason(task));
            reason.ifPresent(text -> {
                held.add(task.id());
                if (!task.status().err().equals(text)
                        && VolumeWriters.findSchedulingConflict(task, view).isEmpty()
                        && turn.hasRoomFor(task)) {
                    turn.put(task.withWaitReason(
                            Reason.DEPENDENCY,
                            text,
                            isWaitingForDependency(task) ? task.status().timestamp() : turn.now()));
                }
            });
        }
        return held;
    }

    /// Returns true if the task's status shows a wait for another service, rather than for a suitable node.
    static boolean isWaitingForDependency(Task task) {
        return task.status().hasReason(Reason.DEPENDENCY);
    }

    /// Returns the first dependency that new tasks of the service would wait for.
    public static Optional<UnmetDependency> findUnmet(Service service, View view) {
        return findUnmet(new Task.Origin(service.id(), 0, service.revision(), Jobs.iteration(service)), view);
    }

    /// Returns the first `depends_on` condition for which a task must wait. Dependencies delay only the first
    /// start: the result is empty once any task of the same revision and job iteration has been assigned.
    private static Optional<UnmetDependency> findUnmet(Task.Origin origin, View view) {
        Map<String, Dependency> required = view.services()
                .find(origin.serviceId())
                .map(service -> service.spec().extensions().dependsOn())
                .orElse(Map.of());
        boolean isPassed = required.isEmpty()
                || hasRunBefore(origin, view)
                || hasRunBeforeSleep(origin, view)
                || view.tasksFrom(origin.revision()).stream()
                        .anyMatch(task -> task.origin().jobIteration() == origin.jobIteration() && task.isAssigned());
        return isPassed
                ? Optional.empty()
                : required.entrySet().stream()
                        .flatMap(
                                entry -> checkDependency(
                                        view.services().require(origin.serviceId()),
                                        entry.getKey(),
                                        entry.getValue(),
                                        view)
                                        .stream())
                        .findFirst();
    }

    /// Returns whether a task is of a version that the service has run before its last update.
    private static boolean hasRunBefore(Task.Origin origin, View view) {
        Service service = view.services().require(origin.serviceId());
        boolean isPrevious = !origin.revision().equals(service.revision())
                && view.revisions().find(origin.revision()).stream()
                        .anyMatch(old ->
                                service.previousSpec().filter(old::matches).isPresent());
        return !Jobs.isJob(service) && (service.isRolledBack() || isPrevious);
    }

    /// Returns whether a service or a job without a schedule has a failed or lost task that nothing replaces.
    public static boolean hasGivenUp(Service service, View view) {
        TaskSpec.RestartPolicy policy = service.spec().taskTemplate().restart();
        boolean alwaysRestarts =
                policy.condition().orElse(TaskSpec.RestartPolicy.Condition.ANY) != TaskSpec.RestartPolicy.Condition.NONE
                        && policy.maxAttempts().orElse(0L) == 0;
        return !alwaysRestarts
                && service.spec().extensions().schedule().isEmpty()
                && view.tasksFrom(service.revision()).stream()
                        .filter(task -> task.desiredState() == TaskState.SHUTDOWN
                                && task.status().state() != TaskState.COMPLETE)
                        // A global service needs no task on a node that it has left.
                        .filter(task -> !task.isGlobal() || DependencyProgress.hasFailed(task))
                        .filter(task -> task.origin().jobIteration() == Jobs.iteration(service))
                        .anyMatch(task -> isLastOfSlot(task, view));
    }

    private static boolean isLastOfSlot(Task failed, View view) {
        Slot.Key key = Slot.Key.of(failed);
        return Optional.ofNullable(Slot.of(view.tasksIn(failed.serviceId(), key.number(), key.node()))
                        .get(key))
                .filter(slot -> slot.desired().isEmpty() && slot.newest().id().equals(failed.id()))
                .isPresent();
    }

    /// Returns whether an autoscaled service has already run this revision of the task template, even if the
    /// service was scaled to zero (put to sleep) since. Scaling to zero deletes the tasks that would otherwise
    /// prove the earlier run.
    private static boolean hasRunBeforeSleep(Task.Origin origin, View view) {
        return view.services().require(origin.serviceId()).spec().scalePolicy().isPresent()
                && view.revisions()
                        .find(origin.revision())
                        .filter(Revision::isPrepared)
                        .isPresent();
    }

    /// Checks one `depends_on` entry against the service `name`, and returns the unmet condition; empty if there
    /// is no need to wait.
    private static Optional<UnmetDependency> checkDependency(
            Service dependent, String name, Dependency required, View view) {
        Optional<Service> service = ServiceBindings.find(dependent, name, view);
        if (service.isEmpty()) {
            return required.isRequired()
                    ? Optional.of(new UnmetDependency(name, PlacementText.AWAITS_CREATION.format(name), false))
                    : Optional.empty();
        }
        boolean isUndone = service.get().isRolledBack()
                && dependent.deployment().stream()
                        .anyMatch(mine -> service.get()
                                .deployment()
                                .filter(mine::isSameAs)
                                .isPresent());
        if (isUndone && required.isRequired()) {
            return Optional.of(new UnmetDependency(name, PlacementText.AWAITS_DEPLOYMENT.format(name), true));
        }
        DependencyProgress progress = DependencyProgress.of(service.get(), view);
        // A dependency that is not required is awaited only as long as it may still succeed.
        return !required.isRequired() && progress.failure().isPresent()
                ? Optional.empty()
                : progress.describeUnmet(name, required.condition())
                        .map(sentence -> new UnmetDependency(
                                name, sentence, service.get().isPaused() || hasGivenUp(service.get(), view)));
    }

    /// Returns true if an update of a dependency restarts this service's tasks (`restart: true`).
    static boolean restartsWithDependency(Service service) {
        return service.spec().extensions().dependsOn().values().stream().anyMatch(Dependency::restart);
    }

    /// Determines which tasks must restart after a dependency's update (`depends_on` with `restart: true`). Tasks
    /// that started before the returned time are replaced.
    ///
    /// That time is the start of the last task in a dependency's completed update. Tasks that waited for the
    /// updated dependency started later.
    static Optional<Instant> findRestartCutoff(Service service, View view) {
        return service.spec().extensions().dependsOn().entrySet().stream()
                .filter(entry -> entry.getValue().restart())
                .flatMap(entry -> ServiceBindings.find(service, entry.getKey(), view).stream())
                .flatMap(other -> findLastTaskStart(other, updateCompletedAt(other), view).stream())
                .max(Comparator.naturalOrder());
    }

    /// Returns the latest start time among the tasks of a `depends_on` service, up to the end of that service's
    /// update.
    ///
    /// @param completed the time at which the update of `other` completed; later starts are ignored
    private static Optional<Instant> findLastTaskStart(Service other, Optional<Instant> completed, View view) {
        return completed.flatMap(end -> view.tasksOf(other.id()).stream()
                .flatMap(task -> task.pace().runningSince().stream())
                .filter(began -> !began.isAfter(end))
                .max(Comparator.naturalOrder()));
    }

    /// Returns when the service's last update or rollback completed; empty if that update has not completed.
    private static Optional<Instant> updateCompletedAt(Service service) {
        return service.updateStatus()
                .filter(status ->
                        status.state() == UpdateState.COMPLETED || status.state() == UpdateState.ROLLBACK_COMPLETED)
                .flatMap(Service.UpdateStatus::completedAt);
    }

    /// Returns the services that depend on this service with `restart: true`, if this service's update has
    /// completed in the current turn.
    static List<Id<Service>> dependentsToRestart(Service service, Turn turn) {
        if (updateCompletedAt(service).filter(turn.now()::equals).isEmpty()) {
            return List.of();
        }
        return turn.view().servicesRestartedBy(service.spec().name()).stream()
                .map(Service::id)
                .toList();
    }
}
