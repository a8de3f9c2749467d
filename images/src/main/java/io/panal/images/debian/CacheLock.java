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
    private static final Map<Path, ReentrantLock> HERE = new ConcurrentHashMap<>();

    /// @param waiting runs before each wait
    static CacheLock acquire(Path cache, String part, Runnable waiting) throws IOException {
        Path path = Files.createDirectories(cache).toRealPath().resolve(part + ".lock");
        ReentrantLock here = HERE.computeIfAbsent(path, _ -> new ReentrantLock());
        if (!here.tryLock()) {
            waiting.run();
            here.lock();
        }
        try {
            return new CacheLock(here, openAndLock(path, waiting));
        } catch (IOException | RuntimeException failed) {
            here.unlock();
            throw failed;
        }
    }

    /// The lock ends with the channel.
    private static FileChannel openAndLock(Path path, Runnable waiting) throws IOException {
        FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (file.tryLock() == null) {
                waiting.run();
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
