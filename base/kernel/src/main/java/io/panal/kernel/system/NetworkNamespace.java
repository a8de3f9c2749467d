package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Runs code inside a Linux network namespace. A file identifies the namespace, and keeps the namespace alive.
///
/// The code runs on a single-use platform thread, so that no other code runs in the wrong namespace. Sockets that
/// the code opens stay in the namespace. The code cannot start threads or programs, because a new thread would
/// inherit the namespace. Even waking a virtual thread could start a new carrier thread.
///
/// @param path a bind mount of the namespace, or a file below `/proc`
public record NetworkNamespace(Path path) {
    private static final Path PROCESS_NAMESPACE = Path.of("/proc/self/ns/net");
    private static final Path THREAD_NAMESPACE = Path.of("/proc/thread-self/ns/net");

    /// An operation to run inside a network namespace.
    @FunctionalInterface
    public interface NamespaceAction<T> {
        /// Performs the operation inside the namespace, and returns the result. Must not start threads or
        /// programs.
        T run() throws IOException;
    }

    /// Returns the network namespace in which this process runs.
    public static NetworkNamespace ofProcess() {
        return new NetworkNamespace(PROCESS_NAMESPACE);
    }

    /// Takes a named lock that is exclusive within this process's network namespace, by binding an abstract unix
    /// socket. Closing the descriptor releases the lock.
    ///
    /// @return empty if another process holds the lock for the same purpose
    public static Optional<OpenDescriptor> reserve(String purpose) throws IOException {
        try {
            return Optional.of(new OpenDescriptor(Sockets.bindAbstractName(purpose)));
        } catch (KernelException taken) {
            if (taken.error() == KernelException.EADDRINUSE) {
                return Optional.empty();
            }
            throw taken;
        }
    }

    /// Creates a network namespace that is bind-mounted at `path` and exists until [#remove], and runs `work`
    /// inside.
    ///
    /// If the work fails, the namespace is removed. The directory of `path` must exist.
    public static <T> T create(Path path, NamespaceAction<T> work) throws IOException {
        return SingleUseThread.run(() -> {
            SystemCalls.forbidNewThreads();
            SystemCalls.newNetworkNamespace();
            Files.createFile(path);
            try {
                SystemCalls.bindMount(THREAD_NAMESPACE, path);
                return work.run();
            } catch (IOException | RuntimeException failure) {
                new NetworkNamespace(path).remove();
                throw failure;
            }
        });
    }

    /// Runs `work` in a new network namespace, which is discarded afterwards.
    public static <T> T inTemporary(NamespaceAction<T> work) throws IOException {
        return SingleUseThread.run(() -> {
            SystemCalls.forbidNewThreads();
            SystemCalls.newNetworkNamespace();
            return work.run();
        });
    }

    /// Runs `work` inside this network namespace, and returns the result. Uses a separate thread, except for the
    /// process's own namespace.
    public <T> T enter(NamespaceAction<T> work) throws IOException {
        if (path.equals(PROCESS_NAMESPACE)) {
            return work.run();
        }
        return SingleUseThread.run(() -> {
            SystemCalls.forbidNewThreads();
            try (OpenDescriptor open = OpenDescriptor.of(path)) {
                SystemCalls.enterNetworkNamespace(open.number());
            }
            return work.run();
        });
    }

    /// Returns whether the file that identifies this namespace exists.
    public boolean exists() {
        return Files.exists(path);
    }

    /// Opens the namespace's file, so that a netlink message can refer to the namespace. The caller must close the
    /// descriptor.
    public OpenDescriptor open() throws IOException {
        return OpenDescriptor.of(path);
    }

    /// Unmounts and deletes the namespace's file. The kernel destroys the namespace when the last process and
    /// socket are gone. Idempotent.
    public void remove() throws IOException {
        try {
            SystemCalls.unmount(path);
        } catch (KernelException notMounted) {
            if (notMounted.error() != KernelException.EINVAL && notMounted.error() != KernelException.ENOENT) {
                throw notMounted;
            }
        }
        Files.deleteIfExists(path);
    }
}
