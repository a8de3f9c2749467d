package io.panal.kernel.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PlatformThreadsTest {
    @Test
    void aThreadThatTheKernelRefusesIsNoError() {
        // No address space has room for this stack, so pthread_create fails as it does without PIDs.
        Thread refused = Thread.ofPlatform().stackSize(1L << 60).unstarted(() -> {});

        assertThat(PlatformThreads.tryStart(refused::start)).isFalse();
        assertThat(refused.isAlive()).isFalse();
    }
}
