package io.panal.api.condition;

import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.api.condition.ServiceFacts.Trait;
import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// How far a service is from running all its tasks.
///
/// @param running the replicas that run or have finished successfully
/// @param finished those of them that have finished; 0 for a job
/// @param lacking the keys of the replicas that have tasks, but none that runs
/// @param keepsFailing whether the crash loop of a lacking replica is persistent
public record Progress(
        long running, long finished, long desired, List<String> lacking, Obstacle obstacle, boolean keepsFailing) {
    /// Why the remaining tasks will never run.
    public enum Obstacle {
        /// The tasks may still start.
        NONE,
        /// The update or the rollback is paused.
        PAUSED,
        /// A command that is meant to run once ends with status 0, and is restarted by the default policy.
        REPEATED,
        /// A task has failed, and the restart policy allows no other.
        GIVEN_UP;

        /// Returns the obstacle as the API writes it.
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Progress of(ServiceFacts service, long desired, List<Replica> replicas) {
        return service.has(Trait.JOB) ? ofJob(service, replicas) : ofService(service, desired, replicas);
    }

    private static Progress ofService(ServiceFacts service, long desired, List<Replica> replicas) {
        long running = 0;
        List<Replica> lacking = new ArrayList<>();
        Obstacle pause = service.isPaused() ? Obstacle.PAUSED : Obstacle.NONE;
        Obstacle obstacle = pause;
        for (Replica replica : replicas) {
            if (replica.isRunning() || replica.isFinished()) {
                running++;
            } else if (replica.isDesired()) {
                lacking.add(replica);
                obstacle = keepsCompleting(service, replica) ? Obstacle.REPEATED : obstacle;
            } else if (replica.hasFailed()) {
                lacking.add(replica);
                obstacle = obstacle == Obstacle.NONE && !awaitsUpdate(service, replica) ? Obstacle.GIVEN_UP : obstacle;
            }
        }
        if (running >= desired) {
            obstacle = service.has(Trait.ERROR_LIMIT) ? pause : Obstacle.NONE;
        }
        long finished = replicas.stream().filter(Replica::isFinished).count();
        return of(Math.min(running, desired), Math.min(finished, desired), desired, lacking, obstacle);
    }

    /// Counts a job's completions. A scheduled job runs later, and counts as done.
    private static Progress ofJob(ServiceFacts job, List<Replica> replicas) {
        if (job.has(Trait.SCHEDULED)) {
            return of(0, 0, 0, List.of(), Obstacle.NONE);
        }
        List<Replica> lacking = replicas.stream()
                .filter(replica -> replica.tasks().stream().noneMatch(TaskFacts::isComplete))
                .toList();
        long desired = job.has(Trait.GLOBAL) ? replicas.size() : job.desired();
        int completed = replicas.size() - lacking.size();
        boolean isOver = completed < desired
                && lacking.stream()
                        .anyMatch(replica -> replica.tasks().stream()
                                .allMatch(task -> task.state().isTerminal()));
        return of(completed, 0, desired, lacking, isOver ? Obstacle.GIVEN_UP : Obstacle.NONE);
    }

    private static Progress of(long running, long finished, long desired, List<Replica> lacking, Obstacle obstacle) {
        boolean keepsFailing = lacking.stream()
                .anyMatch(replica -> CrashLoop.isPersistent(replica.crashes())
                        && replica.tasks().stream().anyMatch(TaskFacts::hasFailed));
        return new Progress(
                running, finished, desired, lacking.stream().map(Replica::key).toList(), obstacle, keepsFailing);
    }

    /// Returns whether the last two tasks ended with status 0, where compose would run the command once. One exit
    /// is not enough, because some programs exit once after their setup.
    private static boolean keepsCompleting(ServiceFacts service, Replica replica) {
        long completions = replica.tasks().stream()
                .filter(task -> task.state().isTerminal())
                .takeWhile(TaskFacts::isComplete)
                .count();
        return !service.has(Trait.RESTART_POLICY) && CrashLoop.isLoop((int) completions);
    }

    /// Returns whether the update has yet to act on the replica's task: one that is left from an earlier attempt at
    /// the spec, or one that was rejected, as for an image that the old task's node could not pull.
    private static boolean awaitsUpdate(ServiceFacts service, Replica replica) {
        TaskFacts task = replica.head();
        return service.hasUpdateState(Service.UpdateState.UPDATING)
                && (task.state() == TaskState.REJECTED
                        || task.createdAt()
                                .isBefore(service.update().orElseThrow().startedAt()));
    }
}
