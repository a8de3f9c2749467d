package io.panal.core.manager.orchestrator;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.StackRecord.Member;
import io.panal.api.model.StackRecord.Outcome;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.reason.UpdateText;
import io.panal.core.access.Stacks;
import io.panal.core.manager.turn.DeferredWork;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Determines whether each release (recorded deployment) of a stack has succeeded or failed. Reads only the
/// releases whose verdict is open, and those about which the [ReleaseMonitors] have bad news.
public final class ReleaseVerdicts {
    /// The minimum interval between evaluations of unfinished stack deployments.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// Slows polling for large stacks: each time this many tasks are evaluated, the next poll is delayed by
    /// another [#POLL_INTERVAL].
    private static final int TASKS_PER_INTERVAL = 5_000;
    /// The time after which a stack deployment counts as failed if a task has still not started.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    /// The time within which a stack deployment that counts as failed can still become successful. The tasks may,
    /// for example, have crashed only until the database was running.
    static final Duration RECOVERY_TIMEOUT = Duration.ofHours(1);

    /// The time at which unfinished stack deployments are next evaluated; [Instant#MAX] disables polling.
    private Instant nextPollAt = Instant.EPOCH;
    /// Queues the evaluation of deployers' stack deployments, which runs within these users' share of the leader's
    /// CPU time.
    private final DeferredWork<Id<Revision>> deferred = new DeferredWork<>();
    /// Watches the releases whose tasks have started.
    private final ReleaseMonitors monitors = new ReleaseMonitors();
    /// The services that the present evaluation has rolled back.
    private final List<Id<Service>> rolledBack = new ArrayList<>();

    /// Returns the receiver of the reports about routes.
    public ReleaseMonitors monitors() {
        return monitors;
    }

    /// Returns whether no release needs an evaluation.
    private boolean isIdle(View view) {
        return view.openReleases().isEmpty() && !monitors.hasSuspects() && deferred.isEmpty();
    }

    /// Creates an instance that determines a stack deployment's outcome only when a service's update ends, and not
    /// periodically.
    public static ReleaseVerdicts withoutPolling() {
        var verdicts = new ReleaseVerdicts();
        verdicts.nextPollAt = Instant.MAX;
        return verdicts;
    }

    /// Returns when the leader must next check whether stack deployments have succeeded or failed; empty if all
    /// outcomes are final.
    public Optional<Instant> wakeAt(View view) {
        return isIdle(view)
                ? Optional.empty()
                : Optional.of(nextPollAt.isBefore(deferred.wakeAt()) ? nextPollAt : deferred.wakeAt());
    }

    /// Updates the success or failure of unfinished stack deployments, when a poll is due or a service's update
    /// has just ended.
    ///
    /// @param examined the services reconciled in this turn; evaluated at once, because the next turn may
    ///     overwrite the reason for a rollback
    /// @return the services that have been rolled back, whose tasks must be examined
    public List<Id<Service>> reconcile(Turn turn, List<Id<Service>> examined) {
        View view = turn.view();
        monitors.reconcile(turn);
        monitors.recordCrashes(turn);
        if (isIdle(view)) {
            return List.of();
        }
        rolledBack.clear();
        Set<String> ended = examined.stream()
                .flatMap(id -> view.services().find(id).stream())
                .filter(service -> turn.draft().hasChangeFor(service)
                        && service.updateStatus().isPresent())
                .filter(service -> service.isRolledBack() || !Updater.isUnderWay(service))
                .map(service -> Stacks.of(service, view))
                .collect(Collectors.toCollection(TreeSet::new));
        boolean isDue = !nextPollAt.isAfter(turn.now());
        long tasks = 0;
        List<StackRelease> releases =
                new ArrayList<>(isDue && !turn.isFull() ? monitors.takeSuspects(view) : List.of());
        view.openReleases().forEach(carrier -> releases.add(carrier.release().orElseThrow()));
        for (StackRelease release : releases) {
            String stack = release.origin().stack();
            if ((isDue && !turn.isFull()) || ended.contains(stack)) {
                if (ended.contains(stack) || view.usersDeploying(stack).isEmpty()) {
                    updateVerdict(release, view, turn);
                } else {
                    deferred.add(stack, new StackHistory(stack, view).idOf(release.number()));
                }
                tasks += view.servicesOfStack(stack).stream()
                        .mapToLong(service -> view.countOf(service.id()).live())
                        .sum();
            }
        }
        deferred.run(
                turn,
                carrier -> turn.view()
                        .revisions()
                        .find(carrier)
                        .flatMap(Revision::release)
                        .filter(release -> release.judgement().isOpen() || release.hasSucceeded())
                        .ifPresent(release -> updateVerdict(release, turn.view(), turn)));
        if (isDue) {
            nextPollAt = turn.now().plus(POLL_INTERVAL.multipliedBy(1 + tasks / TASKS_PER_INTERVAL));
        }
        return List.copyOf(rolledBack);
    }

    /// Determines whether a stack's deployment has succeeded or failed, and stores a changed result in the
    /// deployment history. Erases that history instead if the stack has no services after the start timeout.
    private void updateVerdict(StackRelease release, View view, Turn turn) {
        var writer = new HistoryWriter(release.origin().stack(), turn);
        if (view.servicesOfStack(writer.stack()).isEmpty()
                && hasElapsed(release.origin().at(), START_TIMEOUT, turn)) {
            writer.erase();
            return;
        }
        Outcome stored = release.judgement();
        var failed = new FailedReleases(release, findMonitor(release, view), turn);
        Optional<Outcome> rollback = failed.restore(rolledBack::add);
        Outcome next = stored.verdict() == Verdict.ROLLED_BACK
                ? stored
                : rollback.orElseGet(() -> evaluateWithMonitor(release, view, turn));
        boolean isOld = hasElapsed(release.origin().at(), RECOVERY_TIMEOUT, turn);
        if (next.verdict() == Verdict.ROLLED_BACK) {
            next = failed.isUndecided() && !isOld ? next.asOpen() : next.asFinal();
        } else if (next.verdict() == Verdict.FAILED && isOld) {
            next = next.asFinal();
        }
        // The counts in a cause change with each report, and are not worth a log entry each.
        boolean isNews = next.verdict() != stored.verdict()
                || next.isOpen() != stored.isOpen()
                || !next.symptom().equals(stored.symptom())
                || (next.symptom().isPresent() && !next.service().equals(stored.service()));
        if (isNews) {
            writer.put(release.withOutcome(next));
        }
    }

    /// Returns a release's outcome: from the tasks until all have started, and then from the release's monitor.
    private Outcome evaluateWithMonitor(StackRelease release, View view, Turn turn) {
        Outcome stored = release.judgement();
        boolean hasStarted = release.hasSucceeded()
                || (stored.verdict() == Verdict.FAILED && stored.symptom().isPresent());
        Outcome ofTasks = hasStarted ? stored.asFinal() : evaluate(release, view, turn);
        Optional<ReleaseMonitor> monitor = findMonitor(release, view);
        if ((!hasStarted && ofTasks.verdict() != Verdict.SUCCEEDED) || monitor.isEmpty()) {
            return ofTasks;
        }
        if (isChangedSince(release, view)) {
            monitors.stop(release.origin().stack());
            return stored.symptom().isPresent() ? stored.asFinal() : ofTasks;
        }
        return monitor.get().evaluate(release, view, turn.now());
    }

    private Optional<ReleaseMonitor> findMonitor(StackRelease release, View view) {
        return monitors.find(release.origin().stack())
                .filter(found -> found.findRelease(view).equals(Optional.of(release)));
    }

    /// Returns whether somebody has removed a service of the release, or changed its tasks or routes. What the
    /// stack does then says nothing about the release.
    private static boolean isChangedSince(StackRelease release, View view) {
        return new StackHistory(release.origin().stack(), view)
                .members(release).stream()
                        .map(Member::spec)
                        .anyMatch(recorded -> view.serviceNamed(recorded.name())
                                .map(Service::spec)
                                .filter(spec -> spec.taskTemplate().equals(recorded.taskTemplate())
                                        && spec.routeClaim().equals(recorded.routeClaim()))
                                .isEmpty());
    }

    /// Determines whether a stack deployment has succeeded, has failed or is pending. The worst outcome among the
    /// services decides.
    static Outcome evaluate(StackRelease release, View view, Turn turn) {
        Optional<Turn.Suspect> suspect = turn.suspect();
        var history = new StackHistory(release.origin().stack(), view);
        List<Outcome> all = new ArrayList<>();
        release.refused().forEach(name -> all.add(failure(name, UpdateText.CHANGE_REFUSED.format())));
        release.services()
                .forEach((name, id) -> all.add(view.serviceNamed(name)
                        .filter(service -> Stacks.of(service, view).equals(history.stack()))
                        .flatMap(service ->
                                evaluateService(service, history.find(id, Member.class), release, view, turn))
                        .orElseGet(() -> supersededVerdict(release, name))));
        suspect.ifPresentOrElse(turn::setSuspect, turn::clearSuspect);
        return all.stream().min(Comparator.comparing(Outcome::verdict)).orElse(Outcome.PENDING);
    }

    /// Returns the final outcome of a stack deployment whose service was later changed or removed. The outcome is
    /// "superseded", except that a failed deployment stays failed despite a manual fix.
    private static Outcome supersededVerdict(StackRelease release, String service) {
        return release.judgement().verdict() == Verdict.FAILED
                ? release.judgement().asFinal()
                : new Outcome(Verdict.SUPERSEDED, service, UpdateText.CHANGED_MEANWHILE.format(), false);
    }

    /// Determines whether a stack deployment has succeeded or failed for one service.
    ///
    /// @return empty if the service's task template has changed since that deployment
    private static Optional<Outcome> evaluateService(
            Service service, Optional<Member> member, StackRelease release, View view, Turn turn) {
        String name = service.spec().name();
        if (!turn.tryWorkOn(service.id())) {
            return Optional.of(failure(name, UpdateText.IS_SET_ASIDE.format()));
        }
        boolean isUndone = service.isRolledBack()
                && service.updateStatus()
                        .flatMap(Service.UpdateStatus::startedAt)
                        .filter(at -> !at.isBefore(release.origin().at()))
                        .isPresent();
        if (isUndone) {
            return Optional.of(new Outcome(Verdict.ROLLED_BACK, name, updateFailureReason(service, view), false));
        }
        if (member.filter(recorded ->
                        !recorded.spec().taskTemplate().equals(service.spec().taskTemplate()))
                .isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                service.isPaused()
                        ? failure(name, updateFailureReason(service, view))
                        : evaluateTasks(service, view, turn));
    }

    /// Derives from a service's up-to-date tasks whether the deployment has succeeded, has failed or is pending.
    static Outcome evaluateTasks(Service service, View view, Turn turn) {
        if (service.spec().extensions().schedule().isPresent()) {
            return Outcome.SUCCESS;
        }
        var outdated = new OutdatedTasks(view, service);
        List<Task> tasks = view.tasksOf(service.id()).stream()
                .filter(task -> task.origin().jobIteration() == Jobs.iteration(service))
                .filter(task -> Jobs.isJob(service) || !outdated.isOutdated(task))
                .toList();
        List<Outcome> slots = Slot.of(tasks).values().stream()
                .map(slot -> evaluateSlot(service, slot, turn))
                .toList();
        long desired = service.spec().mode() instanceof ServiceSpec.Mode.Global
                ? GlobalOrchestrator.eligibleNodes(service, view.nodes().all(), view)
                        .size()
                : DependencyProgress.of(service, view).desired();
        if (!Updater.isUnderWay(service)
                && slots.stream().filter(Outcome.SUCCESS::equals).count() >= desired) {
            return Outcome.SUCCESS;
        }
        boolean isStuck = view.countOf(service.id()).live() == 0
                && hasElapsed(service.meta().updatedAt(), START_TIMEOUT, turn);
        return slots.stream()
                .filter(slot -> slot.verdict() == Verdict.FAILED)
                .findFirst()
                .orElse(isStuck ? failure(service.spec().name(), UpdateText.HAS_NO_TASK.format()) : Outcome.PENDING);
    }

    /// Returns the deployment outcome for one replica: success if stable or completed, failure if crashing or not
    /// started in time, and otherwise pending.
    private static Outcome evaluateSlot(Service service, Slot slot, Turn turn) {
        Task task = slot.newest();
        TaskState state = task.status().state();
        Optional<Task> ended = slot.tasks().stream().filter(Task::isEnded).reduce((_, last) -> last);
        boolean isPeriodic = task.desiredState() == TaskState.READY
                && ended.filter(last -> last.status().state() == TaskState.COMPLETE)
                        .isPresent()
                && service.spec()
                        .taskTemplate()
                        .restart()
                        .delay()
                        .filter(delay -> delay.toSeconds() > 5)
                        .isPresent();
        // A client that has waited for the monitoring period must find the verdict.
        Duration monitor = Updater.monitorPeriod(service.spec().updateConfig().orElse(ServiceSpec.DEFAULT_UPDATE))
                .minus(POLL_INTERVAL);
        boolean isStable = state == TaskState.RUNNING
                && task.isDesired()
                && !Jobs.isJob(service)
                && task.pace()
                        .runningSince()
                        .filter(since -> hasElapsed(since, monitor, turn))
                        .isPresent();
        if (isStable || isPeriodic || state == TaskState.COMPLETE) {
            return Outcome.SUCCESS;
        }
        String name = service.spec().name();
        if (CrashLoop.isPersistent(task.pace().crashes()) || state == TaskState.FAILED || state == TaskState.REJECTED) {
            return failure(
                    name,
                    UpdateText.ITS_TASKS_END.format()
                            + ended.map(ReleaseVerdicts::errorSuffix).orElse(""));
        }
        return task.isDesired()
                        && state != TaskState.RUNNING
                        && hasElapsed(task.meta().createdAt(), START_TIMEOUT, turn)
                ? failure(name, UpdateText.NOT_STARTED_IN_TIME.format() + errorSuffix(task))
                : Outcome.PENDING;
    }

    /// Returns why an update paused or rolled back: the failed task's error, or else the update's status message.
    private static String updateFailureReason(Service service, View view) {
        return failureOfUpdate(service, view)
                .orElse(service.updateStatus().orElseThrow().message());
    }

    /// Returns the error of the task that made a service's update pause or roll back; empty once that task is
    /// deleted.
    public static Optional<String> failureOfUpdate(Service service, View view) {
        Instant since =
                service.updateStatus().flatMap(Service.UpdateStatus::startedAt).orElse(Instant.EPOCH);
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.origin().revision().equals(service.revision()) != service.isRolledBack())
                .filter(task -> task.status().state() == TaskState.FAILED
                        || task.status().state() == TaskState.REJECTED)
                .filter(task -> !task.meta().updatedAt().isBefore(since))
                .max(Comparator.comparing(task -> task.meta().createdAt()))
                .map(task -> UpdateText.NEW_TASK_FAILED.format() + errorSuffix(task));
    }

    /// Returns ": " plus the task's error, for appending to a message; empty without an error.
    static String errorSuffix(Task task) {
        return task.status().err().isEmpty() ? "" : ": " + task.status().err();
    }

    /// Returns a failed deployment outcome that blames this service. The outcome is not final, because the service
    /// may recover.
    private static Outcome failure(String service, String cause) {
        return new Outcome(Verdict.FAILED, service, cause, true);
    }

    /// Returns true if at least `time` has passed since `stamp`, corrected for clock jumps.
    private static boolean hasElapsed(Instant stamp, Duration time, Turn turn) {
        return !turn.adjustForClockJumps(stamp).plus(time).isAfter(turn.now());
    }
}
