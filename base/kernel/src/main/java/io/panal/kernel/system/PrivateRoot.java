package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Runs an operation in a chroot, so that no symlink can lead out of a directory.
///
/// The operation runs on a separate thread, in a mount namespace that ends with the thread. The operation cannot
/// start threads, and should not wake virtual threads, which may then be delayed by 100 ms.
public final class PrivateRoot {
    /// The mount(2) flags `MS_PRIVATE` and `MS_REC`, which stop mounts from propagating to the host.
    private static final long PRIVATE_RECURSIVE = 16384 | 262144;
    /// The mount(2) flag `MS_RDONLY`.
    private static final long READ_ONLY = 1;
    /// The mount(2) flags for a bind mount that includes submounts.
    private static final long BIND_RECURSIVE = 4096 | 16384;
    /// The mount(2) flags that change the options of an existing bind mount.
    private static final long BIND_REMOUNT = 4096 | 32;

    /// A mount that is visible only inside the private root.
    ///
    /// @param type the file system type, or `bind` for a bind mount of the host's files
    /// @param target the mount point inside the private root
    /// @param data the options of the file system
    public record Mount(String type, String source, String target, boolean readOnly, String data) {}

    /// Sets up the mounts of a private root before the chroot, for example with [HostMounts].
    @FunctionalInterface
    public interface Mounting {
        /// Mounts file systems in the private mount namespace, while the host's root is still visible.
        void run() throws IOException;
    }

    /// The classes that must be loaded in advance, because Java cannot load classes after a chroot. Listing a
    /// class here loads the class.
    static final List<List<Class<?>>> PRELOADED_CLASSES = List.of(
            FileHandle.PRELOADED_CLASSES,
            FileTrees.PRELOADED_CLASSES,
            List.of(
                    HeldLock.class,
                    Interrupts.class,
                    Interrupts.InterruptibleAction.class,
                    Interrupts.InterruptibleSupplier.class));

    private PrivateRoot() {}

    /// Loads and initializes classes, including nested classes, so that the classes can be used after a chroot.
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

    /// Runs an operation in a chroot with private mounts, and returns the result.
    ///
    /// @param root the directory that becomes the root
    /// @param mounts the mounts to create below `root` beforehand, in order
    public static <T> T run(Path root, List<Mount> mounts, NetworkNamespace.NamespaceAction<T> work)
            throws IOException {
        return runAfterMounting(() -> mount(root, mounts), root, work);
    }

    /// Sets up private mounts with a callback, and then runs an operation in a chroot.
    ///
    /// @param mounting a callback that runs first, with the host's root; the mounts are visible only to the
    ///     operation
    /// @param root the directory that becomes the root
    public static <T> T runAfterMounting(Mounting mounting, Path root, NetworkNamespace.NamespaceAction<T> work)
            throws IOException {
        return withPrivateMounts(() -> {
            mounting.run();
            SystemCalls.changeRoot(root);
            return work.run();
        });
    }

    /// Runs an operation in a private mount namespace, without a chroot. The operation's mounts are invisible to
    /// others, and disappear afterwards.
    public static <T> T withPrivateMounts(NetworkNamespace.NamespaceAction<T> work) throws IOException {
        return SingleUseThread.run(() -> {
            SystemCalls.forbidNewThreads();
            SystemCalls.newMountNamespace();
            SystemCalls.mount("none", Path.of("/"), "none", PRIVATE_RECURSIVE, "");
            return work.run();
        });
    }

    /// Creates the mounts below `root`. Mounts onto file handles instead of paths, because a container could
    /// replace a target inside a volume with a symlink.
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

    /// Runs an operation in a copy of another process's mount namespace, which stays valid even if that process
    /// exits meanwhile.
    ///
    /// @return empty if the process has already exited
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
