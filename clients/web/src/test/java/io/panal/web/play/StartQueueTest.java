package io.panal.web.play;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the queue that limits how many playground sessions start concurrently.
@Timeout(60)
class StartQueueTest {
    private final StartQueue queue = new StartQueue(1);
    private final List<String> started = new CopyOnWriteArrayList<>();

    @Test
    void sessionsStartInTheirOrderAndSeeTheirPosition() throws IOException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            queue.run(
                    () -> {
                        assertThat(enqueue(threads, "second")).isEqualTo(1);
                        assertThat(enqueue(threads, "third")).isEqualTo(2);
                        started.add("first");
                    },
                    _ -> {},
                    () -> true);
        }

        assertThat(started).containsExactly("first", "second", "third");
    }

    @Test
    void aClosedSessionAndAFailedOneFreeTheirPlaces() throws IOException {
        BackgroundOperation holdsThePlace = () -> queue.run(() -> started.add("closed"), _ -> {}, () -> false);

        assertThatThrownBy(() -> queue.run(holdsThePlace, _ -> {}, () -> true)).hasMessage("the session was closed");
        queue.run(() -> started.add("next"), _ -> {}, () -> true);

        assertThat(started).containsExactly("next");
    }

    /// Enqueues a session's start on another thread, and returns the first reported queue position.
    private int enqueue(ExecutorService threads, String name) {
        var position = new CompletableFuture<Integer>();
        threads.submit(() -> {
            queue.run(() -> started.add(name), position::complete, () -> true);
            return null;
        });
        return position.join();
    }
}
