package io.panal.kernel.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StallDeadlineTest {
    private final AtomicLong done = new AtomicLong(10);

    @Test
    void onlyProgressBeyondTheHighWaterMarkExtendsTheDeadline() {
        var deadline = new StallDeadline(Duration.ZERO, done::get);

        done.set(20);
        assertThat(deadline.isOver()).isFalse();
        assertThat(deadline.isOver()).isTrue();
        done.set(0);
        assertThat(deadline.isOver()).isTrue();
        done.set(20);
        assertThat(deadline.isOver()).isTrue();
        done.set(21);
        assertThat(deadline.isOver()).isFalse();
    }

    @Test
    void aPauseShorterThanTheTimeoutDoesNotExpire() {
        assertThat(new StallDeadline(Duration.ofDays(1), done::get).isOver()).isFalse();
    }
}
