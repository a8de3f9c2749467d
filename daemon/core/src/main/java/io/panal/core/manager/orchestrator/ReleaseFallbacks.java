package io.panal.core.manager.orchestrator;

import io.panal.api.codec.Feature;
import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.FailureAction;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec.RestartPolicy;
import io.panal.api.model.TaskState;
import io.panal.core.access.Stacks;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Decides which services of a release have a fallback: a previous spec that has worked, and that the leader
/// restores if the new one fails. Jobs and commands that have ended have none, because they would run again.
public final class ReleaseFallbacks {
    private ReleaseFallbacks() {}

    /// Returns the names of those services that have a fallback after a release has written them or their stack.
    ///
    /// @param before the state before the request
    static List<String> list(Collection<Service> services, View before, Turn turn) {
        if (!before.supports(Feature.RELEASE_FALLBACKS)) {
            return List.of();
        }
        return services.stream()
                .filter(service -> before.services().find(service.id()).stream()
                        .anyMatch(old ->
                                isWorking(old, before, turn) ? !old.spec().equals(service.spec()) : has(old, before)))
                .map(service -> service.spec().name())
                .toList();
    }

    /// Returns the previous spec that a further change must keep, because the present one has not worked yet.
    public static Optional<ServiceSpec> findKept(Service service, Turn turn) {
        View view = turn.view();
        return has(service, view) && !isWorking(service, view, turn) ? service.previousSpec() : Optional.empty();
    }

    /// Returns what follows a failure of the service's update; never `UNSET`.
    static FailureAction failureAction(Service service, View view) {
        FailureAction configured = configuredAction(service);
        if (configured != FailureAction.UNSET) {
            return configured;
        }
        return has(service, view) ? FailureAction.ROLLBACK : FailureAction.PAUSE;
    }

    /// Returns whether a release restores the service's previous spec after a failure.
    static boolean isRestorable(Service service, StackRelease release, View view) {
        FailureAction configured = configuredAction(service);
        return (configured == FailureAction.UNSET || configured == FailureAction.ROLLBACK)
                && !service.isPaused()
                && has(service, release, view);
    }

    private static FailureAction configuredAction(Service service) {
        return service.spec()
                .updateConfig()
                .map(ServiceSpec.UpdateConfig::failureAction)
                .orElse(FailureAction.UNSET);
    }

    /// Returns whether the service has a fallback in a release whose verdict is open, or is about to be again.
    static boolean has(Service service, View view) {
        return history(service, view)
                .newest()
                .filter(release -> release.judgement().isOpen() || hasCrashedEarly(service, release, view))
                .filter(release -> has(service, release, view))
                .isPresent();
    }

    /// Returns whether a service's tasks are crashing in the first minutes after a release.
    private static boolean hasCrashedEarly(Service service, StackRelease release, View view) {
        Instant end = release.origin().at().plus(ReleaseMonitor.PERIOD);
        Collection<Task> tasks = view.tasksFrom(service.revision());
        return release.fallbacks().contains(service.spec().name())
                && tasks.stream().allMatch(task -> task.meta().createdAt().isBefore(end))
                && tasks.stream()
                        .filter(Task::isDesired)
                        .anyMatch(task -> task.desiredState() == TaskState.READY
                                ? task.pace().crashes() > 0
                                : CrashLoop.isLoop(task.pace().crashes()));
    }

    private static boolean has(Service service, StackRelease release, View view) {
        return release.fallbacks().contains(service.spec().name())
                && service.previousSpec().isPresent()
                && hasTasksOf(service, release, view);
    }

    /// Returns whether the service's tasks are as a release has recorded them.
    private static boolean hasTasksOf(Service service, StackRelease release, View view) {
        return history(service, view)
                .member(release, service.spec().name())
                .filter(member ->
                        member.spec().taskTemplate().equals(service.spec().taskTemplate()))
                .isPresent();
    }

    /// Returns whether a service serves with its present spec, or would if its nodes were well.
    private static boolean isWorking(Service service, View view, Turn turn) {
        if (service.isRolledBack() || service.isAsleep()) {
            return true;
        }
        boolean isStopped = service.spec().mode() instanceof ServiceSpec.Mode.Replicated mode && mode.count() == 0;
        if (isStopped || Jobs.isJob(service) || service.isPaused() || Updater.isUnderWay(service)) {
            return false;
        }
        List<StackRelease> releases = history(service, view).releases();
        boolean isBlamed = releases.stream()
                .limit(1)
                .map(StackRelease::judgement)
                .anyMatch(outcome -> outcome.symptom().isPresent()
                        && outcome.isOpen()
                        && outcome.service().equals(service.spec().name()));
        boolean isCrashing = releases.stream().limit(1).anyMatch(newest -> hasCrashedEarly(service, newest, view));
        boolean isUnproven = releases.stream().limit(1).anyMatch(newest -> isOnTrial(service, newest, view, turn));
        return !isBlamed
                && !isCrashing
                && ((runs(service, view) && !isUnproven) || hasSucceeded(service, releases, view));
    }

    /// Returns whether a release without a verdict has brought the service's tasks, and none has had a stable run.
    private static boolean isOnTrial(Service service, StackRelease release, View view, Turn turn) {
        return release.judgement().verdict() == Verdict.DEPLOYING
                && has(service, release, view)
                && !service.previousSpec()
                        .orElseThrow()
                        .taskTemplate()
                        .equals(service.spec().taskTemplate())
                && view.tasksFrom(service.revision()).stream()
                        .flatMap(task -> task.pace().runningSince().stream())
                        .map(turn::adjustForClockJumps)
                        .allMatch(start -> start.plus(Task.Timing.STABLE_RUN).isAfter(turn.now()));
    }

    private static boolean runs(Service service, View view) {
        var outdated = new OutdatedTasks(view, service);
        List<Task> live =
                view.tasksOf(service.id()).stream().filter(Task::isLive).toList();
        return live.stream().noneMatch(outdated::isOutdated)
                && live.stream()
                        .anyMatch(task -> task.status().isReady() && task.pace().crashes() == 0);
    }

    /// Returns whether the service never ends for good, and has had its present tasks in a successful release.
    private static boolean hasSucceeded(Service service, List<StackRelease> releases, View view) {
        RestartPolicy.Condition restart =
                service.spec().taskTemplate().restart().condition().orElse(RestartPolicy.Condition.ANY);
        return restart == RestartPolicy.Condition.ANY
                && (releases.stream().anyMatch(release -> release.hasSucceeded() && hasTasksOf(service, release, view))
                        || releases.stream().limit(1).anyMatch(newest -> hasOutlasted(service, newest, view)));
    }

    /// Returns whether a release was closed with the rollback of other services, while this one passed its checks.
    private static boolean hasOutlasted(Service service, StackRelease release, View view) {
        return release.judgement().verdict() == Verdict.ROLLED_BACK
                && !release.judgement().isOpen()
                && has(service, release, view);
    }

    private static StackHistory history(Service service, View view) {
        return new StackHistory(Stacks.of(service, view), view);
    }
}
