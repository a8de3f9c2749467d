package io.panal.node.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// Tests the execution order and the shutdown of [SerialExecutor].
class SerialExecutorTest {
    private final List<String> done = new CopyOnWriteArrayList<>();

    @Test
    void workRunsInOrder() throws Exception {
        try (SerialExecutor work = new SerialExecutor("test")) {
            work.execute(() -> done.add("first"));
            work.execute(() -> done.add("second"));

            assertThat(work.call(() -> List.copyOf(done))).containsExactly("first", "second");
        }
    }

    @Test
    void workAddedWhileClosingIsDropped() throws Exception {
        SerialExecutor work = new SerialExecutor("test");
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch tried = new CountDownLatch(1);
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        work.execute(() -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                try {
                    work.schedule(Duration.ZERO, () -> done.add("again"));
                    work.execute(() -> done.add("again"));
                } catch (RuntimeException failed) {
                    thrown.set(failed);
                }
                tried.countDown();
            }
        });
        begun.await();

        work.close();
        tried.await();

        assertThat(thrown.get()).isNull();
        assertThat(done).isEmpty();
    }

    @Test
    void waitingForDroppedWorkFails() throws Exception {
        SerialExecutor work = new SerialExecutor("test");
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch waiterFinished = new CountDownLatch(1);
        AtomicReference<Throwable> refusal = new AtomicReference<>();
        work.execute(() -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        begun.await();
        Thread.ofVirtual().start(() -> {
            try {
                boolean _ = work.call(() -> done.add("never"));
            } catch (IOException refused) {
                refusal.set(refused);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            waiterFinished.countDown();
        });

        work.close();
        waiterFinished.await();

        assertThat(refusal.get()).hasMessage("this node is shutting down");
        assertThatThrownBy(() -> work.call(() -> done.add("late"))).hasMessage("this node is shutting down");
        assertThat(done).isEmpty();
    }
}
