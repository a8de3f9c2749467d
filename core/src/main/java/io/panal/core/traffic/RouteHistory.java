package io.panal.core.traffic;

import io.panal.core.model.RequestCounts;
import io.panal.core.model.Service;
import io.panal.core.model.TaskState;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// The request statistics and failure state of a route, as reported to this leader. Times use the same clock as
/// the cluster state's timestamps.
///
/// @param hour the 15-second steps that had requests, oldest first
/// @param recent the last ticks that had requests, so that a quiet route is evaluated over a longer time
public record RouteHistory(RequestCounts total, List<Sample> hour, List<Sample> recent, Optional<Failure> failure) {
    static final RouteHistory NONE = new RouteHistory(RequestCounts.NONE, List.of(), List.of(), Optional.empty());

    private static final int STEP_SECONDS = 15;
    private static final int STEPS_KEPT = 240;

    private static final int TICKS_KEPT = 12;
    private static final int BAD_TICKS_MIN = 5;
    private static final int TICKS_OF_RECOVERY = 5;
    private static final Duration FAILURE_DURATION_MIN = Duration.ofSeconds(25);
    private static final Duration RETENTION = Duration.ofMinutes(5);
    /// The time from the end of a request to the tick that counts the request.
    private static final Duration REPORT_DELAY = Duration.ofSeconds(10);
    /// The time without new errors after which a route's failure ends. Long enough that a monitor which polls once
    /// a minute keeps the failure open.
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(75);

    private static final int FAILED_REQUESTS_MIN = 10;
    private static final double BAD_SHARE = 0.1;
    private static final double CRITICAL_SHARE = 0.5;
    /// The share of abandoned requests below which client timeouts are not failures, because some clients always
    /// disconnect.
    private static final double TOLERATED_TIMEOUT_SHARE = 0.25;

    /// The tolerated share of abandoned requests on a route with long polls, from which many clients disconnect.
    private static final double TOLERATED_LONG_POLL_TIMEOUT_SHARE = 0.9;

    /// The request counts of a route for the interval that ends at `at`.
    public record Sample(Instant at, RequestCounts counts) {}

    /// An ongoing period in which too many requests to a route fail.
    ///
    /// @param last the time of the last report that confirmed the failure
    /// @param counts the most recent requests up to that time
    public record Failure(Instant since, Instant last, RequestCounts counts, boolean isCritical) {}

    public RouteHistory {
        hour = List.copyOf(hour);
        recent = List.copyOf(recent);
    }

    /// Returns the history with another tick's requests added and the failure state updated.
    ///
    /// @param counts the requests since the last tick
    RouteHistory withTick(RequestCounts counts, Instant now) {
        if (failure.filter(known -> known.last().plus(FAILURE_TIMEOUT).isBefore(now))
                .isPresent()) {
            return withoutFailure().withTick(counts, now);
        }
        if (counts.requests() == 0) {
            return this;
        }
        List<Sample> steps = samplesSince(now.minusSeconds((long) STEPS_KEPT * STEP_SECONDS), hour);
        boolean isSameStep = !steps.isEmpty() && stepIndex(steps.getLast().at()) == stepIndex(now);
        steps.add(new Sample(now, isSameStep ? steps.removeLast().counts().plus(counts) : counts));
        List<Sample> ticks = samplesSince(now.minus(RETENTION), last(TICKS_KEPT - 1, recent));
        ticks.add(new Sample(now, counts));
        return new RouteHistory(total.plus(counts), steps, ticks, failure).evaluateFailure(now);
    }

    /// Returns the history without the failures that predate all running tasks. Such failures say nothing about
    /// the new tasks, and must not outlast an outage.
    public RouteHistory sinceCurrentTasksStarted(Service service, View view) {
        if (failure.isEmpty() && failedShare(totalOf(recent), 0) == 0) {
            return this;
        }
        Instant start = view.tasksOf(service.id()).stream()
                .filter(task -> task.isDesired() && task.status().state() == TaskState.RUNNING)
                .flatMap(task -> task.pace().runningSince().stream())
                .min(Comparator.naturalOrder())
                .orElse(Instant.EPOCH)
                .plus(REPORT_DELAY);
        return new RouteHistory(
                total,
                hour,
                samplesSince(start, recent),
                failure.filter(known -> !known.last().isBefore(start)));
    }

    RouteHistory withoutFailure() {
        return new RouteHistory(total, hour, List.of(), Optional.empty());
    }

    /// Returns the history with a failure opened, updated or closed according to the recent error rate.
    ///
    /// To prevent flapping, a failure ends or becomes less severe only at half the starting threshold.
    private RouteHistory evaluateFailure(Instant now) {
        double toleratedTimeouts =
                totalOf(samplesSince(now.minus(RETENTION), hour)).slow() > 0
                        ? TOLERATED_LONG_POLL_TIMEOUT_SHARE
                        : TOLERATED_TIMEOUT_SHARE;
        RequestCounts latest = totalOf(last(TICKS_OF_RECOVERY, recent));
        if (failure.isPresent() && failedShare(latest, toleratedTimeouts / 2) < BAD_SHARE / 2) {
            return withoutFailure();
        }
        List<Sample> bad = recent.stream()
                .filter(tick -> failedShare(tick.counts(), toleratedTimeouts) >= BAD_SHARE)
                .toList();
        if (!bad.contains(recent.getLast())) {
            return this;
        }
        Instant since = failure.map(Failure::since).orElse(bad.getFirst().at());
        RequestCounts counts = totalOf(samplesSince(since, recent));
        double share = Math.max(failedShare(counts, toleratedTimeouts), failedShare(latest, toleratedTimeouts));
        boolean isCritical =
                share >= CRITICAL_SHARE / (failure.filter(Failure::isCritical).isPresent() ? 2 : 1);
        boolean isLasting =
                bad.size() >= BAD_TICKS_MIN && !since.plus(FAILURE_DURATION_MIN).isAfter(now);
        boolean isMany =
                isCritical || (share >= BAD_SHARE && counts.errors() + counts.timeouts() >= FAILED_REQUESTS_MIN);
        return failure.isPresent() || (isLasting && isMany)
                ? new RouteHistory(total, hour, recent, Optional.of(new Failure(since, now, counts, isCritical)))
                : this;
    }

    private static double failedShare(RequestCounts counts, double toleratedTimeouts) {
        double timeouts = counts.share(counts.timeouts());
        return counts.share(counts.errors()) + (timeouts >= toleratedTimeouts ? timeouts : 0);
    }

    /// Returns the route's request counts for the last five minutes.
    public RequestCounts recentTotals(Instant now) {
        return totalOf(samplesSince(now.minus(RETENTION), hour));
    }

    /// Returns the request counts of each completed 15-second step since the first request of the last hour,
    /// oldest first.
    public List<RequestCounts> steps(Instant now) {
        NavigableMap<Long, RequestCounts> known = new TreeMap<>();
        hour.forEach(sample -> known.put(stepIndex(sample.at()), sample.counts()));
        long end = stepIndex(now);
        return LongStream.range(known.isEmpty() ? end : Math.max(known.firstKey(), end - STEPS_KEPT), end)
                .mapToObj(step -> known.getOrDefault(step, RequestCounts.NONE))
                .toList();
    }

    private static long stepIndex(Instant at) {
        return at.getEpochSecond() / STEP_SECONDS;
    }

    private static List<Sample> samplesSince(Instant start, List<Sample> samples) {
        return samples.stream()
                .filter(sample -> !sample.at().isBefore(start))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static List<Sample> last(int count, List<Sample> samples) {
        return samples.subList(Math.max(0, samples.size() - count), samples.size());
    }

    private static RequestCounts totalOf(List<Sample> samples) {
        return samples.stream().map(Sample::counts).reduce(RequestCounts.NONE, RequestCounts::plus);
    }
}
