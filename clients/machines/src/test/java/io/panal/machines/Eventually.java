package io.panal.machines;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Callable;

/// Polls a value until the value equals the expected string, and fails the test after 20 seconds.
final class Eventually {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Eventually() {}

    static void assertEquals(String expected, Callable<String> probe) throws Exception {
        var deadline = System.nanoTime() + TIMEOUT.toNanos();
        var seen = probe.call();
        while (!seen.equals(expected) && System.nanoTime() < deadline) {
            Thread.sleep(20);
            seen = probe.call();
        }
        assertThat(seen).isEqualTo(expected);
    }
}
