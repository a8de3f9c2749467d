package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Verifies that [EventQueue] applies backpressure instead of dropping events.
class EventQueueTest {
    @Test
    void aSlowListenerBlocksTheSenderAndLosesNoEvent() throws Exception {
        var listener = new Semaphore(0);
        var sent = new AtomicInteger();
        List<Integer> heard = new CopyOnWriteArrayList<>();
        List<Integer> all = IntStream.range(0, 3 * EventQueue.CAPACITY).boxed().toList();
        try (var queue = new EventQueue()) {
            Thread sender = Thread.ofPlatform()
                    .start(() -> all.forEach(number -> {
                        queue.add(() -> {
                            listener.acquireUninterruptibly();
                            heard.add(number);
                        });
                        sent.incrementAndGet();
                    }));

            Host.await(
                    "the sender waits",
                    () -> sent.get() == EventQueue.CAPACITY && sender.getState() == Thread.State.WAITING);
            listener.release(all.size());

            Host.await("all are heard", () -> heard.size() == all.size());
            assertThat(heard).isEqualTo(all);
        }
    }
}
