package io.panal.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies with a fake clock that a [ProgressTimeout] expires only without progress, and signals periodic
/// reminders.
class ProgressTimeoutTest {
    private long second;
    private final ProgressTimeout timeout =
            new ProgressTimeout(Duration.ofSeconds(60), () -> second * 1_000_000_000 - 7);

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            no progress         |  1 |      0 | 100000 | after 61 s, the last 61 s without progress
            slow, then stuck    | 50 |    500 | 100000 | after 561 s, the last 61 s without progress
            round in circles    | 10 | 100000 |      3 | after 81 s, the last 61 s without progress
            busy without an end |  1 | 100000 | 100000 | after 3601 s, the last 0 s without progress
            """)
    void waitsWhileThereIsProgress(String name, int secondsPerStep, int stuckAt, int states, String spent) {
        while (!timeout.isOver(Math.min(second, stuckAt) / secondsPerStep % states)) {
            second++;
        }

        assertThat(timeout.describeElapsed()).isEqualTo(spent);
    }

    @Test
    void remindsEveryTenSeconds() {
        List<Long> reminded = new ArrayList<>();
        for (; second < 35; second++) {
            if (timeout.isReminderDue()) {
                reminded.add(second);
            }
        }

        assertThat(reminded).containsExactly(10L, 20L, 30L);
    }
}
