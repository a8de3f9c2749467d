package io.panal.core.traffic;

import io.panal.api.model.RequestCounts;
import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import io.panal.api.reason.RouteText;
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

/// The request statistics and failure state of an HTTP route, as reported to this leader. Times use the same clock
/// as the cluster state's timestamps.
///
/// @param hour the last hour's 15-second intervals that had requests, oldest first
/// @param recent the latest samples that had requests; skipping empty samples evaluates a quiet route over a
///     longer time
public record RouteHistory(RequestCounts total, List<Sample> hour, List<Sample> recent, Optional<Failure> failure) {
    /// The history of a route that has had no requests.
    static final RouteHistory NONE = new RouteHistory(RequestCounts.NONE, List.of(), List.of(), Optional.empty());

    /// The width of a time bucket in a route's request history.
    private static final int STEP_SECONDS = 15;
    /// The number of 15-second buckets in a route's request history, which covers an hour.
    private static final int STEPS_KEPT = 240;

    /// The number of recent 5-second samples kept for detecting a failing route.
    private static final int TICKS_KEPT = 12;
    /// The minimum number of recent samples that must show a high error rate before a route counts as failing.
    private static final int BAD_TICKS_MIN = 5;
    /// The number of latest samples whose combined error rate decides whether a failing route has recovered.
    private static final int TICKS_OF_RECOVERY = 5;
    /// The time for which errors must persist before a route counts as failing.
    private static final Duration FAILURE_DURATION_MIN = Duration.ofSeconds(25);
    /// The time window of the recent requests used for failure detection and recent totals.
    private static final Duration RETENTION = Duration.ofMinutes(5);
    /// The assumed delay from the end of a request until the leader's statistics include the request.
    private static final Duration REPORT_DELAY = Duration.ofSeconds(10);
    /// The time without new errors after which a failing HTTPS route counts as recovered. Exceeds a minute, so
    /// that errors from a monitor that polls once a minute count as one continuous failure.
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(75);

    /// The fewest failed requests that mark a route as failing, unless the error rate is critical.
    private static final int FAILED_REQUESTS_MIN = 10;
    /// The error rate threshold for an HTTP route, as a fraction of all requests. A rate at or above this value
    /// counts as too high.
    private static final double BAD_SHARE = 0.1;
    /// The error rate at or above which a failing route is reported as critical.
    private static final double CRITICAL_SHARE = 0.5;
    /// The fraction of a route's requests that clients may abandon before the timeouts count as failures. Some
    /// tolerance is needed, because some clients always disconnect.
    private static final double TOLERATED_TIMEOUT_SHARE = 0.25;

    /// The fraction of requests that clients may abandon before a long-polling route counts as failing. The limit
    /// is high because such clients often disconnect.
    private static final double TOLERATED_LONG_POLL_TIMEOUT_SHARE = 0.9;

    /// The request counts of a route for the interval that ends at `at`.
    public record Sample(Instant at, RequestCounts counts) {}

    /// An ongoing period in which too many requests to a route fail.
    ///
    /// @param last the time of the last report that confirmed the failure
    /// @param counts the most recent requests up to that time
    public record Failure(Instant since, Instant last, RequestCounts counts, boolean isCritical) {
        /// States how many recent requests got a 5xx status or timed out, whichever is more frequent.
        public String describe() {
            return counts.errors() >= counts.timeouts()
                    ? RouteText.RESPONSES_FAILED.format(counts.errors(), counts.requests())
                    : RouteText.RESPONSES_MISSING.format(counts.timeouts(), counts.requests());
        }
    }

    public RouteHistory {
        hour = List.copyOf(hour);
        recent = List.copyOf(recent);
    }

    /// Returns the history with the latest sampling interval's requests added, and the route's failure state
    /// updated.
    ///
    /// @param counts the requests since the last sample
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

    /// Returns the route's request history without the failures from before the running tasks started. Otherwise
    /// an outage would still be reported after new tasks have ended the outage.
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

    /// Returns the history with the route marked healthy, and the samples for failure detection cleared.
    RouteHistory withoutFailure() {
        return new RouteHistory(total, hour, List.of(), Optional.empty());
    }

    /// Decides from the recent error rate whether the HTTPS route is failing, and returns the updated history.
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

    /// Returns the fraction of a route's requests that failed. Client timeouts count as failures only if the
    /// fraction of timeouts is at least `toleratedTimeouts`.
    private static double failedShare(RequestCounts counts, double toleratedTimeouts) {
        double timeouts = counts.share(counts.timeouts());
        return counts.share(counts.errors()) + (timeouts >= toleratedTimeouts ? timeouts : 0);
    }

    /// Returns the route's request counts for the last five minutes.
    public RequestCounts recentTotals(Instant now) {
        return totalOf(samplesSince(now.minus(RETENTION), hour));
    }

    /// Returns the route's request counts for the last hour, as a time series of completed 15-second intervals,
    /// oldest first. The series starts at the first request in that hour.
    public List<RequestCounts> steps(Instant now) {
        NavigableMap<Long, RequestCounts> known = new TreeMap<>();
        hour.forEach(sample -> known.put(stepIndex(sample.at()), sample.counts()));
        long end = stepIndex(now);
        return LongStream.range(known.isEmpty() ? end : Math.max(known.firstKey(), end - STEPS_KEPT), end)
                .mapToObj(step -> known.getOrDefault(step, RequestCounts.NONE))
                .toList();
    }

    /// Returns the number of the 15-second bucket that contains the time, counted from the Unix epoch.
    private static long stepIndex(Instant at) {
        return at.getEpochSecond() / STEP_SECONDS;
    }

    /// Returns a modifiable list of the samples at or after `start`.
    private static List<Sample> samplesSince(Instant start, List<Sample> samples) {
        return samples.stream()
                .filter(sample -> !sample.at().isBefore(start))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /// Returns the newest samples, at most `count`.
    private static List<Sample> last(int count, List<Sample> samples) {
        return samples.subList(Math.max(0, samples.size() - count), samples.size());
    }

    /// Adds up the request counts of the samples.
    private static RequestCounts totalOf(List<Sample> samples) {
        return samples.stream().map(Sample::counts).reduce(RequestCounts.NONE, RequestCounts::plus);
    }
}
