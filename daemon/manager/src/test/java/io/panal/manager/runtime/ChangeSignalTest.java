package io.panal.manager.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that [ChangeSignal] wakes waiting threads and loses no signal.
@Timeout(60)
class ChangeSignalTest {
    private static final Duration LONG = Duration.ofSeconds(40);

    @Test
    void aSignalBetweenCheckingAndWaitingIsNotLost() throws Exception {
        ChangeSignal signal = new ChangeSignal();
        long seen = signal.count();

        signal.signal();

        assertThat(signal.await(seen, LONG)).isTrue();
        assertThat(signal.await(signal.count(), Duration.ofMillis(-1))).isFalse();
    }

    @Test
    void aSignalWakesAWaitingThread() throws Exception {
        ChangeSignal signal = new ChangeSignal();
        long seen = signal.count();
        var waiting = new FutureTask<>(() -> signal.await(seen, LONG));
        Thread waiter = Thread.ofPlatform().start(waiting);
        while (waiter.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        signal.signal();

        assertThat(waiting.get(30, TimeUnit.SECONDS)).isTrue();
    }
}
