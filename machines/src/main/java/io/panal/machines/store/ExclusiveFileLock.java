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

/// A lock between threads and processes. The kernel releases it when its holder dies.
///
/// The kernel's record locks belong to a whole process, so a second lock separates this process's threads.
public final class ExclusiveFileLock implements AutoCloseable {
    private static final Map<Path, Semaphore> THREAD_LOCKS = new ConcurrentHashMap<>();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final Semaphore threadLock;
    private final Path file;
    private final FileChannel channel;
    private boolean deletesFileOnClose;

    private ExclusiveFileLock(Semaphore threadLock, Path file, FileChannel channel) {
        this.threadLock = threadLock;
        this.file = file;
        this.channel = channel;
    }

    /// Work to do while holding the lock.
    @FunctionalInterface
    public interface LockedFunction<T> {
        T apply(ExclusiveFileLock held) throws IOException;
    }

    /// Work without a result to do while holding the lock.
    @FunctionalInterface
    public interface LockedAction {
        void run(ExclusiveFileLock held) throws IOException;
    }

    /// Waits up to two minutes for the lock, then does the work.
    public static <T> T callLocked(Path file, LockedFunction<T> function) throws IOException {
        try (var held = acquire(file)) {
            return function.apply(held);
        }
    }

    /// Waits up to two minutes for the lock, then does the work.
    public static void runLocked(Path file, LockedAction action) throws IOException {
        try (var held = acquire(file)) {
            action.run(held);
        }
    }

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

    /// Whether anybody holds the lock.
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

    /// Deletes the file when the lock is released, because what it protected no longer exists.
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

    /// The previous holder may have deleted the file after we opened it; its inode number shows this. Do not open
    /// the file a second time to check: closing any descriptor of a file releases all of a process's locks on it.
    private static Optional<Object> inodeNumber(Path file) throws IOException {
        try {
            return Optional.of(Files.getAttribute(file, "unix:ino"));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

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

    /// The previous holder may also have deleted the directory after we created it and before we opened the file.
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

    private static InterruptedIOException toInterruptedIoException(InterruptedException cause) {
        Thread.currentThread().interrupt();
        var failure = new InterruptedIOException("interrupted while waiting for another command");
        failure.initCause(cause);
        return failure;
    }
}
