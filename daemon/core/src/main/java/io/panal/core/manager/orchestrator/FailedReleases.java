package io.panal.core.manager.orchestrator;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord.Outcome;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.model.Task;
import io.panal.api.reason.UpdateText;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Restores the [fallbacks][ReleaseFallbacks] of services that do not work although their updates have completed.
/// The [Updater] does that for the failures of an update.
final class FailedReleases {
    private final StackRelease release;
    /// What the nodes have reported about the release's routes; empty if nobody watches them.
    private final Optional<ReleaseMonitor> monitor;

    private final Turn turn;
    /// The outcome of the first service that this evaluation has rolled back.
    private Optional<Outcome> rollback = Optional.empty();
    /// Is true if a service with a fallback has neither succeeded nor failed yet.
    private boolean isUndecided;

    FailedReleases(StackRelease release, Optional<ReleaseMonitor> monitor, Turn turn) {
        this.release = release;
        this.monitor = monitor;
        this.turn = turn;
    }

    /// Rolls the failed services back.
    ///
    /// @param onRollback the receiver of each service whose tasks must now be examined
    /// @return the release's outcome, if a service has been rolled back here
    Optional<Outcome> restore(Consumer<Id<Service>> onRollback) {
        View view = turn.view();
        List<Service> restorable = release.fallbacks().stream()
                .flatMap(name -> view.serviceNamed(name).stream())
                .filter(service -> ReleaseFallbacks.isRestorable(service, release, view))
                .toList();
        // A service may fail only because another one of the release is being replaced.
        isUndecided = !restorable.isEmpty()
                && view.servicesOfStack(release.origin().stack()).stream().anyMatch(FailedReleases::isReplacingTasks);
        if (isUndecided) {
            return Optional.empty();
        }
        Optional<Turn.Suspect> suspect = turn.suspect();
        for (Service service : restorable) {
            if (turn.tryWorkOn(service.id())) {
                Outcome outcome = evaluate(service);
                isUndecided |= outcome.verdict() == Verdict.DEPLOYING;
                if (outcome.verdict() == Verdict.FAILED && rollBack(service, outcome)) {
                    onRollback.accept(service.id());
                }
            }
        }
        suspect.ifPresentOrElse(turn::setSuspect, turn::clearSuspect);
        return rollback;
    }

    /// Returns whether a later evaluation may still roll a service back.
    boolean isUndecided() {
        return isUndecided;
    }

    private static boolean isReplacingTasks(Service service) {
        return Updater.isUnderWay(service)
                && !service.updateStatus().orElseThrow().isHeld();
    }

    private Outcome evaluate(Service service) {
        View view = turn.view();
        if (Updater.isUnderWay(service)) {
            return Outcome.PENDING;
        }
        Outcome ofTasks = ReleaseVerdicts.evaluateTasks(service, view, turn);
        if (ofTasks.verdict() == Verdict.FAILED) {
            return hasNeverWorked(service) ? ofTasks : Outcome.SUCCESS;
        }
        Outcome stored = release.judgement();
        // After a success, any client could provoke the errors that would roll a release back.
        boolean hasHadVerdict = release.hasSucceeded()
                || (stored.verdict() == Verdict.FAILED && stored.symptom().isPresent());
        return ofTasks.verdict() == Verdict.SUCCEEDED && !hasHadVerdict
                ? monitor.map(found -> found.evaluateNewRoutes(service, view, turn.now()))
                        .orElse(ofTasks)
                : ofTasks;
    }

    /// Returns whether the release has given the service new tasks that crash, and none has had a stable run.
    private boolean hasNeverWorked(Service service) {
        List<Task> tasks = List.copyOf(turn.view().tasksFrom(service.revision()));
        boolean toleratesFailures = service.spec()
                        .updateConfig()
                        .map(ServiceSpec.UpdateConfig::maxFailureRatio)
                        .orElse(0.0)
                > 0;
        boolean hasNewTasks = !service.previousSpec()
                .orElseThrow()
                .taskTemplate()
                .equals(service.spec().taskTemplate());
        boolean crashes = Dependencies.hasGivenUp(service, turn.view())
                || tasks.stream()
                        .anyMatch(task -> CrashLoop.isPersistent(task.pace().crashes()));
        return hasNewTasks && crashes && !toleratesFailures && tasks.stream().noneMatch(this::hasRunStably);
    }

    private boolean hasRunStably(Task task) {
        return task.pace().runningSince().stream()
                .map(turn::adjustForClockJumps)
                .anyMatch(start -> !start.plus(Task.Timing.STABLE_RUN)
                        .isAfter(
                                task.isEnded()
                                        ? turn.adjustForClockJumps(task.status().timestamp())
                                        : turn.now()));
    }

    /// Returns false if the previous spec cannot return.
    private boolean rollBack(Service service, Outcome failure) {
        Optional<AutomaticRollback> possible = AutomaticRollback.of(service, turn)
                .filter(found -> found.findRefusal().isEmpty());
        if (possible.isEmpty()) {
            return false;
        }
        Plan.Builder plan = turn.newPlan();
        possible.get().begin(UpdateText.A_FAILED_RELEASE.format(failure.cause()), "", plan);
        turn.apply(plan.build());
        rollback = rollback.or(
                () -> Optional.of(new Outcome(Verdict.ROLLED_BACK, failure.service(), failure.cause(), false)));
        return true;
    }
}
