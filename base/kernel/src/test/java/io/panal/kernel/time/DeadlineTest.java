package io.panal.kernel.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Verifies the expiry of a [Deadline] for zero, negative and very long durations.
class DeadlineTest {
    @Test
    void aDeadlineOfZeroIsOverAtOnce() {
        assertThat(Deadline.after(Duration.ZERO).isOver()).isTrue();
        assertThat(Deadline.after(Duration.ofHours(-1)).remaining()).isNegative();
    }

    @Test
    void aDeadlineInTheFutureIsNotOver() {
        Deadline hour = Deadline.after(Duration.ofHours(1));

        assertThat(hour.isOver()).isFalse();
        assertThat(hour.remaining()).isBetween(Duration.ofMinutes(59), Duration.ofHours(1));
    }

    @Test
    void theLongestDurationDoesNotOverflow() {
        assertThat(Deadline.after(Duration.ofSeconds(Long.MAX_VALUE)).isOver()).isFalse();
    }
}
