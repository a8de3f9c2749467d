package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the leader has done to a service with a [ScalePolicy].
///
/// @param baseVersion since this version only the leader has changed the service, so a client's update that is
///     based on it loses nothing; 0 if a user has made the last change
/// @param steps the last steps, oldest first
/// @param overload present while the load needs more than `max`; its count is what was needed at first
/// @param isStopped whether a user has scaled it to zero; no request wakes it then
public record Scaling(
        long baseVersion,
        List<Step> steps,
        Optional<Step> overload,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isStopped) {
    public static final Scaling NONE = new Scaling(0, List.of(), Optional.empty(), false);
    private static final int STEPS_KEPT = 10;

    /// @param reason such as `46 open requests, 20 for each task: 3`
    public record Step(Instant at, long count, String reason) {}

    public Scaling {
        steps = List.copyOf(steps);
    }

    public Scaling withStep(Step step) {
        return new Scaling(
                baseVersion,
                Stream.concat(steps.stream().skip(steps.size() < STEPS_KEPT ? 0 : 1), Stream.of(step))
                        .toList(),
                Optional.empty(),
                false);
    }

    public Scaling withOverload(Optional<Step> next) {
        return new Scaling(baseVersion, steps, next, isStopped);
    }

    Scaling withBaseVersion(long version) {
        return new Scaling(version, steps, overload, isStopped);
    }

    /// A user has stopped the service with the count 0, or started it with another.
    Scaling withManualCount(long count, Instant now) {
        var step = new Step(now, count, count == 0 ? "a user has stopped it: 0" : "a user has started it: " + count);
        return new Scaling(0, withStep(step).steps, Optional.empty(), count == 0);
    }
}
