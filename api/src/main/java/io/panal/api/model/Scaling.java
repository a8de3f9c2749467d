package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.reason.RequestText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The autoscaling state and history of a service with a [ScalePolicy].
///
/// @param baseVersion the version since which only the leader has changed the service, so that a client's update
///     based on that version loses nothing; 0 if a user made the last change
/// @param steps the last scaling steps, oldest first
/// @param overload the start of an overload, with the task count needed at first; present while the load needs
///     more than `max`
/// @param isStopped whether a user has scaled the service to zero, in which case no request wakes the service
public record Scaling(
        long baseVersion,
        List<Step> steps,
        Optional<Step> overload,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean isStopped) {
    /// The state of a service that has never been autoscaled.
    public static final Scaling NONE = new Scaling(0, List.of(), Optional.empty(), false);
    /// The number of replica count changes kept in a service's autoscaling history.
    private static final int STEPS_KEPT = 10;

    /// A change of the replica count in a service's autoscaling history.
    ///
    /// @param reason the explanation, such as `46 open requests, 20 for each task: 3`
    public record Step(Instant at, long count, String reason) {}

    public Scaling {
        steps = List.copyOf(steps);
    }

    /// Returns a copy with a replica count change appended to the history of the last ten changes. Clears the
    /// overload and the stopped-by-user flag.
    public Scaling withStep(Step step) {
        return new Scaling(
                baseVersion,
                Stream.concat(steps.stream().skip(steps.size() < STEPS_KEPT ? 0 : 1), Stream.of(step))
                        .toList(),
                Optional.empty(),
                false);
    }

    /// Returns a copy that records that the load needs more than the maximum of tasks; empty clears the record.
    public Scaling withOverload(Optional<Step> next) {
        return new Scaling(baseVersion, steps, next, isStopped);
    }

    /// Returns a copy that records where the autoscaler's uninterrupted series of changes began. All changes after
    /// the service version `version` came from the autoscaler. The value is 0 after a user's change.
    Scaling withBaseVersion(long version) {
        return new Scaling(version, steps, overload, isStopped);
    }

    /// Returns a copy that records a user's stop of the service (count 0) or restart (any other count).
    Scaling withManualCount(long count, Instant now) {
        var step = new Step(
                now,
                count,
                count == 0 ? RequestText.STOPPED_BY_USER.format() : RequestText.STARTED_BY_USER.format(count));
        return new Scaling(0, withStep(step).steps, Optional.empty(), count == 0);
    }
}
