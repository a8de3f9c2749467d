package io.panal.kernel.system;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;

/// Keeps virtual threads running while a disk stands still.
///
/// A virtual thread that waits for a file keeps its carrier, and the JDK has one carrier for each processor. So
/// two writes to a frozen disk would stop all heartbeats and requests of a small host.
public final class SpareCarriers {
    private static final System.Logger LOG = System.getLogger(SpareCarriers.class.getName());

    /// A node is down after three missed heartbeats, which is later.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(1);
    private static final int CARRIERS_MAX = 512;

    /// Limits the empty threads that make the scheduler notice its new size. About 512 are needed at first.
    private static final int FILLER_THREADS_MAX = 8192;

    private SpareCarriers() {}

    /// Adds carriers while a new virtual thread does not start, and takes them back afterwards. Call it on a
    /// platform thread; it returns when that is interrupted.
    public static void monitor() {
        try {
            while (true) {
                Thread.sleep(POLL_INTERVAL);
                if (areAllCarriersBlocked()) {
                    // This loads two hundred classes, so a healthy process does without.
                    addCarriersWhileBlocked(ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void addCarriersWhileBlocked(VirtualThreadSchedulerMXBean scheduler) throws InterruptedException {
        int defaultParallelism = scheduler.getParallelism();
        do {
            if (scheduler.getParallelism() == defaultParallelism || areAllCarriersBlocked()) {
                addCarriers(scheduler, Math.min(defaultParallelism + CARRIERS_MAX, 8 * scheduler.getParallelism()));
            } else {
                Thread.sleep(START_TIMEOUT);
            }
        } while (scheduler.getMountedVirtualThreadCount() >= defaultParallelism);
        int peakParallelism = scheduler.getParallelism();
        scheduler.setParallelism(defaultParallelism);
        LOG.log(System.Logger.Level.INFO, () -> "virtual threads no longer need spare carriers carriers=" + peakParallelism);
    }

    /// Raises the parallelism, and makes the scheduler use it.
    ///
    /// Java 25.0.3 starts no carrier for threads that already wait, but only when their queue has to grow.
    private static void addCarriers(VirtualThreadSchedulerMXBean scheduler, int parallelism) {
        if (parallelism == scheduler.getParallelism()) {
            return;
        }
        scheduler.setParallelism(parallelism);
        Thread first = Thread.startVirtualThread(() -> {});
        for (int fillers = 0; fillers < FILLER_THREADS_MAX && first.isAlive(); fillers++) {
            Thread _ = Thread.startVirtualThread(() -> {});
        }
    }

    private static boolean areAllCarriersBlocked() throws InterruptedException {
        return !Thread.startVirtualThread(() -> {}).join(START_TIMEOUT);
    }
}
