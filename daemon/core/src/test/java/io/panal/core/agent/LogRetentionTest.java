package io.panal.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Verifies which logs of removed tasks [LogRetention] evicts by age, size and count.
class LogRetentionTest {
    private record RetainedLog(String stack, Instant removedAt, long bytes) implements LogRetention.Log {}

    private static RetainedLog retainedLog(String stack, int second, long bytes) {
        return new RetainedLog(stack, Instant.ofEpochSecond(second), bytes);
    }

    @ParameterizedTest(name = "{0} s, {1} bytes, {2} lacking: {3} go")
    @CsvSource({
        "99, 310, 0, ''",
        "8, 310, 0, 12",
        "99, 200, 0, 23",
        "99, 310, 1, 2",
        "99, 310, 999, 2341",
        "0, 310, 0, 1234",
        "99, 0, 0, 2341"
    })
    void expiredLogsAreEvictedFirstAndThenTheOldestOfTheLargestStack(
            int seconds, long bytes, long lacking, String expected) {
        var logs = List.of(
                retainedLog("noisy", 4, 100),
                retainedLog("quiet", 1, 10),
                retainedLog("noisy", 2, 100),
                retainedLog("noisy", 3, 100));

        var surplus = new LogRetention(Duration.ofSeconds(seconds), bytes)
                .selectForDeletion(logs, lacking, Instant.ofEpochSecond(10));

        assertThat(surplus.stream()
                        .map(log -> "" + log.removedAt().getEpochSecond())
                        .collect(Collectors.joining()))
                .isEqualTo(expected);
    }

    @Test
    void manySmallLogsOfAStackEvictOnlyThatStacksLogs() {
        var logs = new ArrayList<>(List.of(retainedLog("quiet", 0, 300 << 20)));
        IntStream.rangeClosed(1, LogRetention.LOGS_MAX).forEach(second -> logs.add(retainedLog("noisy", second, 1)));

        assertThat(LogRetention.DEFAULT.selectForDeletion(logs, 0, Instant.EPOCH))
                .containsExactly(retainedLog("noisy", 1, 1));
    }
}
