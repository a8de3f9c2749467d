package io.panal.consensus.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Verifies the exponential backoff between a node's attempts to open a session with a manager.
class BackoffTest {
    private final Backoff backoff = new Backoff();

    @Test
    void delaysGrowWhileAttemptsFail() {
        assertThat(IntStream.range(0, 7)
                        .mapToObj(_ -> backoff.nextDelay(Duration.ZERO).toMillis()))
                .containsExactly(200L, 400L, 800L, 1600L, 3000L, 3000L, 3000L);
    }

    @Test
    void aSessionThatEndsAtOnceCountsAsAFailure() {
        Duration _ = backoff.nextDelay(Duration.ZERO);
        assertThat(backoff.nextDelay(Duration.ofMillis(20))).hasMillis(400);
    }

    @Test
    void theDelayIsResetAfterALongSession() {
        Duration _ = backoff.nextDelay(Duration.ZERO);
        assertThat(backoff.nextDelay(Duration.ofMinutes(1))).hasMillis(100);
    }
}
