package io.panal.core.manager.orchestrator;

import io.panal.api.model.Service;
import io.panal.api.model.Service.JobStatus;
import io.panal.api.model.ServiceExtensions.Missed;
import io.panal.api.model.ServiceExtensions.Schedule;
import io.panal.api.model.Task;
import io.panal.api.schedule.Cron;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Starts the iterations of scheduled jobs at the cron times, by the leader's clock.
///
/// The cluster state records the time up to which scheduled runs were handled, so that a new leader neither skips
/// nor repeats a run.
final class Schedules {
    /// The threshold for treating a backward clock jump as a correction, as in cron(8). After a smaller jump, no
    /// run is repeated. After a larger jump, the clock was wrong, and the new time counts.
    private static final Duration CLOCK_CORRECTION = Duration.ofHours(3);

    /// The maximum delay after the scheduled time before a job's run counts as missed.
    private static final Duration START_TOLERANCE = Duration.ofMinutes(1);

    /// Limits the overlapping runs of a scheduled job, because a job whose runs never end would fill the cluster.
    private static final long CONCURRENT_RUNS_MAX = 10;

    private Schedules() {}

    /// Plans a new run of a cron job if a scheduled time has passed, and requests a recheck at the next scheduled
    /// time.
    static Plan reconcile(Service service, Turn turn) {
        Optional<Schedule> schedule = service.spec().extensions().schedule();
        Optional<Cron> times = service.spec().settings().jobSchedule();
        if (schedule.isEmpty() || times.isEmpty() || service.jobStatus().isEmpty()) {
            return Plan.NOTHING;
        }
        Cron cron = times.get();
        Plan.Builder plan = turn.newPlan();
        Instant wallTime = turn.wallTime();
        JobStatus status = service.jobStatus().get();
        Instant handledUntil = status.settledUntil()
                .filter(until -> !until.isAfter(wallTime.plus(CLOCK_CORRECTION)))
                .orElse(wallTime);
        boolean isDue =
                cron.next(handledUntil).filter(time -> !time.isAfter(wallTime)).isPresent();
        boolean isUnsettled = !status.settledUntil().equals(Optional.of(handledUntil));
        if ((isDue || isUnsettled) && plan.hasRoom()) {
            boolean isLate = cron.next(wallTime.minus(START_TOLERANCE))
                    .filter(time -> !time.isAfter(wallTime))
                    .isEmpty();
            boolean begins = isDue && !isSkipped(schedule.get(), isLate, service, turn);
            JobStatus next = status.withSettledUntil(wallTime);
            plan.put(service.withJobStatus(begins ? next.withNextIteration(turn.now()) : next));
        }
        cron.next(wallTime).ifPresent(time -> plan.recheckAt(turn.wakeTimeFor(time)));
        return plan.build();
    }

    /// Returns true if a due run must be skipped, under the schedule's policies for missed and overlapping runs.
    private static boolean isSkipped(Schedule schedule, boolean isLate, Service service, Turn turn) {
        if (isLate && schedule.missedRunPolicy() == Missed.SKIP) {
            return true;
        }
        return switch (schedule.overlapPolicy()) {
            case REPLACE -> false;
            case FORBID -> Jobs.isUnderWay(service, turn.view());
            case ALLOW ->
                turn.view().tasksOf(service.id()).stream()
                                .filter(Task::isLive)
                                .map(task -> task.origin().jobIteration())
                                .distinct()
                                .count()
                        >= CONCURRENT_RUNS_MAX;
        };
    }
}
