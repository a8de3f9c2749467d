package io.panal.api.condition;

import io.panal.api.model.Service;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/// What the condition of a service depends on beside its tasks.
///
/// @param desired the replicas or a job's completions. In a global mode, the number of tasks that the swarm is known
///     to desire; 0 leaves it to the tasks
/// @param beganAt the time at which the service was created, or a job's last run began
public record ServiceFacts(Set<Trait> traits, long desired, Optional<Update> update, Instant beganAt) {
    /// A property of the service's spec or state.
    public enum Trait {
        /// Has a task on each node.
        GLOBAL,
        /// Runs to completion.
        JOB,
        /// Is a job with a schedule.
        SCHEDULED,
        /// Has no task until there is load.
        ASLEEP,
        /// Names a restart policy, and so is restarted on purpose.
        RESTART_POLICY,
        /// Can fail an update by responses with 5xx, while its tasks run.
        ERROR_LIMIT
    }

    /// The last update or rollback.
    public record Update(Service.UpdateState state, Instant startedAt) {}

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean isPaused() {
        return hasUpdateState(Service.UpdateState.PAUSED) || hasUpdateState(Service.UpdateState.ROLLBACK_PAUSED);
    }

    boolean isUpdating() {
        return hasUpdateState(Service.UpdateState.UPDATING) || hasUpdateState(Service.UpdateState.ROLLBACK_STARTED);
    }

    boolean hasUpdateState(Service.UpdateState state) {
        return update.isPresent() && update.get().state() == state;
    }
}
