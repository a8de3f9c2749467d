package io.panal.core.health;

import io.panal.api.model.Scaling;
import io.panal.api.model.Service;
import io.panal.core.manager.scaler.LoadHistory;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The autoscaling status of a service, as returned by `GET /panal/services/NAME/scaling`.
///
/// @param measure the metric: `requests` or `cpu`
/// @param load a description of the current load
/// @param steps the recent scaling steps, with times on the leader's clock
public record ScaleStatus(
        long min,
        long max,
        long count,
        String measure,
        String load,
        Instant at,
        LoadHistory history,
        List<Scaling.Step> steps,
        boolean stopped) {
    /// Builds a service's autoscaling status from the measured load; empty if the service has no scaling policy.
    public static Optional<ScaleStatus> of(Service service, LoadHistory measured, Observation observation) {
        LoadHistory history = service.spec().replicas() == 0 ? measured.asleepUntil(observation.now()) : measured;
        List<Scaling.Step> steps = service.scaling().orElse(Scaling.NONE).steps().stream()
                .map(step -> new Scaling.Step(observation.toWallClock(step.at()), step.count(), step.reason()))
                .toList();
        return service.spec()
                .scalePolicy()
                .map(policy -> new ScaleStatus(
                        policy.min(),
                        policy.max(),
                        service.spec().replicas(),
                        policy.measure().name().toLowerCase(Locale.ROOT),
                        policy.describe(history.load()),
                        observation.now(),
                        history,
                        steps,
                        service.isStopped()));
    }
}
