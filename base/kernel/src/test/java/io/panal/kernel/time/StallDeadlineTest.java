package io.panal.kernel.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Verifies that a [StallDeadline] expires only when a progress counter stops growing.
class StallDeadlineTest {
    private final AtomicLong progress = new AtomicLong(10);

    @Test
    void onlyProgressBeyondTheHighWaterMarkExtendsTheDeadline() {
        var deadline = new StallDeadline(Duration.ZERO, progress::get);

        progress.set(20);
        assertThat(deadline.isOver()).isFalse();
        assertThat(deadline.isOver()).isTrue();
        progress.set(0);
        assertThat(deadline.isOver()).isTrue();
        progress.set(20);
        assertThat(deadline.isOver()).isTrue();
        progress.set(21);
        assertThat(deadline.isOver()).isFalse();
    }

    @Test
    void aPauseShorterThanTheTimeoutDoesNotExpire() {
        assertThat(new StallDeadline(Duration.ofDays(1), progress::get).isOver())
                .isFalse();
    }
}
