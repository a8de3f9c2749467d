package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Runs work that sees a directory as the root of the file system, so that no symbolic link can lead out of it.
///
/// The work runs on a separate thread in a mount namespace that ends with it. It cannot start threads, and should
/// not wake virtual ones, which may then take 100 ms.
public final class PrivateRoot {
    private static final long PRIVATE_RECURSIVE = 16384 | 262144;
    private static final long READ_ONLY = 1;
    private static final long BIND_RECURSIVE = 4096 | 16384;
    private static final long BIND_REMOUNT = 4096 | 32;

    /// A mount that only the work sees.
    ///
    /// @param type   file system type, or `bind` for a bind mount of the host's files
    /// @param target the path as the work sees it
    /// @param data   options of the file system
    public record Mount(String type, String source, String target, boolean readOnly, String data) {}

    /// Mounts file systems, for example with [HostMounts].
    @FunctionalInterface
    public interface Mounting {
        void run() throws IOException;
    }

    /// Java cannot load classes under another root. Naming them here loads them before.
    static final List<List<Class<?>>> PRELOADED_CLASSES = List.of(
            FileHandle.PRELOADED_CLASSES,
            FileTrees.PRELOADED_CLASSES,
            List.of(HeldLock.class, Interrupts.class, Interrupts.InterruptibleAction.class, Interrupts.InterruptibleSupplier.class));

    private PrivateRoot() {}

    /// Loads and initializes classes with their nested classes, so that work under another root can use them.
    public static void loadClasses(List<Class<?>> classes) {
        for (Class<?> outer : classes) {
            for (Class<?> member : outer.getNestMembers()) {
                try {
                    Class.forName(member.getName(), true, member.getClassLoader());
                } catch (ClassNotFoundException impossible) {
                    throw new IllegalStateException("a loaded class was not found: " + member, impossible);
                }
            }
        }
    }

    /// @param root   becomes the root
    /// @param mounts created before, in this order
    public static <T> T run(Path root, List<Mount> mounts, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return runAfterMounting(() -> mount(root, mounts), root, work);
    }

    /// @param mounting runs first, with the host's root; only the work sees what it mounts
    /// @param root     becomes the root
    public static <T> T runAfterMounting(Mounting mounting, Path root, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return withPrivateMounts(() -> {
            mounting.run();
            SystemCalls.changeRoot(root);
            return work.run();
        });
    }

    /// Runs work that keeps the host's root. Nobody else sees what it mounts, and its mounts end with it.
    public static <T> T withPrivateMounts(NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return SingleUseThread.run(() -> {
            SystemCalls.forbidNewThreads();
            SystemCalls.newMountNamespace();
            SystemCalls.mount("none", Path.of("/"), "none", PRIVATE_RECURSIVE, "");
            return work.run();
        });
    }

    /// Mounts on handles, because a container may put a link in the place of a target that is inside a volume.
    private static void mount(Path root, List<Mount> mounts) throws IOException {
        for (Mount mount : mounts) {
            long flags = (mount.readOnly() ? READ_ONLY : 0) | (mount.type().equals("bind") ? BIND_RECURSIVE : 0);
            try (FileHandle target = FileHandle.resolveInRoot(root, mount.target())) {
                SystemCalls.mount(mount.source(), target.path(), mount.type(), flags, mount.data());
            }
            if (mount.readOnly() && mount.type().equals("bind")) {
                // A bind mount ignores the read-only flag until it is remounted.
                try (FileHandle mounted = FileHandle.resolveInRoot(root, mount.target())) {
                    SystemCalls.mount("none", mounted.path(), "none", BIND_REMOUNT | READ_ONLY, "");
                }
            }
        }
    }

    /// Runs work that sees the file system of another process, even if that process ends meanwhile.
    ///
    /// @return empty if the process has already ended
    public static <T> Optional<T> ofProcess(int pid, NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return SingleUseThread.run(() -> {
            SystemCalls.forbidNewThreads();
            SystemCalls.newMountNamespace();
            try (OpenDescriptor mounts = OpenDescriptor.of(Path.of("/proc/%d/ns/mnt".formatted(pid)))) {
                SystemCalls.enterMountNamespace(mounts.number());
            } catch (KernelException refused) {
                if (refused.error() == KernelException.ENOENT || refused.error() == KernelException.ESRCH) {
                    return Optional.empty();
                }
                throw refused;
            }
            // The process's own mount namespace ends with it; a copy remains.
            SystemCalls.newMountNamespace();
            return Optional.of(work.run());
        });
    }
}
