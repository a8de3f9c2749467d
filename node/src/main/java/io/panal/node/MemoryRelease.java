package io.panal.node;

import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.LibcMemory;
import java.time.Duration;

/// Returns unused memory to the system when the daemon becomes idle after work, and limits garbage while it works.
///
/// The virtual machine collects garbage only when it needs room, and an idle daemon never needs any: memory of the
/// last work, in the heap and in the C library, would stay resident for days. The amount of allocation shows whether
/// the daemon works. A busy daemon would collect garbage only at the heap's limit: a leader once had 1 GB of garbage
/// beside 80 MB in use, and the collection took so long that it lost the leadership.
final class MemoryRelease {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /// Allocating more than this between two checks counts as work; heartbeats allocate a tenth of it.
    private static final long BUSY_THRESHOLD_BYTES = 1 << 20;

    /// Garbage is collected when the heap exceeds twice the result of the last full collection by this much.
    private static final long GARBAGE_BYTES = 64 << 20;

    private boolean wasWorking = true;
    private long heapBytesAtLastCheck = usedHeapBytes();
    /// Bytes left by the last full collection.
    private long liveBytes = heapBytesAtLastCheck;

    /// Checks repeatedly until the process ends.
    static void start() {
        Thread _ = LastingThreads.virtual("memory-release").start(() -> {
            Interrupts.runOrReturn(() -> new MemoryRelease().run());
        });
    }

    private void run() throws InterruptedException {
        while (true) {
            Thread.sleep(CHECK_INTERVAL);
            long now = usedHeapBytes();
            boolean working = isWorking(now);
            boolean isQuiet = wasWorking && !working;
            if (isQuiet || now > 2 * liveBytes + GARBAGE_BYTES) {
                System.gc();
                LibcMemory.trim();
                liveBytes = usedHeapBytes();
            }
            wasWorking = working;
            heapBytesAtLastCheck = usedHeapBytes();
        }
    }

    /// Whether a small collection has left more than there was before; heartbeats alone cause one every few
    /// minutes.
    private boolean isWorking(long heapBytes) {
        return heapBytes - (heapBytes < heapBytesAtLastCheck ? liveBytes : heapBytesAtLastCheck) > BUSY_THRESHOLD_BYTES;
    }

    /// Bytes of the heap in use, including garbage.
    private static long usedHeapBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
