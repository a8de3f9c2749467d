package io.panal.node.sharing;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests that [MinimumSpeed] aborts a stalled image transfer but tolerates a slow link.
class MinimumSpeedTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private static void simulateTenMinuteTransfer(int bytesPerSecond) throws IOException {
        MinimumSpeed speed = new MinimumSpeed();
        for (int i = 0; i < 600; i++) {
            speed.recordRead(SECOND, bytesPerSecond);
        }
    }

    @Test
    void aVerySlowTransferIsAborted() {
        assertThatThrownBy(() -> simulateTenMinuteTransfer(1)).hasMessageContaining("only 10 bytes in 10 s");
    }

    @Test
    void aTransferOnASlowLineContinues() {
        assertThatCode(() -> simulateTenMinuteTransfer(20_000)).doesNotThrowAnyException();
    }
}
