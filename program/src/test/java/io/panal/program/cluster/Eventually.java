package io.panal.program.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Waits for conditions.
final class Eventually {
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    /// Each check costs the tested system something, also one that asks the API as [MachineFixture#panal] does.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private Eventually() {}

    static void awaitEqual(String description, String expected, Supplier<String> probe) {
        String seen = pollUntil(probe, expected::equals);
        assertThat(seen).as(description).isEqualTo(expected);
    }

    /// @return the first value that fulfils the condition
    static <T> T awaitMatch(String description, Supplier<T> probe, Predicate<T> matches) {
        T seen = pollUntil(probe, matches);
        assertThat(seen).as(description).matches(matches, "comes true in " + TIMEOUT.toSeconds() + " s");
        return seen;
    }

    /// Repeats assertions until all succeed.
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
