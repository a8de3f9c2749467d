package io.panal.machines.store;

import io.panal.machines.model.MachineFailure;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A file lock that excludes both other processes and other threads. The kernel releases the lock when the holder
/// dies.
///
/// POSIX record locks belong to a whole process, so an additional semaphore excludes the other threads of this
/// process.
public final class ExclusiveFileLock implements AutoCloseable {
    /// Maps each lock file to the semaphore that excludes other threads of this process.
    private static final Map<Path, Semaphore> THREAD_LOCKS = new ConcurrentHashMap<>();
    /// The longest wait for another thread or process to release the lock.
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /// The pause between attempts to lock the file.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// Excludes the other threads of this process, which a POSIX file lock does not.
    private final Semaphore threadLock;
    /// The path of the lock file.
    private final Path file;
    /// The open lock file. Closing the channel releases the kernel's lock.
    private final FileChannel channel;
    private boolean deletesFileOnClose;

    private ExclusiveFileLock(Semaphore threadLock, Path file, FileChannel channel) {
        this.threadLock = threadLock;
        this.file = file;
        this.channel = channel;
    }

    /// A callback that computes a result while the file lock is held.
    @FunctionalInterface
    public interface LockedFunction<T> {
        /// Computes the result while the caller holds the given lock.
        T apply(ExclusiveFileLock held) throws IOException;
    }

    /// A callback without a result that runs while the file lock is held.
    @FunctionalInterface
    public interface LockedAction {
        /// Performs the action while the caller holds the given lock.
        void run(ExclusiveFileLock held) throws IOException;
    }

    /// Locks a file, calls the function, releases the lock, and returns the function's result.
    ///
    /// @throws MachineFailure if the lock is not available within two minutes
    public static <T> T callLocked(Path file, LockedFunction<T> function) throws IOException {
        try (var held = acquire(file)) {
            return function.apply(held);
        }
    }

    /// Locks a file, runs the action, and releases the lock.
    ///
    /// @throws MachineFailure if the lock is not available within two minutes
    public static void runLocked(Path file, LockedAction action) throws IOException {
        try (var held = acquire(file)) {
            action.run(held);
        }
    }

    /// Locks a file exclusively, against both other threads and other processes. Waits up to two minutes for the
    /// threads, and then up to two minutes for the processes.
    private static ExclusiveFileLock acquire(Path file) throws IOException {
        var threads = THREAD_LOCKS.computeIfAbsent(file, _ -> new Semaphore(1));
        try {
            if (!threads.tryAcquire(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw timeoutFailure(file);
            }
        } catch (InterruptedException interrupted) {
            throw toInterruptedIoException(interrupted);
        }
        try {
            return new ExclusiveFileLock(threads, file, openAndLock(file));
        } catch (IOException | RuntimeException failure) {
            threads.release();
            throw failure;
        }
    }

    /// Returns whether any thread or process holds the lock on a file, without waiting.
    public static boolean isHeld(Path file) throws IOException {
        var threads = THREAD_LOCKS.computeIfAbsent(file, _ -> new Semaphore(1));
        if (!threads.tryAcquire()) {
            return true;
        }
        if (!Files.exists(file)) {
            threads.release();
            return false;
        }
        FileChannel channel = null;
        try {
            channel = open(file);
            return channel.tryLock() == null;
        } finally {
            release(threads, channel);
        }
    }

    /// Marks the lock file for deletion when the lock is released. Used when the protected resource no longer
    /// exists.
    public void deleteOnClose() {
        deletesFileOnClose = true;
    }

    @Override
    public void close() throws IOException {
        try {
            if (deletesFileOnClose) {
                Files.deleteIfExists(file);
            }
        } finally {
            release(threadLock, channel);
        }
    }

    /// Opens and locks the file, and retries if the previous holder deleted the file in the meantime.
    private static FileChannel openAndLock(Path file) throws IOException {
        var deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            var channel = open(file);
            var before = inodeNumber(file);
            if (lockBefore(deadline, channel).isEmpty()) {
                channel.close();
                throw timeoutFailure(file);
            }
            if (before.isPresent() && before.equals(inodeNumber(file))) {
                return channel;
            }
            channel.close();
        }
        throw timeoutFailure(file);
    }

    /// Returns the inode number of the lock file, or empty if the file is missing. The number reveals whether the
    /// previous holder deleted the file after this process opened the file.
    ///
    /// Do not reopen the file for this check: closing any descriptor of a file releases all of the process's locks
    /// on that file.
    private static Optional<Object> inodeNumber(Path file) throws IOException {
        try {
            return Optional.of(Files.getAttribute(file, "unix:ino"));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    /// Polls for the file lock until a `System.nanoTime()` deadline, and returns empty on timeout.
    private static Optional<FileLock> lockBefore(long deadline, FileChannel channel) throws IOException {
        while (System.nanoTime() < deadline) {
            var lock = channel.tryLock();
            if (lock != null) {
                return Optional.of(lock);
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException interrupted) {
                channel.close();
                throw toInterruptedIoException(interrupted);
            }
        }
        return Optional.empty();
    }

    /// Opens the lock file, creating the file and the parent directory if needed. Retries, because the previous
    /// holder may delete the directory between the two steps.
    private static FileChannel open(Path file) throws IOException {
        for (var tries = 0; tries < 10; tries++) {
            Files.createDirectories(file.toAbsolutePath().getParent());
            try {
                return FileChannel.open(
                        file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ);
            } catch (NoSuchFileException directoryGone) {
                Thread.onSpinWait();
            }
        }
        throw timeoutFailure(file);
    }

    /// Releases the file lock by closing the channel, and then the lock between threads.
    private static void release(Semaphore threadLock, @Nullable FileChannel channel) throws IOException {
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            threadLock.release();
        }
    }

    private static MachineFailure timeoutFailure(Path file) {
        return new MachineFailure(
                "another command has been working on this for two minutes (lock %s); try again later".formatted(file));
    }

    /// Restores the thread's interrupt flag, and wraps the interruption in an IO exception.
    private static InterruptedIOException toInterruptedIoException(InterruptedException cause) {
        Thread.currentThread().interrupt();
        var failure = new InterruptedIOException("interrupted while waiting for another command");
        failure.initCause(cause);
        return failure;
    }
}
