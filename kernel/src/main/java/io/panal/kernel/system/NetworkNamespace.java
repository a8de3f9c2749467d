package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A network namespace, named by a file that keeps it alive.
///
/// Work inside it runs on a platform thread that ends afterwards, so that no other code runs in the wrong namespace.
/// Sockets opened by the work stay in the namespace. So would a thread, also the carrier of a virtual thread that it
/// wakes; therefore the work can start neither threads nor programs.
///
/// @param path a bind mount of the namespace, or a file below `/proc`
public record NetworkNamespace(Path path) {
    private static final Path PROCESS_NAMESPACE = Path.of("/proc/self/ns/net");
    private static final Path THREAD_NAMESPACE = Path.of("/proc/thread-self/ns/net");

    /// Work to do inside a namespace.
    @FunctionalInterface
    public interface NamespaceAction<T> {
        T run() throws IOException;
    }

    /// The network namespace of this process.
    public static NetworkNamespace ofProcess() {
        return new NetworkNamespace(PROCESS_NAMESPACE);
    }

    /// Reserves this process's network namespace for a purpose, until the descriptor is closed.
    ///
    /// @return empty if another process has reserved it for the same purpose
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

    /// Creates a namespace that exists until [#remove], and does work inside it. `path` becomes its bind mount.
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

    /// Does work in a new namespace, which ends with the work.
    public static <T> T inTemporary(NamespaceAction<T> work) throws IOException {
        return SingleUseThread.run(() -> {
            SystemCalls.forbidNewThreads();
            SystemCalls.newNetworkNamespace();
            return work.run();
        });
    }

    /// Does work inside the namespace.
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

    /// Whether the namespace's file exists.
    public boolean exists() {
        return Files.exists(path);
    }

    /// Opens the namespace, so that a netlink message can refer to it. The caller closes the descriptor.
    public OpenDescriptor open() throws IOException {
        return OpenDescriptor.of(path);
    }

    /// Removes the namespace's file. The kernel removes the namespace with its last process and socket. Safe to
    /// repeat.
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
