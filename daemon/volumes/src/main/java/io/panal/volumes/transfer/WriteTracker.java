package io.panal.volumes.transfer;

import io.panal.kernel.system.Extents;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Tells a node's replication rounds which blocks of large files they need not read. Thread-safe.
///
/// Tracking only saves time: whenever something is unknown, a round reads the whole file. See
/// `design/volumes.md#finding-changes`.
public final class WriteTracker {
    private static final System.Logger LOG = System.getLogger(WriteTracker.class.getName());
    /// The size below which reading a file is cheaper than tracking the file.
    private static final long FILE_BYTES_MIN = 2 << 20;
    /// The size above which the numbers of a file's blocks do not fit into an `int`.
    private static final long FILE_BYTES_MAX = 1L << 43;
    /// The time after which a trace that could not be started is tried again.
    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    /// The tracked disks, by device number.
    private final Map<Long, TrackedDisk> disks = new ConcurrentHashMap<>();
    /// The disk of each scratch directory whose rounds use the tracking.
    private final Map<Path, Long> users = new ConcurrentHashMap<>();
    /// The time of the next attempt to trace a disk, by device number. Guards the start and the end of traces.
    private final Map<Long, Deadline> retries = new HashMap<>();

    /// What a scan knows of a file.
    ///
    /// @param content the checksum of the content whose block checksums the scan has
    /// @param isLive whether the tasks run
    record Basis(Checksum content, boolean isLive) {}

    /// The tracking of one volume's files, for the rounds to one standby.
    final class OfVolume {
        private final Path scratch;
        private final boolean isEnabled;

        private OfVolume(Path scratch, boolean isEnabled) {
            this.scratch = scratch;
            this.isEnabled = isEnabled;
        }

        /// Begins to read a file, and writes the file's dirty pages to the disk.
        TrackedDisk.Reading beginScan(FileHandle file, Checksum known, boolean isLive) throws IOException {
            return isEnabled ? track(scratch, file, new Basis(known, isLive)) : TrackedDisk.Reading.whole();
        }

        /// Stops tracking all files except those with the given inodes.
        void retain(Set<Long> inodes) {
            for (TrackedDisk disk : disks.values()) {
                disk.forget(key -> key.scratch().equals(scratch) && !inodes.contains(key.inode()));
            }
        }
    }

    /// Returns the tracking for the rounds that keep their checksums in `scratch`, on the volume's file system.
    ///
    /// @param isLast whether the round ends a handover, and so reads whole files: its disk may be faulty
    OfVolume forVolume(Path scratch, OpenFile.FileSystem fileSystem, boolean isLast) {
        boolean writesInPlace = fileSystem == OpenFile.FileSystem.EXT4 || fileSystem == OpenFile.FileSystem.XFS;
        return new OfVolume(scratch, writesInPlace && !isLast);
    }

    /// Begins the scan of a file, and tracks the file from now on if possible.
    private TrackedDisk.Reading track(Path scratch, FileHandle file, Basis basis) throws IOException {
        long size = file.facts().sizeBytes();
        if (size < FILE_BYTES_MIN || size > FILE_BYTES_MAX) {
            return TrackedDisk.Reading.whole();
        }
        var key = new TrackedDisk.Key(scratch, file.inode().number());
        long device = file.inode().device();
        // A pause does not wait for what helps only later scans.
        Optional<TrackedDisk> disk = basis.isLive()
                ? open(device, scratch)
                : Optional.ofNullable(disks.get(device)).filter(known -> known.isTracked(key));
        if (disk.isEmpty()) {
            return TrackedDisk.Reading.whole();
        }
        Optional<Extents> extents = flushAndMap(file);
        if (extents.isEmpty()) {
            disk.get().forget(key::equals);
            return TrackedDisk.Reading.whole();
        }
        return disk.get().beginScan(key, file, extents.get(), basis);
    }

    /// Returns a file's extents; empty if they are unknown, as on a failed disk.
    private static Optional<Extents> flushAndMap(FileHandle file) throws IOException {
        try (OpenFile content = OpenFile.openForReading(file)) {
            return Extents.flushAndMap(content)
                    .filter(found -> found.count() == 0 || found.end(found.count() - 1) <= FILE_BYTES_MAX);
        } catch (KernelException failed) {
            LOG.log(Level.DEBUG, () -> "file is read whole reason=" + failed.getMessage());
            return Optional.empty();
        }
    }

    /// Returns the tracking of a disk, and starts it if necessary; empty if the disk cannot be traced.
    private Optional<TrackedDisk> open(long device, Path scratch) throws InterruptedIOException {
        TrackedDisk disk;
        synchronized (retries) {
            disk = disks.get(device);
            if (disk == null || disk.isClosed()) {
                if (!retries.getOrDefault(device, Deadline.after(Duration.ZERO)).isOver()) {
                    return Optional.empty();
                }
                try {
                    disk = TrackedDisk.start(scratch);
                } catch (IOException failed) {
                    LOG.log(
                            retries.containsKey(device) ? Level.DEBUG : Level.WARNING,
                            () -> "cannot trace a disk's writes, so rounds read changed files whole reason=" + failed);
                    retries.put(device, Deadline.after(RETRY_DELAY));
                    return Optional.empty();
                }
                disks.put(device, disk);
            }
            users.put(scratch, device);
        }
        try {
            disk.awaitEarlierWrites();
        } catch (InterruptedException _) {
            throw new InterruptedIOException("the copy was interrupted");
        }
        return Optional.of(disk);
    }

    /// Returns whether the trace of any disk has yet to be ended.
    public boolean isTracing() {
        return !disks.isEmpty();
    }

    /// Returns whether [#retain] would stop any tracking. Never waits for a disk.
    public boolean hasUnused(Predicate<Path> isUsed) {
        return !users.keySet().stream().allMatch(isUsed);
    }

    /// Stops tracking for the scratch directories that are no longer used, and ends the traces of idle disks.
    public void retain(Predicate<Path> isUsed) {
        synchronized (retries) {
            users.keySet().removeIf(isUsed.negate());
            for (var disk : List.copyOf(disks.entrySet())) {
                disk.getValue().forget(key -> !users.containsKey(key.scratch()));
                if (!users.containsValue(disk.getKey())) {
                    disk.getValue().close();
                    disks.remove(disk.getKey());
                }
            }
        }
    }
}
