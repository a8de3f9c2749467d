package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.model.Id;
import io.panal.core.model.Task;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingReportsTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final Duration STEP_IS_TOLD = Duration.ofMillis(200);

    private final PendingReports news = new PendingReports();
    private Instant now = NOW;

    private static Id<Task> task(int number) {
        return new Id<>("task%03d".formatted(number));
    }

    private void changeState(int number, TaskState state) {
        news.add(task(number), TaskStatus.of(now, state, ""));
    }

    private void prepare(int tasks) {
        for (int number = 0; number < tasks; number++) {
            changeState(number, TaskState.PREPARING);
        }
        now = now.plus(STEP_IS_TOLD);
        assertThat(news.takeDue(now)).hasSize(tasks);
    }

    private Duration delayUntilReport() {
        return Duration.between(now, news.dueAt().orElseThrow());
    }

    @Test
    void theBatchDelayGrowsWithTheNumberOfStartingTasks() {
        prepare(31);
        changeState(0, TaskState.RUNNING);
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(90));
        now = now.plusMillis(89);
        assertThat(news.takeDue(now)).isEmpty();
        changeState(1, TaskState.RUNNING);
        assertThat(news.takeDue(now.plusMillis(1))).containsExactly(task(0), task(1));
    }

    @Test
    void theBatchDelayIsBetween40And160Milliseconds() {
        prepare(1_000);
        changeState(0, TaskState.RUNNING);
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(160));
        for (int number = 1; number < 999; number++) {
            changeState(number, TaskState.RUNNING);
        }
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(40));
    }

    @Test
    void anExitFlushesTheBatchAfterTheMinimumDelay() {
        prepare(50);
        changeState(0, TaskState.RUNNING);
        changeState(1, TaskState.FAILED);
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(40));
        assertThat(news.takeDue(now.plusMillis(40))).containsExactly(task(0), task(1));
    }

    @Test
    void aLateStartDoesNotDelayTheReportOfAnExit() {
        prepare(50);
        changeState(0, TaskState.FAILED);
        changeState(0, TaskState.RUNNING);
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(40));
    }

    @Test
    void removedTasksDoNotExtendTheBatchDelay() {
        prepare(50);
        for (int number = 1; number < 50; number++) {
            news.remove(task(number));
        }
        changeState(0, TaskState.RUNNING);
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(40));
    }

    @Test
    void theFirstChangeAfterAnIdlePeriodIsReportedImmediately() {
        prepare(50);
        now = now.plusSeconds(1);
        List<Id<Task>> told = new ArrayList<>();
        changeState(7, TaskState.RUNNING);
        told.addAll(news.takeDue(now));
        assertThat(told).containsExactly(task(7));
    }
}
