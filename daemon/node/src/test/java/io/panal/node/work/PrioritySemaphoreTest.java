package io.panal.node.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Tests the concurrency limit for creating and starting containers, and the priority of starts.
class PrioritySemaphoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void startsTakePrecedenceOverEarlierCreations() throws Exception {
        PrioritySemaphore limit = new PrioritySemaphore(1);
        limit.acquire();
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        List<Thread> waiting = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            waiting.add(startBlockedThread(() -> {
                limit.acquire();
                order.add("creation");
                limit.release();
            }));
        }
        waiting.add(startBlockedThread(() -> {
            limit.acquireWithPriority();
            order.add("start");
            limit.release();
        }));
        limit.release();
        for (Thread thread : waiting) {
            thread.join(TIMEOUT);
        }
        assertThat(order).containsExactly("start", "creation", "creation", "creation");
    }

    @Test
    void theLimitIsKeptAndAllThreadsRun() throws Exception {
        PrioritySemaphore limit = new PrioritySemaphore(3);
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        List<Thread> all = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            boolean first = i % 2 == 0;
            all.add(Thread.ofVirtual()
                    .start(() -> runUntilInterrupted(() -> {
                        if (first) {
                            limit.acquireWithPriority();
                        } else {
                            limit.acquire();
                        }
                        most.accumulateAndGet(inside.incrementAndGet(), Math::max);
                        Thread.yield();
                        inside.decrementAndGet();
                        limit.release();
                        done.incrementAndGet();
                    })));
        }
        for (Thread thread : all) {
            thread.join(TIMEOUT);
        }
        assertThat(done).hasValue(200);
        assertThat(most.get()).isBetween(1, 3);
    }

    @Test
    void anInterruptedThreadDoesNotBlockOthers() throws Exception {
        PrioritySemaphore room = new PrioritySemaphore(1);
        room.acquire();
        Thread start = startBlockedThread(() -> {
            room.acquireWithPriority();
            room.release();
        });
        AtomicInteger entered = new AtomicInteger();
        Thread creation = startBlockedThread(() -> {
            room.acquire();
            entered.incrementAndGet();
            room.release();
        });
        start.interrupt();
        start.join(TIMEOUT);
        room.release();
        creation.join(TIMEOUT);
        assertThat(entered).hasValue(1);
    }

    private interface InterruptibleAction {
        void run() throws InterruptedException;
    }

    private static void runUntilInterrupted(InterruptibleAction action) {
        try {
            action.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Starts a thread that runs the action, and returns the thread once the action blocks.
    private static Thread startBlockedThread(InterruptibleAction action) throws InterruptedException {
        Thread thread = Thread.ofPlatform().daemon().start(() -> runUntilInterrupted(action));
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (thread.getState() != Thread.State.WAITING) {
            assertThat(Instant.now()).isBefore(deadline);
            Thread.onSpinWait();
        }
        return thread;
    }
}
