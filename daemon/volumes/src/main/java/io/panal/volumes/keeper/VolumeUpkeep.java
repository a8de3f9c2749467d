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

/// Measures the sizes of this node's pinned volumes, and deletes expired copies and leftovers. Both can take long,
/// and so run on a separate thread.
final class VolumeUpkeep {
    private static final System.Logger LOG = System.getLogger(VolumeUpkeep.class.getName());
    /// The initial interval between measurements of the volumes' sizes.
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);
    /// The maximum interval between two measurements of the volumes' sizes. The interval doubles until reaching
    /// this value.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /// The minimum ratio of idle time to the time spent measuring volume sizes, so that measuring takes at most 1%
    /// of the time.
    private static final int PAUSE_FACTOR = 100;

    /// Locates and deletes volume directories on this node's disk.
    private final VolumeCopies copies;
    /// The last measured size in bytes, by volume name.
    private final Map<String, Long> sizes = new ConcurrentHashMap<>();
    /// Wakes the background thread for an early measurement of volume sizes.
    private final Semaphore wakeUps = new Semaphore(0);
    /// The background thread that measures volumes and deletes leftovers.
    private final Thread thread;
    /// The names of the volumes that this node owns, whose sizes are measured.
    private volatile List<String> pinned = List.of();

    /// Starts the upkeep thread.
    ///
    /// @param isNeeded whether a staging or scratch directory is still in use; see [VolumeCopies#deleteLeftovers]
    /// @param onSizeChanged the callback to run when a volume's size has changed
    VolumeUpkeep(VolumeCopies copies, Predicate<Path> isNeeded, Runnable onSizeChanged) {
        this.copies = copies;
        this.thread = LastingThreads.virtual("volume-upkeep").start(() -> run(isNeeded, onSizeChanged));
    }

    /// Returns the last measured size of a volume, or -1 if the volume was not measured yet.
    long sizeBytes(String name) {
        return sizes.getOrDefault(name, -1L);
    }

    /// Sets the names of the volumes whose sizes are measured, and schedules an early measurement.
    void updateVolumes(List<String> names) {
        pinned = names;
        wakeUps.release();
    }

    /// Periodically measures volume sizes and deletes obsolete volume copies, until the thread is interrupted. The
    /// interval grows while no run is requested.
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

    /// Measures the disk usage of the volumes bound to this node, and deletes leftover files and expired volume
    /// copies.
    ///
    /// @return the time spent on measuring alone
    private Duration measureAndCleanUp(Predicate<Path> isNeeded, Runnable onSizeChanged) {
        Stopwatch begin = Stopwatch.start();
        List<String> names = pinned;
        sizes.keySet().retainAll(names);
        for (String name : names) {
            runLoggingFailure(() -> {
                long bytes = FileTrees.sizeBytes(copies.data(name));
                // Ignore changes of up to 1%, because each reported change becomes an entry of the Raft log.
                if (Math.abs(bytes - sizeBytes(name)) > sizeBytes(name) / 100) {
                    sizes.put(name, bytes);
                    onSizeChanged.run();
                }
            });
        }
        Duration took = begin.elapsed();
        runLoggingFailure(() -> copies.deleteLeftovers(isNeeded));
        runLoggingFailure(
                () -> copies.listNamedVolumes().forEach(name -> runLoggingFailure(() -> copies.deleteIfExpired(name))));
        return took;
    }

    /// A background size measurement or cleanup of volume files, whose failure is only logged.
    private interface Chore {
        /// Measures or deletes volume files. The next periodic pass retries after a failure.
        void run() throws IOException;
    }

    /// Runs a volume size measurement or cleanup on a separate thread, and waits for the end. An I/O failure is
    /// only logged, because the work is retried later.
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

    /// Stops the background measurement and cleanup, without waiting.
    void close() {
        thread.interrupt();
    }
}
