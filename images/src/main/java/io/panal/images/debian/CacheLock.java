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

/// Keeps other threads and programs from one part of the cache.
record CacheLock(ReentrantLock threadLock, FileChannel file) implements Closeable {
    /// A file lock excludes other programs, but a second one within this program throws an exception.
    private static final Map<Path, ReentrantLock> THREAD_LOCKS = new ConcurrentHashMap<>();

    /// @param onWait runs before each wait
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

    /// The lock ends with the channel.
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
