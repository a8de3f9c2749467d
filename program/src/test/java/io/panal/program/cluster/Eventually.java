package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Polls a condition in a test until the condition holds, and fails the test after three minutes.
final class Eventually {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    /// The pause between polls. Each poll loads the system under test, even an in-process API call such as
    /// [MachineFixture#panal].
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private Eventually() {}

    static void awaitEqual(String description, String expected, Supplier<String> probe) {
        String seen = pollUntil(probe, expected::equals);
        assertThat(seen).as(description).isEqualTo(expected);
    }

    /// Polls until a value matches the predicate, and returns that value. Fails the test on timeout.
    static <T> T awaitMatch(String description, Supplier<T> probe, Predicate<T> matches) {
        T seen = pollUntil(probe, matches);
        assertThat(seen).as(description).matches(matches, "comes true in " + TIMEOUT.toSeconds() + " s");
        return seen;
    }

    /// Retries the assertions until all succeed, and rethrows the last failure on timeout.
    static void untilAsserted(Runnable assertions) {
        Supplier<Optional<AssertionError>> look = () -> {
            try {
                assertions.run();
                return Optional.empty();
            } catch (AssertionError notYet) {
                return Optional.of(notYet);
            }
        };
        pollUntil(look, Optional::isEmpty).ifPresent(fail());
    }

    private static Consumer<AssertionError> fail() {
        return error -> {
            throw error;
        };
    }

    private static <T> T pollUntil(Supplier<T> probe, Predicate<T> matches) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        T seen = probe.get();
        while (!matches.test(seen) && System.nanoTime() < deadline) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            seen = probe.get();
        }
        return seen;
    }
}
