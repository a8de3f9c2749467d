package io.panal.consensus.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Verifies the exponential backoff between a node's attempts to open a session with a manager.
class BackoffTest {
    private final Backoff backoff = new Backoff();

    @Test
    void delaysGrowWhileAttemptsFail() {
        assertThat(IntStream.range(0, 7)
                        .mapToObj(_ -> backoff.nextDelay(Duration.ZERO, true).toMillis()))
                .containsExactly(200L, 400L, 800L, 1600L, 3000L, 3000L, 3000L);
    }

    @Test
    void aSessionThatEndsAtOnceCountsAsAFailure() {
        Duration _ = backoff.nextDelay(Duration.ZERO, true);
        assertThat(backoff.nextDelay(Duration.ofMillis(20), true)).hasMillis(400);
    }

    @Test
    void theDelayIsResetAfterALongSession() {
        Duration _ = backoff.nextDelay(Duration.ZERO, true);
        assertThat(backoff.nextDelay(Duration.ofMinutes(1), true)).hasMillis(100);
    }

    @Test
    void onlyManagersThatAreReachedGetTheLongDelaysOfALargeSwarm() {
        backoff.setMax(Optional.of(Duration.ofSeconds(20)));

        assertThat(IntStream.range(0, 9)
                        .mapToObj(_ -> backoff.nextDelay(Duration.ZERO, true).toMillis()))
                .endsWith(3200L, 6400L, 12_800L, 20_000L, 20_000L);
        assertThat(backoff.nextDelay(Duration.ZERO, false)).hasSeconds(3);
        assertThat(backoff.nextDelay(Duration.ZERO, true)).hasSeconds(20);

        backoff.setMax(Optional.empty());
        assertThat(backoff.nextDelay(Duration.ZERO, true)).hasSeconds(3);
    }
}
