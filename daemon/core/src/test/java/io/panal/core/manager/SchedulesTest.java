package io.panal.core.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.turn.Limits;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies that jobs with a cron schedule run at the scheduled times. The fake cluster's clock starts at
/// midnight.
class SchedulesTest {
    private static final String JOB_MODE = "{\"ReplicatedJob\": {\"MaxConcurrent\": 1, \"TotalCompletions\": 1}}";

    private final FakeCluster cluster = FakeCluster.of(0);

    private static ServiceSpec job(String image, String schedule) {
        return job(image, schedule, JOB_MODE, 0);
    }

    private static ServiceSpec job(String image, String schedule, String mode, int force) {
        String json = """
                {"Name": "job", "Labels": {"io.panal.schedule": %s}, "Mode": %s,
                 "TaskTemplate": {"ContainerSpec": {"Image": "%s"}, "RestartPolicy": {"Condition": "none"},
                                  "ForceUpdate": %d}}
                """.formatted(Codec.JSON.tree(schedule), mode, image, force);
        return Codec.JSON.read(json.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }

    private long startedRunCount(Id<Service> job) {
        return cluster.service(job).jobStatus().orElseThrow().jobIteration();
    }

    private long activeRunCount(Id<Service> job) {
        return cluster.liveTasks(job).stream()
                .map(task -> task.origin().jobIteration())
                .distinct()
                .count();
    }

    @Test
    void aJobRunsOnScheduleAndKeepsItsLastRunsAsHistory() {
        Id<Service> job = cluster.create(job("done:1", "{\"cron\":\"*/10 * * * *\"}"));
        cluster.advance(Duration.ofMinutes(9));
        assertThat(cluster.view.tasksOf(job)).isEmpty();

        cluster.advance(Duration.ofMinutes(2));
        assertThat(cluster.view.tasksOf(job))
                .singleElement()
                .matches(task -> task.status().state() == TaskState.COMPLETE);
        cluster.changeLeader();
        cluster.advance(Duration.ofMinutes(70));

        assertThat(startedRunCount(job)).isEqualTo(8);
        assertThat(cluster.view.tasksOf(job))
                .extracting(task -> task.origin().jobIteration())
                .containsExactlyInAnyOrder(4L, 5L, 6L, 7L, 8L);
    }

    @Test
    void anOldRunThatIsDeletedInSeveralBatchesDoesNotRunAgain() {
        FakeCluster small = FakeCluster.of(0, new Manager(Limits.DEFAULT.withBatchChanges(3)));
        Id<Service> job = small.create(job(
                "done:1",
                "{\"cron\":\"* * * * *\",\"overlap\":\"allow\"}",
                "{\"ReplicatedJob\": {\"MaxConcurrent\": 8, \"TotalCompletions\": 8}}",
                0));
        Set<Id<Task>> created = new TreeSet<>();
        small.onCommit = view -> {
            view.tasksOf(job).forEach(task -> created.add(task.id()));
            assertThat(created).hasSizeLessThanOrEqualTo(7 * 8);
        };

        small.advance(Duration.ofSeconds(7 * 60 + 30));

        assertThat(created).hasSize(7 * 8);
        assertThat(small.view.tasksOf(job)).hasSize(5 * 8);
    }

    @Test
    void aGlobalJobRunsOnEachNode() {
        FakeCluster three = FakeCluster.of(2);
        Id<Service> job = three.create(job("done:1", "{\"cron\":\"@hourly\"}", "{\"GlobalJob\": {}}", 0));
        three.advance(Duration.ofMinutes(121));
        assertThat(three.view.tasksOf(job))
                .hasSize(6)
                .allMatch(task -> task.status().state() == TaskState.COMPLETE);
    }

    @ParameterizedTest(name = "{0}: {1} runs begun, {2} going on")
    @CsvSource({"allow, 5, 5", "forbid, 1, 1", "replace, 5, 1"})
    void aJobThatRunsLongerThanItsPeriodFollowsItsOverlapPolicy(String overlap, int begun, int live) {
        Id<Service> job =
                cluster.create(job("web:1", "{\"cron\":\"* * * * *\",\"overlap\":\"%s\"}".formatted(overlap)));
        cluster.advance(Duration.ofSeconds(310));
        assertThat(startedRunCount(job)).isEqualTo(begun);
        assertThat(activeRunCount(job)).isEqualTo(live);
        assertThat(cluster.runningTasks(job)).hasSize(live);
    }

    @Test
    void aJobThatNeverEndsDoesNotFillTheCluster() {
        Id<Service> job = cluster.create(job("web:1", "{\"cron\":\"* * * * *\",\"overlap\":\"allow\"}"));
        cluster.advance(Duration.ofMinutes(14));
        assertThat(activeRunCount(job)).isEqualTo(10);
    }

    @ParameterizedTest(name = "missed {0}: {1} runs")
    @CsvSource({"run-once, 2", "skip, 1"})
    void runsMissedWithoutALeaderAreCaughtUpOnceOrSkipped(String missed, int runs) {
        Id<Service> job = cluster.create(job("done:1", "{\"cron\":\"0 * * * *\",\"missed\":\"%s\"}".formatted(missed)));
        cluster.advance(Duration.ofMinutes(61));

        cluster.now = cluster.now.plus(Duration.ofMinutes(200));
        cluster.changeLeader();
        cluster.advance(Duration.ofMinutes(1));

        assertThat(startedRunCount(job)).isEqualTo(runs);
        cluster.advance(Duration.ofMinutes(40));
        assertThat(startedRunCount(job)).isEqualTo(runs + 1);
    }

    /// Verifies that a clock jump across a scheduled time neither skips nor repeats the run. The job runs at one
    /// o'clock, and the clock jumps twenty minutes before or after that time.
    @ParameterizedTest(name = "at {0} min by {1} min: {2} runs, {3} after another hour")
    @CsvSource({
        "40,  30, 1, 2", // forward past the run: the job runs immediately
        "80, -30, 1, 1", // back to before the run: it is not repeated
        "80, -300, 1, 2", // back by more than a correction: the new time counts
        "40, -20, 0, 1"
    })
    void aClockJumpAcrossARunNeitherSkipsNorRepeatsIt(int at, int by, int runs, int later) {
        Id<Service> job = cluster.create(job("done:1", "{\"cron\":\"0 * * * *\"}"));
        cluster.advance(Duration.ofMinutes(at));
        cluster.jumpClock(Duration.ofMinutes(by));
        cluster.advance(Duration.ofMinutes(1));
        assertThat(startedRunCount(job)).isEqualTo(runs);
        cluster.advance(Duration.ofMinutes(60));
        assertThat(startedRunCount(job)).isEqualTo(later);
    }

    @Test
    void anUpdateWaitsForTheNextTimeUnlessItIsForced() {
        Id<Service> job = cluster.create(job("done:1", "{\"cron\":\"0 * * * *\"}"));
        cluster.update(job, job("done:2", "{\"cron\":\"30 * * * *\"}"));
        cluster.advance(Duration.ofMinutes(1));
        assertThat(startedRunCount(job)).isZero();

        cluster.update(job, job("done:2", "{\"cron\":\"30 * * * *\"}", JOB_MODE, 1));
        cluster.advance(Duration.ofMinutes(1));
        assertThat(cluster.view.tasksOf(job)).singleElement().matches(Task::isEnded);

        cluster.advance(Duration.ofMinutes(30));
        assertThat(startedRunCount(job)).isEqualTo(2);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"cron":"61 * * * *"} | {"GlobalJob": {}}  | "61" is not a valid minute
            {"cron":"@daily"}     | {"Replicated": {}} | only jobs can have a schedule
            @daily                | {"GlobalJob": {}}  | label io.panal.schedule: write a JSON object
            """)
    void anInvalidScheduleIsRejected(String schedule, String mode, String reason) {
        Response response = cluster.tryCreate(job("done:1", schedule, mode, 0));
        assertThat(response)
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused -> assertThat(refused.why()).contains(reason));
        Id<Service> job = cluster.create(job("done:1", "{\"cron\":\"@daily\"}"));
        long version = cluster.service(job).meta().version().index();
        assertThat(cluster.submit(new Command.UpdateService(job, version, job("done:1", "@", JOB_MODE, 0), false, "")))
                .isInstanceOf(Response.Refused.class);
    }

    @Test
    void anUpdateAddsNothingToARunThatHasEnded() {
        Id<Service> job = cluster.create(job("done:1", "{\"cron\":\"@hourly\"}"));
        cluster.advance(Duration.ofMinutes(61));
        assertThat(cluster.view.tasksOf(job)).hasSize(1);

        String larger = "{\"ReplicatedJob\": {\"MaxConcurrent\": 3, \"TotalCompletions\": 3}}";
        cluster.update(job, job("done:1", "{\"cron\":\"@hourly\"}", larger, 0));
        cluster.advance(Duration.ofMinutes(30));
        assertThat(cluster.view.tasksOf(job)).hasSize(1);

        cluster.advance(Duration.ofMinutes(30));
        assertThat(startedRunCount(job)).isEqualTo(2);
        assertThat(cluster.view.tasksOf(job)).hasSize(4);
    }

    @Test
    void aStoredTimeZoneUnknownToANewLeaderDoesNotStopIt() {
        Id<Service> job = cluster.create(job("done:1", "{\"cron\":\"* * * * *\"}"));
        Service known = cluster.service(job);
        ServiceSpec newer = job("done:1", "{\"cron\":\"* * * * *\",\"time_zone\":\"Europe/Newtown\"}");
        cluster.view = cluster.view.after(
                new Batch(cluster.now, List.of(new Change.Put(known.withUpdatedSpec(newer, known.revision())))));

        cluster.changeLeader();
        cluster.advance(Duration.ofMinutes(2));

        assertThat(startedRunCount(job)).isZero();
    }
}
