package io.panal.core.traffic;

import io.panal.core.agent.TrafficReport;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Node;
import io.panal.core.model.RequestCounts;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec.UpdateConfig;
import io.panal.core.model.Task;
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
    private static final Duration MONITOR_MIN = Duration.ofSeconds(30);
    private static final Duration DELAY_MIN = Duration.ofSeconds(20);
    /// The time for which errors must persist before an update fails. Longer than the interval between a node's
    /// reports, so that a single burst decides nothing.
    private static final Duration ERROR_DURATION_MIN = Duration.ofSeconds(8);

    private static final double HALF_LIFE_MILLIS = 20_000;
    private static final int SAMPLE_SIZE_MIN = 5;

    /// The error rate of each service before an update. Kept for every service with routes, because the update may
    /// add the label, and the old task may stop first.
    private final Map<Id<Service>, Baseline> baselines = new TreeMap<>();

    private final Map<Id<Service>, Trial> trials = new TreeMap<>();

    /// The request and error counts of a service's old tasks, with exponential decay so that recent requests weigh
    /// more.
    private record Baseline(double requests, double errors, Instant at) {
        Baseline decayAndAdd(Baseline next) {
            double weight =
                    StrictMath.pow(0.5, Duration.between(at, next.at).abs().toMillis() / HALF_LIFE_MILLIS);
            return new Baseline(weight * requests + next.requests, weight * errors + next.errors, next.at);
        }
    }

    /// The request outcomes of the new tasks during an update, by the node whose proxy has reported the requests.
    private static final class Trial {
        final Instant startedAt;
        final Map<Id<Node>, RequestCounts> countsByNode = new TreeMap<>();
        Optional<Instant> firstExcessAt = Optional.empty();
        Optional<String> failure = Optional.empty();

        Trial(Instant startedAt) {
            this.startedAt = startedAt;
        }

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

    private static Duration atLeast(Duration minimum, Optional<Duration> configured) {
        return configured.filter(time -> time.compareTo(minimum) > 0).orElse(minimum);
    }

    /// Returns why the service's running update has exceeded the 5xx limit, as a phrase that continues "due to";
    /// empty if the update has not failed.
    public Optional<String> failure(Service service) {
        return trialOf(service).flatMap(trial -> trial.failure);
    }

    private Optional<Trial> trialOf(Service service) {
        return Optional.ofNullable(trials.get(service.id()))
                .filter(trial -> updatingSince(service).equals(Optional.of(trial.startedAt)));
    }

    private static Optional<Instant> updatingSince(Service service) {
        return service.updateStatus()
                .filter(status -> status.state() == Service.UpdateState.UPDATING)
                .flatMap(Service.UpdateStatus::startedAt);
    }

    /// Adds a node's request counts to the baselines and to the running updates.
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

    private static boolean isPaused(Service service) {
        return service.updateStatus()
                .filter(status -> status.state() == Service.UpdateState.PAUSED)
                .isPresent();
    }

    private void failIfErrorsPersist(Trial trial, Service service, View view, Instant now) {
        Instant firstBad = trial.firstExcessAt.orElse(now);
        trial.firstExcessAt = Optional.of(firstBad);
        RequestCounts all = trial.totalForNodes(_ -> true);
        if (!firstBad.plus(ERROR_DURATION_MIN).isAfter(now)
                && all.errors() >= SAMPLE_SIZE_MIN
                && exceedsErrorLimit(all, service)
                && !isContradicted(trial, service, view)) {
            trial.failure = Optional.of("5xx from the new tasks for %d of %d requests, and from the old ones for %d%%"
                    .formatted(all.errors(), all.requests(), Math.round(100 * baselineErrorRate(service))));
        }
    }

    /// Returns whether the other nodes' counts overrule the node that reports the most errors.
    ///
    /// A single worker's proxy may get all requests, so a single report can suffice. Only a worker that does not
    /// run the service can be overruled.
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

    /// Returns whether the 5xx rate exceeds the baseline by more than both the label's limit and a noise margin.
    /// The more the old tasks failed, the more two samples differ by chance.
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

    private double baselineErrorRate(Service service) {
        return Optional.ofNullable(baselines.get(service.id()))
                .map(old -> old.errors() / old.requests())
                .orElse(0.0);
    }

    /// Discards the statistics of removed services and finished updates.
    public void evictStale(View view) {
        baselines.keySet().removeIf(id -> view.services().find(id).isEmpty());
        trials.keySet()
                .removeIf(id -> view.services().find(id).flatMap(this::trialOf).isEmpty());
    }
}
