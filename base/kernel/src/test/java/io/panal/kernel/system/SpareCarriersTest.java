package io.panal.kernel.system;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Verifies that [SpareCarriers] lets virtual threads run while all carrier threads are blocked.
class SpareCarriersTest {
    @Test
    @Timeout(60)
    void threadsThatWaitBehindBlockedCarriersGetToRun() throws InterruptedException {
        var isFrozen = new AtomicBoolean(true);
        Thread provider = Thread.ofPlatform().daemon().unstarted(SpareCarriers::monitor);
        try {
            for (int carriers = Runtime.getRuntime().availableProcessors(); carriers > 0; carriers--) {
                var hasStarted = new CountDownLatch(1);
                Thread.startVirtualThread(() -> holdCarrier(hasStarted, isFrozen));
                hasStarted.await();
            }
            // Threads from many submitters leave none of the scheduler's queues empty.
            var heartbeats = new CountDownLatch(50);
            for (int submitter = 0; submitter < 50; submitter++) {
                Thread.ofPlatform()
                        .start(() -> Thread.startVirtualThread(heartbeats::countDown))
                        .join();
            }

            provider.start();

            heartbeats.await();
        } finally {
            isFrozen.set(false);
            provider.interrupt();
        }
    }

    /// Occupies the current carrier thread by spinning while `isFrozen` is true, as a write to a frozen disk
    /// would. The scheduler does not preempt virtual threads.
    private static void holdCarrier(CountDownLatch hasStarted, AtomicBoolean isFrozen) {
        hasStarted.countDown();
        while (isFrozen.get()) {
            Thread.onSpinWait();
        }
    }
}
