package io.panal.api.condition;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// How a service is, as a manager sends it in the field `Condition`.
///
/// @param desired the replicas or a job's completions. Unlike in `service ls`, a global service still counts a task
///     on a node that is down, and one that is no longer restarted: the loss would otherwise show as `2/2`
/// @param completed the completions of a job; 0 for other services
/// @param looping the keys of the replicas that are in a crash loop
/// @param serving the progress of all tasks, also those that an update has not replaced yet
/// @param current the progress of the tasks that have the present spec
public record ServiceCondition(
        State state,
        long desired,
        long running,
        long completed,
        Optional<Failures> failures,
        List<String> looping,
        Progress serving,
        Progress current) {
    /// The condition in one word.
    public enum State {
        /// All desired tasks of the service are running.
        HEALTHY,
        /// Some tasks are not running yet, and none was lost.
        STARTING,
        /// A rolling update or a rollback is in progress.
        UPDATING,
        /// A rolling update or a rollback is paused.
        PAUSED,
        /// The service lacks tasks, because tasks have exited or nodes are down.
        DEGRADED,
        /// A task cannot be scheduled, for lack of a suitable node or a required service.
        WAITING,
        /// At least one replica is in a crash loop.
        CRASHING,
        /// The service is scaled to zero replicas.
        STOPPED,
        /// An autoscaled service has zero replicas until there is load.
        ASLEEP,
        /// A job has not reached the desired number of completions yet.
        RUNNING,
        /// A job, or a service without restarts, has finished successfully.
        COMPLETED,
        /// A task has failed, and the restart policy allows no replacement.
        FAILED,
        /// A cron job is waiting for the next run.
        SCHEDULED;

        /// Returns the state as the API writes it.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The failures of the last ten minutes, and older ones from which the service has not recovered.
    ///
    /// @param isAtLeast whether the swarm may have deleted further tasks that failed
    /// @param at the time of the latest failure
    /// @param task the ID of the latest failed task; empty if the swarm has deleted it
    public record Failures(long count, boolean isAtLeast, Instant at, String task) {
        Failures merge(Failures other) {
            Failures later = at.isAfter(other.at) ? this : other;
            return new Failures(count + other.count, isAtLeast || other.isAtLeast, later.at, later.task);
        }
    }

    /// Applies the rules to a service.
    ///
    /// @param replicas the replicas, without tasks that are being removed or belong to a job's earlier runs
    public static ServiceCondition of(ServiceFacts service, Collection<Replica> replicas, Instant now) {
        return new ConditionRules(
                        service, replicas.stream().sorted(Replica.BY_KEY).toList(), now)
                .judge();
    }
}
