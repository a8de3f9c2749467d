package io.panal.volumes.transfer;

import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.DiskWrites;
import io.panal.kernel.system.Extents;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.PlatformThreads;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Passes the writes to one disk to the [TrackedFile]s on that disk. Thread-safe.
final class TrackedDisk {
    private static final System.Logger LOG = System.getLogger(TrackedDisk.class.getName());
    /// The time between two readings of the kernel's trace, which is short enough for 40,000 writes a second.
    private static final Duration DRAIN_INTERVAL = Duration.ofMillis(200);
    /// The number of writes that are collected before they are passed to the files.
    private static final int BATCH_WRITES = 4096;
    /// The limit for the remembered files with direct writes.
    private static final int DIRECT_FILES_MAX = 1000;

    private final DiskWrites trace;
    private final Collector collector = new Collector();
    /// The time since the trace has begun.
    private final Stopwatch age = Stopwatch.start();

    private final Map<Key, Entry> files = new HashMap<>();
    /// The time since the last write with `O_DIRECT`, by inode.
    private final Map<Long, Stopwatch> directWrites = new HashMap<>();
    /// The time since a write with `O_DIRECT` may have been missed; empty if none was.
    private Optional<Stopwatch> lastLoss = Optional.empty();

    private boolean isClosed;

    /// Names a file within the rounds to one standby.
    ///
    /// @param scratch the directory with the checksums of these rounds
    record Key(Path scratch, long inode) {}

    /// A tracked file with its reserved memory.
    private record Entry(TrackedFile file, MemoryAccount.Claim memory) {}

    /// The start of one file's scan.
    ///
    /// @param unchanged the blocks that the scan need not read
    /// @param onRead the callback for the checksum of the content, once the scan has read all other blocks
    record Reading(BitSet unchanged, Consumer<Checksum> onRead) {
        /// Returns the reading of a file about which nothing is known.
        static Reading whole() {
            return new Reading(new BitSet(), _ -> {});
        }
    }

    private TrackedDisk(DiskWrites trace) {
        this.trace = trace;
    }

    /// Starts tracking the disk of a directory.
    static TrackedDisk start(Path directory) throws IOException {
        var disk = new TrackedDisk(DiskWrites.start(directory));
        try {
            PlatformThreads.start(
                    "disk-writes",
                    () -> Interrupts.runOrReturn(() -> {
                        while (disk.drain(false)) {
                            Thread.sleep(DRAIN_INTERVAL);
                        }
                    }));
        } catch (IOException failed) {
            disk.close();
            throw failed;
        }
        return disk;
    }

    /// Waits until the direct writes that have begun before the trace can be taken to have ended. A program that
    /// still writes directly shows in the trace.
    void awaitEarlierWrites() throws InterruptedException {
        Thread.sleep(FileSyncSource.SETTLING_TIME.minus(age.elapsed()));
    }

    synchronized boolean isTracked(Key key) {
        return files.containsKey(key);
    }

    /// Begins the scan of a file whose dirty pages were just written, as [TrackedFile#beginScan] does.
    synchronized Reading beginScan(Key key, FileHandle file, Extents extents, WriteTracker.Basis basis) {
        if (!drain(true)) {
            return Reading.whole();
        }
        long size = file.facts().sizeBytes();
        Entry entry = files.computeIfAbsent(
                key, _ -> new Entry(new TrackedFile(), MemoryAccount.OF_DAEMON.open(MemoryOwner.CACHES, "changes")));
        if (!entry.memory().tryResize(TrackedFile.estimateMemory(size, extents), 0)) {
            forget(key::equals);
            return Reading.whole();
        }
        BitSet unchanged = entry.file().beginScan(extents, size, basis.content(), basis.isLive());
        boolean hasDirectWrites = directWrites.containsKey(key.inode()) || lastLoss.isPresent();
        BitSet settled = entry.file().findSettledBlocks(size, hasDirectWrites);
        return new Reading(unchanged, content -> {
            synchronized (this) {
                entry.file().endScan(settled, content);
            }
        });
    }

    /// Reads the trace, and returns false if the tracking has ended.
    ///
    /// @param isForScan whether the files must know of all writes up to now
    private synchronized boolean drain(boolean isForScan) {
        if (isClosed) {
            return false;
        }
        try {
            directWrites.values().removeIf(TrackedDisk::isLongAgo);
            lastLoss = lastLoss.filter(since -> !isLongAgo(since));
            trace.drain(collector);
            if (isForScan) {
                trace.requireEnabled();
                collector.distribute();
            }
        } catch (IOException failed) {
            LOG.log(Level.WARNING, () -> "tracking of a disk's writes has ended reason=" + failed.getMessage());
            close();
        }
        return !isClosed;
    }

    private static boolean isLongAgo(Stopwatch write) {
        return write.hasReached(TrackedFile.DIRECT_WRITE_TIME);
    }

    /// Stops tracking the matching files.
    synchronized void forget(Predicate<Key> which) {
        for (var entry : files.entrySet()) {
            if (which.test(entry.getKey())) {
                entry.getValue().memory().close();
            }
        }
        files.keySet().removeIf(which);
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /// Ends the trace, and forgets all files.
    synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        forget(_ -> true);
        try {
            trace.close();
        } catch (IOException failed) {
            LOG.log(Level.DEBUG, () -> "trace of a disk stays reason=" + failed.getMessage());
        }
    }

    /// Collects writes into batches, so that each file's extents are searched once for many writes.
    private final class Collector implements DiskWrites.Listener {
        private final long[] starts = new long[BATCH_WRITES];
        private final long[] ends = new long[BATCH_WRITES];
        private int count;

        @Override
        public void onWrite(long start, long end) {
            starts[count] = start;
            ends[count] = end;
            if (++count == BATCH_WRITES) {
                distribute();
            }
        }

        @Override
        public void onDirectWrite(long inode) {
            if (directWrites.size() < DIRECT_FILES_MAX || directWrites.containsKey(inode)) {
                directWrites.put(inode, Stopwatch.start());
            } else {
                lastLoss = Optional.of(Stopwatch.start());
            }
        }

        @Override
        public void onLoss() {
            lastLoss = Optional.of(Stopwatch.start());
            files.values().forEach(entry -> entry.file().recordLoss());
        }

        /// Merges the collected writes, and passes them to all files.
        void distribute() {
            if (count == 0) {
                return;
            }
            // Sorting the starts and the ends separately keeps the union of the ranges.
            Arrays.sort(starts, 0, count);
            Arrays.sort(ends, 0, count);
            int last = 0;
            for (int next = 1; next < count; next++) {
                if (starts[next] > ends[last]) {
                    starts[++last] = starts[next];
                }
                ends[last] = ends[next];
            }
            for (Entry entry : files.values()) {
                entry.file().recordWrites(starts, ends, last + 1);
            }
            count = 0;
        }
    }
}
