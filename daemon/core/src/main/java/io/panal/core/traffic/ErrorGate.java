package io.panal.core.traffic;

import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.RequestCounts;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec.UpdateConfig;
import io.panal.api.model.Task;
import io.panal.api.reason.UpdateText;
import io.panal.core.agent.TrafficReport;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Fails a rolling update whose new tasks respond with far more 5xx than the old tasks; see
/// [Label#UPDATE_MAX_5XX].
public final class ErrorGate {
    /// The minimum time for which a rolling update monitors new tasks, if the update is set to fail on too many
    /// HTTP 5xx responses.
    private static final Duration MONITOR_MIN = Duration.ofSeconds(30);
    /// The shortest delay between the steps of a rolling update that has a limit on 5xx responses.
    private static final Duration DELAY_MIN = Duration.ofSeconds(20);
    /// The time for which errors must persist before an update fails. Longer than the interval between a node's
    /// reports, so that a single burst decides nothing.
    private static final Duration ERROR_DURATION_MIN = Duration.ofSeconds(8);

    /// The half-life of the exponentially decaying request counts from which a service's baseline error rate is
    /// computed.
    private static final double HALF_LIFE_MILLIS = 20_000;
    /// The minimum number of 5xx responses for failing a rolling update. Also the minimum number of requests that
    /// other nodes must have seen to overrule a single node's error report.
    private static final int SAMPLE_SIZE_MIN = 5;

    /// The 5xx rate of each service before an update, for comparison with the new tasks.
    ///
    /// Kept for every service with routes: the update itself may add the 5xx limit, and the old task may stop
    /// first.
    private final Map<Id<Service>, Baseline> baselines = new TreeMap<>();

    /// The request and error counts of the new tasks, for each service in a rolling update.
    private final Map<Id<Service>, Trial> trials = new TreeMap<>();

    /// The request and error counts of a service's old tasks, with exponential decay so that recent requests weigh
    /// more.
    private record Baseline(double requests, double errors, Instant at) {
        /// Updates a service's baseline request and error counts with the sample `next`. The earlier counts
        /// decay exponentially with the time that has passed.
        Baseline decayAndAdd(Baseline next) {
            double weight =
                    StrictMath.pow(0.5, Duration.between(at, next.at).abs().toMillis() / HALF_LIFE_MILLIS);
            return new Baseline(weight * requests + next.requests, weight * errors + next.errors, next.at);
        }
    }

    /// The HTTP request and error counts of the new tasks, which decide whether a rolling update fails for too
    /// many 5xx responses. The counts are kept separately for each node's proxy.
    private static final class Trial {
        /// The start time of the rolling update, which distinguishes the update from later updates.
        final Instant startedAt;
        /// Counts the HTTP requests and 5xx responses of a rolling update's new tasks, by the node whose proxy
        /// reported the counts.
        final Map<Id<Node>, RequestCounts> countsByNode = new TreeMap<>();
        /// The time at which the new tasks first exceeded the 5xx limit, if ever.
        Optional<Instant> firstExcessAt = Optional.empty();
        /// The error message once too many HTTP 5xx responses have failed the rolling update; empty until
        /// then.
        Optional<String> failure = Optional.empty();

        Trial(Instant startedAt) {
            this.startedAt = startedAt;
        }

        /// Adds up the request counts reported by the selected nodes.
        RequestCounts totalForNodes(Predicate<Id<Node>> isIncluded) {
            return countsByNode.entrySet().stream()
                    .filter(entry -> isIncluded.test(entry.getKey()))
                    .map(Map.Entry::getValue)
                    .reduce(RequestCounts.NONE, RequestCounts::plus);
        }
    }

    /// Returns the update config with a delay of at least 20 s and a monitor period of at least 30 s, if the
    /// service has routes and a 5xx limit. The error rate needs that time to show, between steps and after the
    /// last step.
    public static UpdateConfig withMinimumMonitorTime(UpdateConfig config, Service service, View view) {
        if (service.spec().settings().find(Label.UPDATE_MAX_5XX).isEmpty()
                || Routes.of(service.spec(), view).isEmpty()) {
            return config;
        }
        return config.withTimes(atLeast(DELAY_MIN, config.delay()), atLeast(MONITOR_MIN, config.monitor()));
    }

    /// Returns the configured duration, or `minimum` if the duration is shorter or unset.
    private static Duration atLeast(Duration minimum, Optional<Duration> configured) {
        return configured.filter(time -> time.compareTo(minimum) > 0).orElse(minimum);
    }

    /// Returns why the service's running update has exceeded the 5xx limit, as a phrase that continues "due to";
    /// empty if the update has not failed.
    public Optional<String> failure(Service service) {
        return trialOf(service).flatMap(trial -> trial.failure);
    }

    /// Returns the request statistics of the service's running update; ignores statistics of earlier updates.
    private Optional<Trial> trialOf(Service service) {
        return Optional.ofNullable(trials.get(service.id()))
                .filter(trial -> updatingSince(service).equals(Optional.of(trial.startedAt)));
    }

    /// Returns when the service's rolling update started; empty if no update is running.
    private static Optional<Instant> updatingSince(Service service) {
        return service.updateStatus()
                .filter(status -> status.state() == Service.UpdateState.UPDATING)
                .flatMap(Service.UpdateStatus::startedAt);
    }

    /// Records a node's HTTP request and error counts, to detect rolling updates that cause too many 5xx
    /// responses. The counts feed each service's baseline error rate, and the error rate of an update's new tasks.
    ///
    /// @return the services whose update has failed as a result of this report
    public List<Id<Service>> recordTraffic(Id<Node> node, TrafficReport report, View view, Instant now) {
        Map<Id<Service>, RequestCounts> ofNewTasks = new TreeMap<>();
        for (TrafficReport.OfTask entry : report.tasks()) {
            Optional<Task> task = view.tasks().find(entry.task());
            Optional<Service> service = task.map(Task::serviceId).flatMap(view.services()::find);
            RequestCounts counts = entry.counts();
            if (task.isEmpty() || service.isEmpty() || counts.requests() == 0) {
                continue;
            }
            boolean isCurrent =
                    task.get().origin().revision().equals(service.get().revision());
            boolean isUpdating = updatingSince(service.get()).isPresent();
            if (isCurrent && isUpdating) {
                ofNewTasks.merge(service.get().id(), counts, RequestCounts::plus);
            } else if (isUpdating || isCurrent != isPaused(service.get())) {
                // The tasks of a failed update must not raise the baseline for the next update.
                baselines.merge(
                        service.get().id(),
                        new Baseline((double) counts.requests(), (double) counts.errors(), now),
                        Baseline::decayAndAdd);
            }
        }
        List<Id<Service>> failed = new ArrayList<>();
        for (var entry : ofNewTasks.entrySet()) {
            Service service = view.services().require(entry.getKey());
            Trial trial = trialOf(service)
                    .orElseGet(() -> new Trial(updatingSince(service).orElseThrow()));
            trials.put(service.id(), trial);
            trial.countsByNode.merge(node, entry.getValue(), RequestCounts::plus);
            if (trial.failure.isEmpty() && exceedsErrorLimit(entry.getValue(), service)) {
                failIfErrorsPersist(trial, service, view, now);
                trial.failure.ifPresent(_ -> failed.add(service.id()));
            }
        }
        return failed;
    }

    /// Returns whether the service's rolling update is paused.
    private static boolean isPaused(Service service) {
        return service.updateStatus()
                .filter(status -> status.state() == Service.UpdateState.PAUSED)
                .isPresent();
    }

    /// Marks a rolling update as failed if the 5xx rate has been too high for long enough, unless other nodes'
    /// reports disagree.
    private void failIfErrorsPersist(Trial trial, Service service, View view, Instant now) {
        Instant firstBad = trial.firstExcessAt.orElse(now);
        trial.firstExcessAt = Optional.of(firstBad);
        RequestCounts all = trial.totalForNodes(_ -> true);
        if (!firstBad.plus(ERROR_DURATION_MIN).isAfter(now)
                && all.errors() >= SAMPLE_SIZE_MIN
                && exceedsErrorLimit(all, service)
                && !isContradicted(trial, service, view)) {
            trial.failure = Optional.of(UpdateText.MORE_ERRORS.format(
                    all.errors(), all.requests(), Math.round(100 * baselineErrorRate(service))));
        }
    }

    /// Returns whether one node's 5xx reports should not fail the update, because the other nodes report an
    /// acceptable rate. Examines the node that reports the most errors.
    ///
    /// Only a worker that does not run the service can be overruled. Without contrary reports, one node's report
    /// suffices, because a single proxy may get all requests.
    private boolean isContradicted(Trial trial, Service service, View view) {
        Id<Node> topReporter = Collections.max(
                        trial.countsByNode.entrySet(),
                        Comparator.comparingLong(entry -> entry.getValue().errors()))
                .getKey();
        RequestCounts others = trial.totalForNodes(node -> !node.equals(topReporter));
        return others.requests() >= SAMPLE_SIZE_MIN
                && !exceedsErrorLimit(others, service)
                && view.managers().stream().noneMatch(manager -> manager.id().equals(topReporter))
                && view.tasksOf(service.id()).stream()
                        .noneMatch(task -> task.isLive() && task.nodeId().equals(Optional.of(topReporter)));
    }

    /// Returns whether a rolling update's new tasks send too many 5xx responses compared with the old tasks. The
    /// increase must exceed both the configured limit and a margin for random noise. That margin depends on the
    /// old error rate, because frequent errors cause more random variation.
    private boolean exceedsErrorLimit(RequestCounts counts, Service service) {
        double old = baselineErrorRate(service);
        double increase = counts.share(counts.errors()) - old;
        return increase > Math.min(old, (1 - old) / 2)
                && service.spec()
                        .settings()
                        .find(Label.UPDATE_MAX_5XX)
                        .filter(allowed -> increase > allowed)
                        .isPresent();
    }

    /// Returns the fraction of 5xx responses of the service before the update; 0 if unknown.
    private double baselineErrorRate(Service service) {
        return Optional.ofNullable(baselines.get(service.id()))
                .map(old -> old.errors() / old.requests())
                .orElse(0.0);
    }

    /// Discards the HTTP 5xx statistics of removed services and finished rolling updates.
    public void evictStale(View view) {
        baselines.keySet().removeIf(id -> view.services().find(id).isEmpty());
        trials.keySet()
                .removeIf(id -> view.services().find(id).flatMap(this::trialOf).isEmpty());
    }
}
