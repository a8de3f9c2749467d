package io.panal.core.manager.orchestrator;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.StackRecord;
import io.panal.api.model.StackRecord.Outcome;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.reason.UpdateText;
import io.panal.core.agent.TrafficReport;
import io.panal.core.route.Routes;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Watches a stack's newest release after its tasks have started, for closed ports, failed requests and crash
/// loops.
///
/// The observations are in the leader's memory. A new leader keeps the stored outcome until it knows better.
final class ReleaseMonitor {
    /// The time after its success in which a release can still fail: five minutes for a route's problem to begin,
    /// and half a minute to detect the problem.
    static final Duration PERIOD = Duration.ofSeconds(330);

    /// The time in which all nodes report: to a new leader, or about new tasks.
    private static final Duration SETTLE_TIME = Duration.ofSeconds(10);

    /// The release as it was when the monitoring began.
    private final StackRelease release;
    /// The time until which a new leader waits for the nodes' reports.
    private final Instant informedAt;
    /// The routes that failed already under a successful predecessor, so that this release is not the cause.
    private final Set<RouteTraffic.Key> earlierProblems;

    private final Map<Id<Service>, RouteEvidence> evidence = new TreeMap<>();
    /// The time at which the release first succeeded; empty before that.
    private Optional<Instant> succeededAt;

    /// Starts to watch the release in a history entry.
    ///
    /// @param isInherited whether a previous leader has recorded the release
    ReleaseMonitor(Revision entry, boolean isInherited, Set<RouteTraffic.Key> earlierProblems, Instant now) {
        this.release = entry.release().orElseThrow();
        this.informedAt = isInherited ? now.plus(SETTLE_TIME) : now;
        this.earlierProblems = earlierProblems;
        this.succeededAt = release.hasSucceeded() ? Optional.of(entry.meta().updatedAt()) : Optional.empty();
    }

    /// Returns the release's present record; empty once the stack has a newer release, or none.
    Optional<StackRelease> findRelease(View view) {
        var history = new StackHistory(release.origin().stack(), view);
        return history.release(release.number() + 1).isPresent()
                ? Optional.empty()
                : history.release(release.number())
                        .filter(stored -> stored.origin().equals(release.origin()));
    }

    /// Returns whether the release has not yet been successful for the whole [#PERIOD].
    private boolean isInPeriod(Instant now) {
        return !hasSucceededBefore(now.minus(PERIOD));
    }

    private boolean hasSucceededBefore(Instant time) {
        return succeededAt.filter(time::isAfter).isPresent();
    }

    private RouteEvidence evidenceOf(Service service) {
        return evidence.computeIfAbsent(
                service.id(), _ -> new RouteEvidence(service.spec().name()));
    }

    /// Replaces the closed ports that a node has reported for a service's tasks.
    void recordClosedPorts(Service service, Id<Node> node, List<TrafficReport.ClosedPort> ports, Instant now) {
        evidenceOf(service).recordClosedPorts(node, ports, now);
    }

    /// Adds the requests of an up-to-date task, unless they may be older than the release.
    void recordRequests(Service service, Task task, RequestCounts counts, Instant now) {
        Instant start = release.origin().at();
        if (!task.meta().createdAt().isBefore(start) || now.isAfter(start.plus(RouteEvidence.REPORT_DELAY))) {
            evidenceOf(service).recordRequests(counts, now);
        }
    }

    /// Records the lasting failures of a service's routes. One that ended with the rollout does not count.
    void recordProblems(Service service, Map<RouteTraffic.Key, RouteHistory.Failure> failures) {
        evidenceOf(service)
                .recordProblem(failures.entrySet().stream()
                        .filter(route -> route.getValue().isCritical() || !earlierProblems.contains(route.getKey()))
                        .filter(route ->
                                hasSucceededBefore(route.getValue().last().minus(SETTLE_TIME)))
                        .findFirst()
                        .map(route ->
                                route.getKey().name() + ": " + route.getValue().describe()));
    }

    /// Returns the outcome of a release whose tasks have all started. The worst service decides.
    Outcome evaluate(StackRelease current, View view, Instant now) {
        Outcome stored = current.judgement();
        Outcome next = current.services().keySet().stream()
                .flatMap(name -> view.serviceNamed(name).stream())
                .map(service -> evaluateService(service, stored, view, now))
                .min(Comparator.comparing(Outcome::verdict)
                        .thenComparing(outcome -> outcome.cause().isEmpty()))
                .orElse(Outcome.SUCCESS);
        if (next.verdict() == Verdict.SUCCEEDED) {
            succeededAt = succeededAt.or(() -> Optional.of(now));
        }
        // A task that restarts later does not make the release "deploying" again.
        boolean isDecided = stored.verdict() == Verdict.FAILED
                || (current.hasSucceeded() && hasSucceededBefore(now.minus(SETTLE_TIME)));
        return next.verdict() == Verdict.DEPLOYING && isDecided ? stored : next;
    }

    /// Returns one service's outcome. After the [#PERIOD], only a service that is blamed already or has never
    /// served can fail, such as a quiet site at its first requests.
    private Outcome evaluateService(Service service, Outcome stored, View view, Instant now) {
        boolean isBlamed = stored.verdict() == Verdict.FAILED
                && stored.service().equals(service.spec().name());
        boolean isAccountable = isBlamed || isInPeriod(now);
        boolean mayCrash =
                isAccountable && (succeededAt.isPresent() || stored.symptom().isPresent());
        Optional<Outcome> crashLoop = mayCrash ? findCrashLoop(service, view, now) : Optional.empty();
        if (crashLoop.isPresent() || Routes.of(service.spec(), view).isEmpty()) {
            return crashLoop.orElse(Outcome.SUCCESS);
        }
        RouteEvidence routes = evidenceOf(service);
        if (!isAccountable && routes.hasServed()) {
            return Outcome.SUCCESS;
        }
        long running = countRunning(service, view);
        Outcome next = routes.evaluate(running, stored.verdict() == Verdict.DEPLOYING, view, now);
        boolean lacksRecovery = isBlamed
                && stored.symptom()
                        .filter(symptom ->
                                symptom == StackRecord.Symptom.FAILED_REQUESTS ? !routes.hasRecovered() : running == 0)
                        .isPresent();
        return next.verdict() == Verdict.SUCCEEDED && (lacksRecovery || now.isBefore(informedAt)) ? stored : next;
    }

    /// Returns the outcome of a service's routes, unless they have failed before this release too.
    Outcome evaluateNewRoutes(Service service, View view, Instant now) {
        boolean hasFailedBefore =
                earlierProblems.stream().anyMatch(route -> route.service().equals(service.id()));
        return hasFailedBefore || Routes.of(service.spec(), view).isEmpty()
                ? Outcome.SUCCESS
                : evidenceOf(service).evaluate(countRunning(service, view), true, view, now);
    }

    private static long countRunning(Service service, View view) {
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.isDesired() && task.status().state() == TaskState.RUNNING)
                .count();
    }

    /// Returns a failure if a replica has crashed repeatedly, also after the success, and is not stable yet.
    private Optional<Outcome> findCrashLoop(Service service, View view, Instant now) {
        Instant since = succeededAt.orElse(release.origin().at());
        return view.tasksOf(service.id()).stream()
                .filter(task ->
                        task.isLive() && CrashLoop.isPersistent(task.pace().crashes()))
                .filter(task -> task.meta().createdAt().isAfter(since))
                .filter(task -> task.pace()
                        .runningSince()
                        .orElse(now)
                        .plus(Task.Timing.STABLE_RUN)
                        .isAfter(now))
                .findFirst()
                .flatMap(looping -> view.tasksOf(service.id()).stream()
                        .filter(task -> task.origin().equals(looping.origin())
                                && task.status().state() == TaskState.FAILED)
                        .findFirst())
                .map(failed -> new Outcome(
                        Verdict.FAILED,
                        service.spec().name(),
                        UpdateText.ITS_TASKS_END.format() + ReleaseVerdicts.errorSuffix(failed),
                        true,
                        Optional.of(StackRecord.Symptom.CRASH_LOOP)));
    }
}
