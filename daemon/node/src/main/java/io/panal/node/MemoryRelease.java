package io.panal.node;

import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.LibcMemory;
import java.lang.ref.WeakReference;
import java.time.Duration;

/// Returns unused memory to the operating system when the daemon becomes idle, and limits garbage while the daemon
/// is busy. The allocation rate distinguishes the two states.
///
/// The JVM collects garbage only when short of space, so an idle daemon would keep the heap and C library memory
/// of past work resident for days.
///
/// A busy daemon would collect only at the heap limit. Collecting 1 GB of garbage at once can take so long
/// that a leader loses its leadership.
final class MemoryRelease {
    /// The time between two measurements of the heap usage.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /// The allocation between two checks above which the daemon counts as busy. Heartbeats alone allocate a tenth
    /// of this amount.
    private static final long BUSY_THRESHOLD_BYTES = 1 << 20;

    /// The margin by which the heap may exceed twice the live size before a full collection is forced.
    private static final long GARBAGE_BYTES = 64 << 20;
    /// Limits the checks by which minor collections postpone a release, because some daemons never rest.
    private static final int INCONCLUSIVE_CHECKS_MAX = 4;

    /// Indicates that the allocation rate showed a busy daemon at the previous check.
    private boolean wasWorking = true;
    private long heapBytesAtLastCheck = usedHeapBytes();
    /// The heap usage in bytes after the last full garbage collection.
    private long liveBytes = heapBytesAtLastCheck;

    /// Refers to an object that was created at the previous check, and that any garbage collection removes.
    private WeakReference<Object> collectionMarker = new WeakReference<>(new Object());
    /// The number of checks that a collection has made inconclusive since memory was last released.
    private int inconclusiveChecks;

    /// Starts the background thread that returns unused heap to the operating system. The thread checks every five
    /// seconds until the process exits.
    static void start() {
        Thread _ = LastingThreads.virtual("memory-release").start(() -> {
            Interrupts.runOrReturn(() -> new MemoryRelease().run());
        });
    }

    /// Polls the heap usage, and forces a full GC when the daemon becomes idle or garbage has accumulated.
    private void run() throws InterruptedException {
        while (true) {
            Thread.sleep(CHECK_INTERVAL);
            long now = usedHeapBytes();
            boolean working = isWorking(now);
            // A minor collection hides how much was allocated, and a full collection would pause the work.
            if (wasWorking
                    && !working
                    && collectionMarker.refersTo(null)
                    && inconclusiveChecks < INCONCLUSIVE_CHECKS_MAX) {
                inconclusiveChecks++;
                working = true;
            }
            boolean isQuiet = wasWorking && !working;
            if (isQuiet || now > 2 * liveBytes + GARBAGE_BYTES) {
                System.gc();
                LibcMemory.trim();
                inconclusiveChecks = 0;
                liveBytes = usedHeapBytes();
            }
            wasWorking = working;
            collectionMarker = new WeakReference<>(new Object());
            heapBytesAtLastCheck = usedHeapBytes();
        }
    }

    /// Returns whether the daemon is busy, based on the heap growth since the last check.
    ///
    /// If a minor garbage collection has shrunk the heap meanwhile, growth is measured from the size after the
    /// last full collection. Heartbeats alone cause a minor collection every few minutes.
    private boolean isWorking(long heapBytes) {
        return heapBytes - (heapBytes < heapBytesAtLastCheck ? liveBytes : heapBytesAtLastCheck) > BUSY_THRESHOLD_BYTES;
    }

    /// Returns the current heap usage in bytes, including garbage.
    private static long usedHeapBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
