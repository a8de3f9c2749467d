package io.panal.containers.logs;

import io.panal.api.codec.Codec;
import io.panal.containers.plan.LogPlan;
import io.panal.core.agent.LogRetention;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HeldLock;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// The directory that retains one removed task's log. The directory is named by the container ID, and is valid
/// once the description file exists. The log first consists of hard links to the container's files, and later of
/// one zip file ([PackedLogs]).
final class KeptLog implements LogRetention.Log {
    /// The file with the removed task's metadata and log settings.
    private static final String DESCRIPTION_FILE = "task.json";
    /// The file with a removed task's log after compression.
    private static final String PACKED_FILE = "log.zip";
    /// The assumed disk block size, for estimating a log's disk usage.
    private static final int BLOCK_BYTES = 4096;
    /// A placeholder for the append buffer of [LogFile], because nothing appends to a retained log.
    private static final LogLines UNUSED_BUFFER = new LogLines();

    /// The content of `task.json`: the removed task, the log's settings and the time of removal.
    record Description(KeptTask task, LogPlan plan, Instant removedAt) {}

    /// The directory with the removed task's log, named by container ID.
    private final Path directory;
    /// The metadata of the removed task that wrote this log.
    private final KeptTask task;
    /// The time at which the task's container was removed.
    private final Instant removedAt;
    /// Keeps the uncompressed log files from being deleted while a reader holds the read lock.
    private final ReentrantReadWriteLock plainFilesLock = new ReentrantReadWriteLock();
    /// The log's disk usage at the last measurement; 0 before the first.
    private volatile long bytes;
    /// Indicates that the log is compressed, or needs no compression.
    private volatile boolean isSettled;

    KeptLog(Path directory, Description description) {
        this.directory = directory;
        this.task = description.task();
        this.removedAt = description.removedAt();
    }

    /// Returns the log files and the forwarding position file in a container's directory or a retained log's
    /// directory.
    static List<Path> filesIn(Path directory) throws IOException {
        String name = directory.getFileName() + "-json.log";
        return Directories.listIfPresent(directory).stream()
                .filter(file -> file.getFileName().toString().startsWith(name) || file.endsWith(LogPosition.FILE))
                .toList();
    }

    /// Preserves a task's log files in a new directory, by hard link or else by copy. Writes the metadata last.
    static void create(Path directory, Description description, List<Path> files) throws IOException {
        FileTrees.delete(directory);
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (Path file : files) {
            try {
                Files.createLink(directory.resolve(file.getFileName()), file);
            } catch (FileSystemException _) {
                // The containers' directory may be a mount of its own.
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
        Files.write(directory.resolve(DESCRIPTION_FILE), Codec.JSON.write(description));
    }

    /// Reads a retained log's `task.json`. Not cached, because the log's attributes may be large.
    ///
    /// @return empty if the directory is unfinished or deleted
    static Optional<Description> readDescription(Path directory) throws IOException {
        try {
            byte[] json = Files.readAllBytes(directory.resolve(DESCRIPTION_FILE));
            return json.length == 0 ? Optional.empty() : Optional.of(Codec.JSON.read(json, Description.class));
        } catch (NoSuchFileException | Codec.Malformed _) {
            return Optional.empty();
        }
    }

    /// Returns a handle for reading the `ID-json.log` files in a directory that is named by container ID.
    static LogFile file(Path directory, LogPlan plan) {
        return new LogFile(directory.resolve(directory.getFileName() + "-json.log"), plan, UNUSED_BUFFER);
    }

    /// Returns the ID of the removed container that wrote this log.
    String container() {
        return directory.getFileName().toString();
    }

    /// Returns the metadata of the removed task that wrote this log.
    KeptTask task() {
        return task;
    }

    @Override
    public String stack() {
        return task.stack();
    }

    @Override
    public Instant removedAt() {
        return removedAt;
    }

    /// Returns the disk usage of this removed task's log. Returns 0 until [#measureDiskUsage] has run, so that a
    /// log that is not yet compressed does not cause other logs to be deleted.
    @Override
    public long bytes() {
        return bytes;
    }

    /// Recomputes the value of [#bytes] from the log's files, in whole disk blocks.
    void measureDiskUsage() throws IOException {
        long blocks = 1;
        for (Path file : Directories.listIfPresent(directory)) {
            blocks += Math.ceilDiv(file.toFile().length(), BLOCK_BYTES);
        }
        bytes = blocks * BLOCK_BYTES;
    }

    /// Returns whether the log has its final form on disk, so that [#pack] has nothing left to do.
    boolean isSettled() {
        return isSettled;
    }

    /// Returns whether the log has been compressed into a zip file.
    boolean isPacked() {
        return Files.exists(directory.resolve(PACKED_FILE));
    }

    /// Compresses a removed task's log into one zip file, and deletes the uncompressed files unless a reader is
    /// active. A log that fits into one disk block stays uncompressed.
    ///
    /// @param bytesMax the size limit, beyond which the oldest lines are dropped
    void pack(long bytesMax) throws IOException {
        List<Path> plain = filesIn(directory);
        if (!isPacked()) {
            Optional<Description> description = readDescription(directory);
            if (description.isEmpty()
                    || plain.stream().mapToLong(file -> file.toFile().length()).sum() <= BLOCK_BYTES) {
                isSettled = true;
                return;
            }
            Path partial = directory.resolve("packing.tmp");
            try {
                PackedLogs.write(file(directory, description.get().plan()), partial, bytesMax);
                DurableFile.rename(partial, directory.resolve(PACKED_FILE));
            } finally {
                Files.deleteIfExists(partial);
            }
        }
        if (plainFilesLock.writeLock().tryLock()) {
            // Later readers find the packed file.
            plainFilesLock.writeLock().unlock();
            for (Path file : plain) {
                Files.deleteIfExists(file);
            }
            isSettled = true;
        }
    }

    /// Streams the removed task's log lines that match `query`, from the zip file or the plain files.
    void read(LogQuery query, LogReceiver receiver) throws IOException {
        Optional<LogPlan> plan = readDescription(directory).map(Description::plan);
        if (plan.isEmpty()) {
            return;
        }
        receiver.onAttributes(plan.get().details());
        try (var _ = HeldLock.lock(plainFilesLock.readLock())) {
            if (isPacked()) {
                PackedLogs.read(directory.resolve(PACKED_FILE), query, receiver);
            } else {
                new LogReader(file(directory, plan.get()), query, receiver).read();
            }
        }
    }

    /// Deletes this retained log from disk, beginning with the metadata.
    void delete() throws IOException {
        Files.deleteIfExists(directory.resolve(DESCRIPTION_FILE));
        FileTrees.delete(directory);
    }
}
