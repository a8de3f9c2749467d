package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.StackRecord;
import io.panal.api.model.StackRecord.Outcome;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.model.Task;
import io.panal.api.reason.ControlText;
import io.panal.core.agent.TrafficReport;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Collects what the nodes report about the routes of one service during one release, and derives an outcome.
final class RouteEvidence {
    /// The longest time until a failed request is reported. Errors that arrive sooner after a change may be older.
    static final Duration REPORT_DELAY = Duration.ofSeconds(3);

    /// The number of responses from which on they count as evidence for or against a release.
    private static final int RESPONSES_MIN = 3;
    /// The time that a deployment waits for a good response after the first error, while an application warms up.
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    /// The time that tasks have to open a route's port if they listen on another one, such as a debugger's.
    private static final Duration WRONG_PORT_TIMEOUT = Duration.ofSeconds(30);
    /// The time that tasks have to open a route's port if they listen on no port at all.
    private static final Duration LISTEN_TIMEOUT = Duration.ofMinutes(2);
    /// The time after which a closed port is forgotten, unless the task's node reports the port again.
    private static final Duration PORT_REPORT_TIMEOUT = Duration.ofSeconds(15);

    /// A node's latest list of the service's closed ports.
    private record PortReport(List<TrafficReport.ClosedPort> ports, Instant at) {}

    /// The name of the service.
    private final String name;

    private final Map<Id<Node>, PortReport> portReports = new TreeMap<>();
    /// The time since which no task has listened on a route's port; empty if every route is served.
    private Optional<Instant> closedSince = Optional.empty();
    /// The time before which errors do not count, because they come from a task that was still starting.
    private Instant errorsCountFrom = Instant.EPOCH;
    /// The time of the first error; empty without errors.
    private Optional<Instant> firstErrorAt = Optional.empty();

    private long errors;
    private long successes;
    /// The number of good responses since requests last failed in large numbers.
    private long recentSuccesses;
    /// The description of a route's lasting failure that counts against the release; empty if there is none.
    private Optional<String> problem = Optional.empty();

    RouteEvidence(String name) {
        this.name = name;
    }

    /// Replaces the closed ports of one node's tasks.
    void recordClosedPorts(Id<Node> node, List<TrafficReport.ClosedPort> ports, Instant now) {
        if (ports.isEmpty()) {
            portReports.remove(node);
            return;
        }
        portReports.put(node, new PortReport(ports, now));
        errors = 0;
        errorsCountFrom = now.plus(REPORT_DELAY);
        firstErrorAt = firstErrorAt.map(_ -> errorsCountFrom);
    }

    /// Adds requests that the release's tasks have received.
    void recordRequests(RequestCounts counts, Instant now) {
        long good = counts.requests() - counts.errors() - counts.timeouts();
        successes += good;
        recentSuccesses = 2 * good > counts.requests() ? recentSuccesses + good : 0;
        if (counts.errors() > 0) {
            firstErrorAt = firstErrorAt.or(() -> Optional.of(now));
            errors += now.isBefore(errorsCountFrom) ? 0 : counts.errors();
        }
    }

    /// Records that a route's lasting failure has begun, continues or has ended.
    void recordProblem(Optional<String> next) {
        if (next.isPresent() && !next.equals(problem)) {
            recentSuccesses = 0;
        }
        problem = next;
    }

    /// Returns whether the tasks have shown that they can respond without an error.
    boolean hasServed() {
        return successes >= RESPONSES_MIN;
    }

    /// Returns whether good responses have followed the last failures. Silence is no recovery.
    boolean hasRecovered() {
        return recentSuccesses >= RESPONSES_MIN;
    }

    /// Returns the service's outcome according to its ports and responses.
    ///
    /// @param running the number of the service's running tasks
    /// @param isDeploying whether the release has no verdict yet
    Outcome evaluate(long running, boolean isDeploying, View view, Instant now) {
        Optional<TrafficReport.ClosedPort> closed = findUnservedPort(running, view, now);
        closedSince = closed.map(_ -> closedSince.orElse(now));
        if (closed.isPresent()) {
            Duration timeout = closed.get().listensElsewhere() ? WRONG_PORT_TIMEOUT : LISTEN_TIMEOUT;
            // A task that the release has not replaced has had its time.
            Instant start = view.tasks()
                    .find(closed.get().task())
                    .flatMap(task -> task.pace().runningSince())
                    .orElse(now);
            boolean isStarting = now.isBefore(start.plus(timeout))
                    || now.isBefore(closedSince.orElseThrow().plus(REPORT_DELAY));
            return toOutcome(
                    isStarting ? Verdict.DEPLOYING : Verdict.FAILED,
                    StackRecord.Symptom.CLOSED_PORT,
                    closed.get().message());
        }
        return problem.map(cause -> toOutcome(Verdict.FAILED, StackRecord.Symptom.FAILED_REQUESTS, cause))
                .orElseGet(() -> evaluateResponses(isDeploying, now));
    }

    /// Fails tasks that have responded with little but errors. Other errors are only noted, as any client may
    /// provoke some.
    private Outcome evaluateResponses(boolean isDeploying, Instant now) {
        String counts = ControlText.REQUESTS_GOT_5XX.format(errors, errors + successes);
        boolean hasOnlyErrors = firstErrorAt.isPresent() && !hasServed() && errors >= RESPONSES_MIN * successes;
        if (hasOnlyErrors
                && isDeploying
                && now.isBefore(firstErrorAt.orElseThrow().plus(WARM_UP))) {
            return toOutcome(
                    Verdict.DEPLOYING, StackRecord.Symptom.FAILED_REQUESTS, ControlText.ONLY_5XX_SO_FAR.format());
        }
        if (hasOnlyErrors && errors >= RESPONSES_MIN) {
            return toOutcome(Verdict.FAILED, StackRecord.Symptom.FAILED_REQUESTS, counts);
        }
        return errors == 0 ? Outcome.SUCCESS : new Outcome(Verdict.SUCCEEDED, name, counts, false);
    }

    /// Finds a port that is closed in all running tasks.
    private Optional<TrafficReport.ClosedPort> findUnservedPort(long running, View view, Instant now) {
        portReports
                .values()
                .removeIf(report -> report.at().plus(PORT_REPORT_TIMEOUT).isBefore(now));
        Map<Integer, Map<Id<Task>, TrafficReport.ClosedPort>> byPort = new TreeMap<>();
        for (PortReport report : portReports.values()) {
            report.ports().stream()
                    .filter(closed -> view.tasks()
                            .find(closed.task())
                            .filter(Task::isLive)
                            .isPresent())
                    .forEach(closed -> byPort.computeIfAbsent(closed.port(), _ -> new TreeMap<>())
                            .put(closed.task(), closed));
        }
        return byPort.values().stream()
                .filter(tasks -> tasks.size() >= running)
                .flatMap(tasks -> tasks.values().stream())
                .findFirst();
    }

    private Outcome toOutcome(Verdict verdict, StackRecord.Symptom symptom, String cause) {
        return new Outcome(verdict, name, cause, true, Optional.of(symptom));
    }
}
