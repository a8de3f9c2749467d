package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.DEBUG;

import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Measures this node's pinned volumes, and deletes what has expired. Both can take long, so they have a thread of
/// their own.
final class VolumeUpkeep {
    private static final System.Logger LOG = System.getLogger(VolumeUpkeep.class.getName());
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /// Measuring takes at most this part of the time.
    private static final int PAUSE_FACTOR = 100;

    private final VolumeCopies copies;
    private final Map<String, Long> sizes = new ConcurrentHashMap<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread;
    private volatile List<String> pinned = List.of();

    /// @param isNeeded see [VolumeCopies#deleteLeftovers]
    /// @param onSizeChanged called when a size has changed
    VolumeUpkeep(VolumeCopies copies, Predicate<Path> isNeeded, Runnable onSizeChanged) {
        this.copies = copies;
        this.thread = LastingThreads.virtual("volume-upkeep").start(() -> run(isNeeded, onSizeChanged));
    }

    /// @return negative if it was not measured yet
    long sizeBytes(String name) {
        return sizes.getOrDefault(name, -1L);
    }

    /// Something has changed, so the next rounds follow quickly.
    void updateVolumes(List<String> names) {
        pinned = names;
        wakeUps.release();
    }

    private void run(Predicate<Path> isNeeded, Runnable onSizeChanged) {
        Duration pause = SHORTEST_PAUSE;
        try {
            while (true) {
                boolean isRequested = wakeUps.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS);
                if (isRequested) {
                    // The start of a task that has just moved goes first.
                    Thread.sleep(SHORTEST_PAUSE);
                    int _ = wakeUps.drainPermits();
                }
                Duration took = measureAndCleanUp(isNeeded, onSizeChanged);
                Duration next =
                        isRequested ? SHORTEST_PAUSE : Collections.min(List.of(pause.multipliedBy(2), LONGEST_PAUSE));
                pause = Collections.max(List.of(next, took.multipliedBy(PAUSE_FACTOR)));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return how long measuring took
    private Duration measureAndCleanUp(Predicate<Path> isNeeded, Runnable onSizeChanged) {
        Stopwatch begin = Stopwatch.start();
        List<String> names = pinned;
        sizes.keySet().retainAll(names);
        for (String name : names) {
            runLoggingFailure(() -> {
                long bytes = FileTrees.sizeBytes(copies.data(name));
                // Each change is an entry of the log.
                if (Math.abs(bytes - sizeBytes(name)) > sizeBytes(name) / 100) {
                    sizes.put(name, bytes);
                    onSizeChanged.run();
                }
            });
        }
        Duration took = begin.elapsed();
        runLoggingFailure(() -> copies.deleteLeftovers(isNeeded));
        runLoggingFailure(() -> copies.listNamedVolumes().forEach(name -> runLoggingFailure(() -> copies.deleteIfExpired(name))));
        return took;
    }

    private interface Chore {
        void run() throws IOException;
    }

    private static void runLoggingFailure(Chore chore) {
        try {
            SingleUseThread.run(() -> {
                chore.run();
                return true;
            });
        } catch (IOException failed) {
            LOG.log(DEBUG, () -> "upkeep of volumes will be tried again reason=" + failed.getMessage());
        }
    }

    void close() {
        thread.interrupt();
    }
}
