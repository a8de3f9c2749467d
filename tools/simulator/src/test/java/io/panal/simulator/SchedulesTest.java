package io.panal.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a scheduled job runs exactly once per scheduled time when the leader's host, which may also run the
/// job, fails around that time.
class SchedulesTest {
    private static final Id<Service> JOB = new Id<>("0123456789abcdefghijklmno");
    private static final int HOURS = 2;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void eachScheduledRunHappensExactlyOnceAcrossLeaderChanges(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        World world = new World(seed);
        SimulatedSwarm swarm = SimulatedSwarm.withRaft(world, 3, 1);
        swarm.images().configure("done", new ImageBehaviour.Script.Exits(0, Duration.ofSeconds(3)));
        assertThat(swarm.await(swarm.managers().getFirst(), new Command.CreateService(JOB, hourly(), "")))
                .isInstanceOf(Response.Done.class);

        for (int hour = 1; hour <= HOURS; hour++) {
            Duration untilTheHour = Duration.between(world.now(), World.BEGINNING.plus(Duration.ofHours(hour)));
            world.advance(untilTheHour.plusMillis(chance.nextLong(-3_000, 5_000)));
            SimulatedMachine leader = swarm.machine("leader").orElseThrow();
            swarm.crash(leader);
            world.advance(Duration.ofSeconds(40));
            swarm.restart(leader);
            world.advance(Duration.ofMinutes(2));

            assertThat(swarm.view()
                            .services()
                            .require(JOB)
                            .jobStatus()
                            .orElseThrow()
                            .jobIteration())
                    .isEqualTo(hour);
            assertThat(swarm.view().tasksOf(JOB))
                    .filteredOn(task -> task.status().state() == TaskState.COMPLETE)
                    .extracting(task -> task.origin().jobIteration())
                    .doesNotHaveDuplicates()
                    .hasSize(hour);
        }
        assertThat(swarm.view().tasksOf(JOB)).noneMatch(Task::isLive);
    }

    private static ServiceSpec hourly() {
        return Codec.JSON.read("""
                {"Name": "job", "Mode": {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 1}},
                 "Labels": {"io.panal.schedule": "{\\"cron\\":\\"@hourly\\"}"},
                 "TaskTemplate": {"ContainerSpec": {"Image": "done:1"}}}
                """.getBytes(StandardCharsets.UTF_8), ServiceSpec.class);
    }
}
