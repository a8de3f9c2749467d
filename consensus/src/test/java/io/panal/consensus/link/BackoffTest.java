package io.panal.consensus.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff timeout = new Backoff();

    @Test
    void delaysGrowWhileAttemptsFail() {
        assertThat(IntStream.range(0, 7)
                        .mapToObj(_ -> timeout.after(Duration.ZERO).toMillis()))
                .containsExactly(200L, 400L, 800L, 1600L, 3000L, 3000L, 3000L);
    }

    @Test
    void aSessionThatEndsAtOnceCountsAsAFailure() {
        Duration _ = timeout.after(Duration.ZERO);
        assertThat(timeout.after(Duration.ofMillis(20))).hasMillis(400);
    }

    @Test
    void theDelayIsResetAfterALongSession() {
        Duration _ = timeout.after(Duration.ZERO);
        assertThat(timeout.after(Duration.ofMinutes(1))).hasMillis(100);
    }
}
