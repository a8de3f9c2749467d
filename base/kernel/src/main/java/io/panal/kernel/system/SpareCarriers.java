package io.panal.kernel.system;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import jdk.management.VirtualThreadSchedulerMXBean;

/// Adds carrier threads, so that virtual threads keep running while a disk hangs.
///
/// A virtual thread that waits for a file pins the carrier, and the JDK has one carrier for each CPU. Two writes
/// to a frozen disk would therefore stop all heartbeats and requests of a small host.
public final class SpareCarriers {
    private static final System.Logger LOG = System.getLogger(SpareCarriers.class.getName());

    /// The time between two checks for blocked carrier threads, which would starve virtual threads. Shorter than
    /// the three missed heartbeats after which a node counts as down.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /// The time within which a new virtual thread must run; otherwise all carriers count as blocked.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(1);
    /// Limits the carrier threads that are added to the virtual thread scheduler's default number.
    private static final int CARRIERS_MAX = 512;

    /// Limits the no-op virtual threads that are started to make the JDK's scheduler add carrier threads after the
    /// parallelism was raised. About 512 are needed the first time.
    private static final int FILLER_THREADS_MAX = 8192;

    private SpareCarriers() {}

    /// Keeps virtual threads running by adding carrier threads while all carriers are blocked. Checks
    /// periodically, and restores the default number afterwards.
    ///
    /// Must be called on a platform thread, and returns only when that thread is interrupted.
    public static void monitor() {
        try {
            while (true) {
                Thread.sleep(POLL_INTERVAL);
                if (areAllCarriersBlocked()) {
                    // The management bean loads two hundred classes, so a healthy process never requests the bean.
                    addCarriersWhileBlocked(ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Raises the virtual thread scheduler's parallelism while all carrier threads are blocked, and restores the
    /// default afterwards.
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
        LOG.log(
                System.Logger.Level.INFO,
                () -> "virtual threads no longer need spare carriers carriers=" + peakParallelism);
    }

    /// Raises the scheduler's parallelism, and starts empty virtual threads until the scheduler creates new
    /// carriers.
    ///
    /// Java 25.0.3 starts no carrier for threads that are already waiting, but only when the queue has to grow.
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

    /// Returns whether all carrier threads of the virtual thread scheduler are blocked. Starts a no-op virtual
    /// thread as a probe, which must finish within a second.
    private static boolean areAllCarriersBlocked() throws InterruptedException {
        return !Thread.startVirtualThread(() -> {}).join(START_TIMEOUT);
    }
}
