package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies how long [PendingReports] delays task status reports, in order to send the reports to the leader in
/// batches.
class PendingReportsTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final Duration STEP_REPORT_DELAY = Duration.ofMillis(200);

    private final PendingReports pendingReports = new PendingReports();
    private Instant now = NOW;

    private static Id<Task> task(int number) {
        return new Id<>("task%03d".formatted(number));
    }

    private void changeState(int number, TaskState state) {
        pendingReports.add(task(number), TaskStatus.of(now, state, ""));
    }

    private void prepare(int tasks) {
        for (int number = 0; number < tasks; number++) {
            changeState(number, TaskState.PREPARING);
        }
        now = now.plus(STEP_REPORT_DELAY);
        assertThat(pendingReports.takeDue(now)).hasSize(tasks);
    }

    private Duration delayUntilReport() {
        return Duration.between(now, pendingReports.dueAt().orElseThrow());
    }

    @Test
    void theBatchDelayGrowsWithTheNumberOfStartingTasks() {
        prepare(31);
        changeState(0, TaskState.RUNNING);
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(90));
        now = now.plusMillis(89);
        assertThat(pendingReports.takeDue(now)).isEmpty();
        changeState(1, TaskState.RUNNING);
        assertThat(pendingReports.takeDue(now.plusMillis(1))).containsExactly(task(0), task(1));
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
        assertThat(pendingReports.takeDue(now.plusMillis(40))).containsExactly(task(0), task(1));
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
            pendingReports.remove(task(number));
        }
        changeState(0, TaskState.RUNNING);
        assertThat(delayUntilReport()).isEqualTo(Duration.ofMillis(40));
    }

    @Test
    void theFirstChangeAfterAnIdlePeriodIsReportedImmediately() {
        prepare(50);
        now = now.plusSeconds(1);
        List<Id<Task>> reportedTasks = new ArrayList<>();
        changeState(7, TaskState.RUNNING);
        reportedTasks.addAll(pendingReports.takeDue(now));
        assertThat(reportedTasks).containsExactly(task(7));
    }
}
