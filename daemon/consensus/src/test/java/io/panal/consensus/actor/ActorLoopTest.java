package io.panal.consensus.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.core.Actor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies the mailbox limits and the backpressure of [ActorLoop]. An actor that has not started yet simulates an
/// actor that lags behind.
@Timeout(120)
class ActorLoopTest {
    private static final int MAILBOX_CAPACITY = ActorLoop.OFFERED_BYTES_MAX / ActorLoop.EVENT_BYTES_MIN;
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);

    private final BlockingQueue<Integer> handled = new LinkedBlockingQueue<>();
    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();

    /// An actor that returns each event unchanged as the only effect.
    private record Echo() implements Actor<Integer, Integer> {
        @Override
        public List<Integer> on(Integer event, Instant now) {
            return List.of(event);
        }

        @Override
        public Optional<Instant> wakeAt() {
            return Optional.empty();
        }
    }

    private ActorLoop<Integer, Integer> loop(Consumer<Integer> performer) {
        return new ActorLoop<>("echo", new Echo(), () -> -1, performer, fatalErrors::add);
    }

    @Test
    void aFullMailboxBlocksTheSenderWithoutLosingOrReorderingEvents() throws Exception {
        try (var loop = loop(handled::add)) {
            for (int event = 0; event < MAILBOX_CAPACITY; event++) {
                assertThat(loop.offer(event, 0, Duration.ZERO)).isTrue();
            }
            assertThat(loop.offer(-2, 0, Duration.ZERO)).isFalse();
            loop.post(MAILBOX_CAPACITY);
            var larger = new FutureTask<>(() -> loop.offer(MAILBOX_CAPACITY + 1, Integer.MAX_VALUE, LONG_TIMEOUT));
            Thread.startVirtualThread(larger);

            loop.start();

            assertThat(larger.get()).isTrue();
            for (int event = 0; event <= MAILBOX_CAPACITY + 1; event++) {
                assertThat(handled.take()).isEqualTo(event);
            }
            assertThat(fatalErrors).isEmpty();
        }
    }

    @Test
    void actorsWithFullMailboxesDoNotDeadlock() throws Exception {
        var loops = new CopyOnWriteArrayList<ActorLoop<Integer, Integer>>();
        Consumer<Integer> passing = event -> {
            if (event == 0) {
                loops.forEach(loop -> loop.post(1));
            } else {
                handled.add(event);
            }
        };
        try (var one = loop(passing);
                var other = loop(passing)) {
            loops.addAll(List.of(one, other));
            for (int event = 0; event < MAILBOX_CAPACITY; event++) {
                assertThat(one.offer(0, 0, Duration.ZERO) && other.offer(0, 0, Duration.ZERO))
                        .isTrue();
            }

            loops.forEach(ActorLoop::start);

            for (int event = 0; event < 4 * MAILBOX_CAPACITY; event++) {
                assertThat(handled.take()).isEqualTo(1);
            }
            assertThat(fatalErrors).isEmpty();
        }
    }

    @Test
    void anActorThatHangsStopsTheNodeBeforeItsMailboxFillsTheMemory() {
        try (var loop = loop(handled::add)) {
            for (int event = 0; event < ActorLoop.EVENTS_MAX; event++) {
                loop.post(event);
            }
            assertThat(fatalErrors).isEmpty();

            loop.post(-2);
            loop.post(-3);

            assertThat(fatalErrors).containsExactly("echo: 200000 events wait for this actor, which does not keep up");
        }
    }
}
