package io.panal.kernel.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// Verifies that [HostClock] detects jumps of the wall clock by comparison with the monotonic clock.
class HostClockTest {
    private Instant wall = Instant.parse("1970-01-01T00:00:30Z");
    private long nanos = Long.MAX_VALUE - 1_000;
    private final HostClock clock = new HostClock(() -> wall, () -> nanos);

    private void advanceTime(Duration time) {
        wall = wall.plus(time);
        nanos += time.toNanos();
    }

    private Duration readJump() {
        return clock.read().jump();
    }

    @Test
    void elapsedTimeIsNoJump() {
        advanceTime(Duration.ofHours(1));

        assertThat(clock.read()).isEqualTo(new HostClock.Reading(wall, Duration.ZERO));
    }

    @Test
    void reportsAJumpOnce() {
        advanceTime(Duration.ofSeconds(3));
        wall = wall.plus(Duration.ofDays(20_000));
        advanceTime(Duration.ofSeconds(3));

        assertThat(readJump()).isEqualTo(Duration.ofDays(20_000));
        assertThat(readJump()).isZero();

        wall = wall.minus(Duration.ofHours(1));
        assertThat(readJump()).isEqualTo(Duration.ofHours(-1));
    }

    @Test
    void addsUpSmallJumps() {
        wall = wall.plusMillis(300);
        assertThat(readJump()).isZero();
        wall = wall.plusMillis(300);
        assertThat(readJump()).isEqualTo(Duration.ofMillis(600));
    }

    @Test
    void settingTheClockDoesNotChangeAWait() {
        Instant due = clock.read().now().plusSeconds(5);

        advanceTime(Duration.ofSeconds(2));
        wall = wall.minus(Duration.ofHours(1));

        assertThat(clock.until(due)).isEqualTo(Duration.ofSeconds(3));
    }
}
