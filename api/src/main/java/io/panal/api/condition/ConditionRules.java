package io.panal.api.condition;

import io.panal.api.condition.ServiceCondition.Failures;
import io.panal.api.condition.ServiceCondition.State;
import io.panal.api.condition.ServiceFacts.Trait;
import io.panal.api.condition.TaskFacts.NodeState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds the [ServiceCondition] of one service at one time.
record ConditionRules(ServiceFacts service, List<Replica> replicas, Instant now) {
    /// The time for which a failure is still shown although the service has recovered.
    private static final Duration FAILURE_RETENTION = Duration.ofMinutes(10);

    /// A service's first tasks appear within this time, so a later oldest task shows that tasks were deleted.
    private static final Duration FIRST_TASK_WINDOW = Duration.ofSeconds(2);

    ServiceCondition judge() {
        long desired = countDesired();
        long running = count(Replica::isRunning);
        long completed =
                service.has(Trait.JOB) ? count(replica -> replica.head().isComplete()) : 0;
        boolean isLacking = (service.has(Trait.JOB) ? completed : running) < desired;
        List<String> looping =
                replicas.stream().filter(Replica::isLooping).map(Replica::key).toList();
        State state = service.has(Trait.JOB) ? findJobState(desired, isLacking) : findState(desired, isLacking);
        long expected =
                service.has(Trait.GLOBAL) ? Math.max(service.desired(), count(Replica::isDesired)) : service.desired();
        List<Replica> current = replicas.stream()
                .flatMap(replica -> replica.findCurrent().stream())
                .toList();
        return new ServiceCondition(
                looping.isEmpty() ? state : State.CRASHING,
                desired,
                running,
                completed,
                replicas.stream()
                        .flatMap(replica -> findFailures(replica, isLacking).stream())
                        .reduce(Failures::merge),
                looping,
                Progress.of(service, expected, replicas),
                Progress.of(service, expected, current));
    }

    private long countDesired() {
        return service.has(Trait.GLOBAL)
                ? count(replica -> replica.isDesired()
                        || replica.isGivenUp()
                        || (!service.has(Trait.JOB) && replica.head().node() == NodeState.DOWN))
                : service.desired();
    }

    private long count(Predicate<Replica> filter) {
        return replicas.stream().filter(filter).count();
    }

    private boolean hasAny(Predicate<Replica> filter) {
        return replicas.stream().anyMatch(filter);
    }

    private boolean isBlocked() {
        return hasAny(replica -> replica.head().isBlocked());
    }

    private State findState(long desired, boolean isLacking) {
        if (!service.has(Trait.GLOBAL) && desired == 0) {
            return service.has(Trait.ASLEEP) ? State.ASLEEP : State.STOPPED;
        }
        if (service.isPaused()) {
            return State.PAUSED;
        }
        if (service.isUpdating()) {
            return isBlocked() ? State.WAITING : State.UPDATING;
        }
        if (desired > 0 && !isLacking) {
            return State.HEALTHY;
        }
        if (desired == 0 || isBlocked()) {
            return State.WAITING;
        }
        // Before there were jobs, people ran a command once with a restart policy of `none` or `on-failure`.
        if (count(Replica::isGivenUp) >= desired && !hasAny(Replica::isDesired)) {
            return hasAny(replica -> replica.head().hasFailed()) ? State.FAILED : State.COMPLETED;
        }
        return hasAny(replica -> !replica.isRunning() && hasLostTask(replica)) ? State.DEGRADED : State.STARTING;
    }

    /// Returns whether one of the two newest tasks has ended by itself, or lost its node.
    private static boolean hasLostTask(Replica replica) {
        return replica.tasks().stream()
                .limit(2)
                .anyMatch(task -> task.hasEndedByItself() || task.node() != NodeState.UP);
    }

    private State findJobState(long desired, boolean isLacking) {
        if (hasAny(Replica::hasFailed)) {
            return State.FAILED;
        }
        if (isBlocked()) {
            return State.WAITING;
        }
        List<TaskFacts> heads = replicas.stream()
                .map(Replica::head)
                .filter(TaskFacts::isDesired)
                .toList();
        if (heads.stream().anyMatch(task -> !task.state().isTerminal() && task.node() != NodeState.UP)) {
            return State.DEGRADED;
        }
        if (service.has(Trait.SCHEDULED) && heads.stream().allMatch(TaskFacts::isComplete)) {
            return State.SCHEDULED;
        }
        if (desired == 0 && service.has(Trait.GLOBAL)) {
            return State.WAITING;
        }
        return isLacking ? State.RUNNING : State.COMPLETED;
    }

    /// Summarizes one replica's crash loop or recent failures.
    ///
    /// @param isLacking whether the service has too few tasks, so that old failures count too
    private Optional<Failures> findFailures(Replica replica, boolean isLacking) {
        boolean isUnrecovered = isLacking && replica.isGivenUp();
        List<TaskFacts> failed = replica.isLooping()
                ? replica.crashedTasks()
                : replica.tasks().stream()
                        .filter(task -> task.hasFailed()
                                && (isUnrecovered
                                        || task.since().plus(FAILURE_RETENTION).isAfter(now)))
                        .toList();
        if (failed.isEmpty() && !replica.isLooping()) {
            return Optional.empty();
        }
        TaskFacts oldest = replica.tasks().getLast();
        boolean isTruncated = failed.contains(oldest)
                && oldest.createdAt().isAfter(service.beganAt().plus(FIRST_TASK_WINDOW));
        boolean isExact = replica.isCounted() && CrashLoop.isLoop(replica.crashes());
        Optional<TaskFacts> last = failed.stream().max(Comparator.comparing(TaskFacts::since));
        return Optional.of(new Failures(
                Math.max(failed.size(), isExact ? replica.crashes() : 0),
                isTruncated && !isExact,
                last.map(TaskFacts::since).orElse(replica.head().createdAt()),
                last.map(TaskFacts::id).orElse("")));
    }
}
