package io.panal.core.health;

import io.panal.core.manager.scaler.LoadHistory;
import io.panal.core.model.Scaling;
import io.panal.core.model.Service;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// How a service scales; the answer to `GET /panal/services/NAME/scaling`.
///
/// @param measure `requests` or `cpu`
/// @param load the present load, in words
/// @param steps the steps, with the times of the leader's clock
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
    /// @return empty if the service does not scale by load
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
