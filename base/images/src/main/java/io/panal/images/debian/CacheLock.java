package io.panal.images.debian;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Holds an exclusive lock on one part of the cache of Debian packages and images, against other threads and other
/// processes.
record CacheLock(ReentrantLock threadLock, FileChannel file) implements Closeable {
    /// The in-process lock for each lock file. A file lock excludes other processes, but a second file lock within
    /// the same JVM throws an exception.
    private static final Map<Path, ReentrantLock> THREAD_LOCKS = new ConcurrentHashMap<>();

    /// Blocks until the lock on one part of the cache is acquired.
    ///
    /// @param onWait a callback that runs before each wait for another thread or process
    static CacheLock acquire(Path cache, String part, Runnable onWait) throws IOException {
        Path path = Files.createDirectories(cache).toRealPath().resolve(part + ".lock");
        ReentrantLock threadLock = THREAD_LOCKS.computeIfAbsent(path, _ -> new ReentrantLock());
        if (!threadLock.tryLock()) {
            onWait.run();
            threadLock.lock();
        }
        try {
            return new CacheLock(threadLock, openAndLock(path, onWait));
        } catch (IOException | RuntimeException failed) {
            threadLock.unlock();
            throw failed;
        }
    }

    /// Opens the lock file, and blocks until the file lock is acquired. Closing the returned channel releases the
    /// lock.
    private static FileChannel openAndLock(Path path, Runnable onWait) throws IOException {
        FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (file.tryLock() == null) {
                onWait.run();
                file.lock();
            }
            return file;
        } catch (IOException | RuntimeException failed) {
            file.close();
            throw failed;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            threadLock.unlock();
        }
    }
}
