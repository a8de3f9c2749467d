package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the effects with which the [Agent] prepares, starts, stops and reports a task, in response to the
/// leader's orders and to container events.
class AgentTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final Id<Task> TASK = new Id<>("task1");

    private final Agent agent = new Agent();
    private Instant now = NOW;
    private long generation;

    /// Delivers an event to the agent, and returns each effect as a short string, such as `start c1`.
    private List<String> deliver(AgentEvent event) {
        List<String> effects = new ArrayList<>();
        for (AgentEffect effect : agent.on(event, now)) {
            effects.add(
                    switch (effect) {
                        case AgentEffect.Connect _ -> "connect";
                        case AgentEffect.Acknowledge(String _, long done) -> "acknowledge " + done;
                        case AgentEffect.Prepare(Assignment order) -> "prepare " + order.task();
                        case AgentEffect.Pull pull -> "pull " + pull.task();
                        case AgentEffect.Probe probe -> "probe " + probe.task();
                        case AgentEffect.Start(Id<Task> id, String container) -> "start " + container;
                        case AgentEffect.Abandon(Id<Task> id, String container) -> "abandon " + container;
                        case AgentEffect.Stop(
                                Id<Task> id,
                                String container,
                                String signal,
                                Duration grace,
                                boolean _) -> "stop " + container + " " + grace.toSeconds();
                        case AgentEffect.Remove(Id<Task> id, String container) -> "remove " + container;
                        case AgentEffect.SendReports(String session, List<Report> reports) ->
                            "tell " + reports.getFirst().status().state().word() + " "
                                    + reports.getFirst().status().err();
                    });
        }
        return effects.stream().map(String::strip).toList();
    }

    /// Advances the time by `pause`, wakes the agent at each requested time, and returns the resulting effects as
    /// strings.
    private List<String> advanceTime(Duration pause) {
        Instant then = now.plus(pause);
        List<String> effects = new ArrayList<>();
        for (Instant at = agent.wakeAt().orElse(Instant.MAX);
                !at.isAfter(then);
                at = agent.wakeAt().orElse(Instant.MAX)) {
            now = at.isAfter(now) ? at : now;
            effects.addAll(deliver(new AgentEvent.Woken()));
        }
        now = then;
        return effects;
    }

    private AgentEvent nextOrders(TaskState... desired) {
        List<Assignment> tasks = new ArrayList<>();
        for (TaskState desiredState : desired) {
            TaskSpec spec = Codec.JSON.read(
                    "{\"ContainerSpec\":{\"Image\":\"web\",\"StopGracePeriod\":3000000000}}"
                            .getBytes(StandardCharsets.UTF_8),
                    TaskSpec.class);
            tasks.add(new Assignment(
                    TASK,
                    1,
                    desiredState,
                    new Assignment.ServiceIdentity(new Id<Service>("s1"), "web", Map.of()),
                    spec,
                    List.of(),
                    List.of(),
                    false,
                    false,
                    Map.of(),
                    ""));
        }
        return new AgentEvent.Ordered(
                "session1",
                new Assignments(
                        ++generation,
                        tasks,
                        List.of(),
                        NetworkOrders.NONE,
                        List.of(),
                        Duration.ofSeconds(5),
                        Node.Role.WORKER,
                        Assignments.Trust.UNCHANGED,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        Optional.empty()));
    }

    private void startTask() {
        deliver(new AgentEvent.Found(List.of()));
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));
        deliver(new AgentEvent.Prepared(TASK, "c1", List.of()));
        deliver(new AgentEvent.Started(TASK, 7));
        advanceTime(Duration.ofSeconds(1));
    }

    @Test
    void aTaskIsPreparedStartedAndReportedAsRunning() {
        deliver(new AgentEvent.SessionOpened("session1"));

        assertThat(deliver(nextOrders(TaskState.RUNNING))).containsExactly("connect", "prepare task1");
        assertThat(deliver(new AgentEvent.Prepared(TASK, "c1", List.of()))).containsExactly("start c1");
        assertThat(deliver(new AgentEvent.Started(TASK, 7))).containsExactly("tell running");
        assertThat(advanceTime(Duration.ofHours(1))).isEmpty();
    }

    @Test
    void aSlowStartupStepIsReported() {
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));

        assertThat(advanceTime(Duration.ofSeconds(3))).containsExactly("tell preparing");
        deliver(new AgentEvent.Prepared(TASK, "c1", List.of()));
        assertThat(advanceTime(Duration.ofSeconds(3))).containsExactly("tell starting");
        assertThat(deliver(new AgentEvent.Started(TASK, 7))).containsExactly("tell running");
    }

    @Test
    void statusChangesInABurstAreReportedInOneBatch() {
        startTask();
        deliver(nextOrders(TaskState.SHUTDOWN));
        deliver(new AgentEvent.SessionOpened("session2"));

        assertThat(deliver(new AgentEvent.Exited(TASK, 143))).isEmpty();
        assertThat(advanceTime(Duration.ofMillis(100))).containsExactly("tell shutdown");
    }

    @ParameterizedTest
    @ValueSource(ints = {3_600, -3_600})
    void aClockJumpNeitherDelaysNorAdvancesReports(int seconds) {
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));
        Duration by = Duration.ofSeconds(seconds);
        now = now.plus(by);

        assertThat(deliver(new AgentEvent.ClockJumped(by))).isEmpty();
        assertThat(advanceTime(Duration.ofMillis(150))).isEmpty();
        assertThat(advanceTime(Duration.ofMillis(150))).containsExactly("tell preparing");
    }

    @Test
    void aTaskWithDesiredStateReadyIsPreparedButNotStarted() {
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.READY));

        assertThat(deliver(new AgentEvent.Prepared(TASK, "c1", List.of()))).containsExactly("tell ready");
        assertThat(deliver(nextOrders(TaskState.RUNNING))).containsExactly("start c1");
    }

    @Test
    void aTaskWithDesiredStateShutdownIsStoppedWithItsGracePeriod() {
        startTask();

        assertThat(deliver(nextOrders(TaskState.SHUTDOWN))).containsExactly("stop c1 3");
        assertThat(deliver(new AgentEvent.Exited(TASK, 143))).containsExactly("tell shutdown");
    }

    @Test
    void anUnexpectedExitIsReportedWithItsExitCode() {
        startTask();

        assertThat(deliver(new AgentEvent.Exited(TASK, 9))).containsExactly("tell failed task: non-zero exit (9)");
    }

    private void startTaskAwaitingHealth() {
        deliver(new AgentEvent.Found(List.of()));
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));
        deliver(new AgentEvent.Prepared(TASK, "c1", List.of()));
        deliver(new AgentEvent.Warming(TASK, 7));
    }

    @Test
    void theProcessOfATaskThatIsNotYetHealthyIsReportedOnce() {
        deliver(new AgentEvent.Found(List.of()));
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));
        deliver(new AgentEvent.Prepared(TASK, "c1", List.of()));
        assertThat(advanceTime(Duration.ofSeconds(3))).containsExactly("tell starting");

        deliver(new AgentEvent.Warming(TASK, 7));

        assertThat(advanceTime(Duration.ofSeconds(3))).containsExactly("tell starting");
        assertThat(advanceTime(Duration.ofSeconds(3))).isEmpty();
    }

    @Test
    void aTaskWithAHealthCheckRunsOnceItIsHealthy() {
        startTaskAwaitingHealth();

        assertThat(deliver(new AgentEvent.Healthy(TASK))).containsExactly("tell running");
        assertThat(deliver(new AgentEvent.Healthy(TASK))).isEmpty();
    }

    @Test
    void aTaskThatIsNotYetHealthyCanBeStopped() {
        startTaskAwaitingHealth();

        assertThat(deliver(nextOrders(TaskState.SHUTDOWN))).containsExactly("stop c1 3");
        assertThat(deliver(new AgentEvent.Unhealthy(TASK, ""))).isEmpty();
        assertThat(deliver(new AgentEvent.Exited(TASK, 143))).containsExactly("tell shutdown");
    }

    @Test
    void anUnhealthyTaskIsStoppedAndFails() {
        startTask();

        assertThat(deliver(new AgentEvent.Unhealthy(TASK, "")))
                .containsExactly("stop c1 3", "tell running unhealthy: it is being stopped");
        assertThat(deliver(new AgentEvent.Unhealthy(TASK, ""))).isEmpty();
        assertThat(advanceTime(Duration.ofSeconds(3))).isEmpty();
        assertThat(deliver(new AgentEvent.Exited(TASK, 137)))
                .containsExactly("tell failed task: non-zero exit (137): dockerexec: unhealthy container");
    }

    @Test
    void anUnhealthyTaskFailsEvenWithExitCodeZero() {
        startTaskAwaitingHealth();
        deliver(new AgentEvent.Unhealthy(TASK, ""));

        assertThat(deliver(new AgentEvent.Exited(TASK, 0)))
                .containsExactly("tell failed dockerexec: unhealthy container");
    }

    @Test
    void anUnhealthyTaskFailsWithTheOutputOfItsCheck() {
        startTask();
        deliver(new AgentEvent.Unhealthy(TASK, "no table users"));
        assertThat(advanceTime(Duration.ofSeconds(3))).isEmpty();

        assertThat(deliver(new AgentEvent.Exited(TASK, 137)))
                .containsExactly("tell failed unhealthy: no table users"
                        + " (task: non-zero exit (137): dockerexec: unhealthy container)");
    }

    @Test
    void aContainerFoundUnhealthyIsStoppedOnceOrdersArrive() {
        deliver(new AgentEvent.Found(List.of(
                new AgentEvent.FoundTask(TASK, "c1", AgentEvent.FoundTask.Condition.UNHEALTHY, 7, 0, List.of()))));
        assertThat(deliver(new AgentEvent.Unhealthy(TASK, "down"))).isEmpty();
        deliver(new AgentEvent.SessionOpened("session1"));

        assertThat(deliver(nextOrders(TaskState.RUNNING))).containsExactly("connect", "stop c1 3");
        assertThat(deliver(new AgentEvent.Exited(TASK, 0)))
                .containsExactly("tell failed unhealthy: down (dockerexec: unhealthy container)");
    }

    @Test
    void appliedNetworkOrdersAreAcknowledgedOnlyInTheirOwnSession() {
        deliver(new AgentEvent.SessionOpened("session1"));
        assertThat(deliver(nextOrders(TaskState.READY))).contains("connect");
        assertThat(deliver(nextOrders(TaskState.READY))).doesNotContain("connect");

        assertThat(deliver(new AgentEvent.Connected("session1", 1))).containsExactly("acknowledge 1");

        deliver(new AgentEvent.SessionOpened("session2"));
        assertThat(deliver(new AgentEvent.Connected("session1", 2))).isEmpty();
    }

    @Test
    void aLateStartEventDoesNotOverrideAnExit() {
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));
        deliver(new AgentEvent.Prepared(TASK, "c1", List.of()));

        assertThat(deliver(new AgentEvent.Exited(TASK, 1))).containsExactly("tell failed task: non-zero exit (1)");
        assertThat(deliver(new AgentEvent.Started(TASK, 7))).isEmpty();
    }

    @Test
    void aTaskThatCannotBePreparedIsRejectedWithTheReason() {
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));

        assertThat(deliver(new AgentEvent.Failed(TASK, "No such image: x")))
                .containsExactly("tell rejected No such image: x");
    }

    @Test
    void ordersAreIdempotentAndStaleOrdersAreIgnored() {
        startTask();
        long last = generation;
        assertThat(deliver(nextOrders(TaskState.RUNNING))).isEmpty();

        generation = last - 1;
        assertThat(deliver(nextOrders(TaskState.SHUTDOWN))).isEmpty();
    }

    @Test
    void anExistingContainerRunsUntilTheFirstOrdersAndIsThenAdopted() {
        List<String> untouched = deliver(new AgentEvent.Found(List.of(
                new AgentEvent.FoundTask(TASK, "c1", AgentEvent.FoundTask.Condition.RUNNING, 7, 0, List.of()))));
        deliver(new AgentEvent.SessionOpened("session1"));

        assertThat(untouched).isEmpty();
        assertThat(deliver(nextOrders(TaskState.RUNNING))).containsExactly("connect", "tell running");
    }

    @Test
    void aTaskMissingFromTheOrdersIsStoppedAndRemoved() {
        startTask();

        assertThat(deliver(nextOrders())).containsExactly("stop c1 10");
        assertThat(deliver(new AgentEvent.Exited(TASK, 0))).containsExactly("remove c1", "tell shutdown");
        assertThat(deliver(new AgentEvent.Removed(TASK))).isEmpty();
    }

    @Test
    void aTaskShutDownDuringPreparationIsRemovedAfterwards() {
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));

        assertThat(deliver(nextOrders(TaskState.SHUTDOWN))).isEmpty();
        assertThat(deliver(new AgentEvent.Prepared(TASK, "c1", List.of()))).containsExactly("remove c1");
        // The task's addresses are free from now on.
        assertThat(deliver(new AgentEvent.Removed(TASK))).containsExactly("tell shutdown");
    }

    @Test
    void allStatusesAreReportedAgainInANewSession() {
        startTask();

        assertThat(deliver(new AgentEvent.SessionOpened("session2"))).containsExactly("tell running");
    }

    @Test
    void aStartThatWaitsForHooksIsAbandonedOnShutdown() {
        deliver(new AgentEvent.SessionOpened("session1"));
        deliver(nextOrders(TaskState.RUNNING));
        assertThat(deliver(new AgentEvent.Prepared(TASK, "c1", List.of()))).containsExactly("start c1");

        assertThat(deliver(nextOrders(TaskState.SHUTDOWN))).contains("abandon c1");
        assertThat(deliver(new AgentEvent.Failed(TASK, "the task is no longer desired")))
                .doesNotContain("start c1");
    }

    @Test
    void aTaskThatIgnoresItsStopSignalIsReportedAsKilled() {
        startTask();
        deliver(nextOrders(TaskState.SHUTDOWN));

        assertThat(deliver(new AgentEvent.Exited(TASK, 137)))
                .containsExactly("tell shutdown killed after its grace period (3s)");
    }

    @Test
    void anOomKilledTaskIsReportedAsOutOfMemory() {
        startTask();

        assertThat(deliver(new AgentEvent.Exited(TASK, 137, true)))
                .containsExactly("tell failed out of memory (task: non-zero exit (137))");
    }
}
