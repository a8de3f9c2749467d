package io.panal.volumes.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RoundMemoryTest {
    @Test
    @Timeout(30)
    void largeRoundsTakeTurnsAndSmallOnesPass() throws Exception {
        var memory = new RoundMemory(10 << 20);
        var second = new FutureTask<>(() -> {
            try (var share = memory.share()) {
                share.take(11 << 20);
                return true;
            }
        });
        try (var first = memory.share();
                var small = memory.share()) {
            first.take(11 << 20);
            Thread waiting = Thread.ofPlatform().start(second);
            while (waiting.isAlive() && waiting.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            small.take(1000);
            assertThat(second).isNotDone();
        }
        assertThat(second.get()).isTrue();
    }
}
