package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// Wraps the system calls for files, mounts, namespaces and priorities. A failed call throws a [KernelException].
public final class SystemCalls {
    static final int CLONE_NEWNET = 0x40000000;
    private static final int CLONE_NEWPID = 0x20000000;
    static final int CLONE_NEWNS = 0x00020000;
    static final int MS_BIND = 4096;
    static final int MNT_DETACH = 2;
    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final MethodHandle OPEN =
            Bindings.bindVariadic("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), 2);
    private static final MethodHandle CLOSE = Bindings.bind("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle SETNS =
            Bindings.bind("setns", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle UNSHARE = Bindings.bind("unshare", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle MOUNT =
            Bindings.bind("mount", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));
    private static final MethodHandle CHANGE_ROOT = Bindings.bind("chroot", FunctionDescriptor.of(JAVA_INT, ADDRESS));
    private static final MethodHandle UNMOUNT =
            Bindings.bind("umount2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle SET_PRIORITY =
            Bindings.bind("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));

    private static final MethodHandle KILL = Bindings.bind("kill", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));

    private SystemCalls() {}

    /// Opens a file for reading. The caller closes the descriptor.
    static int open(Path path) throws KernelException {
        return Bindings.call("open " + path, (arena, state) ->
                (int) OPEN.invokeExact(state, arena.allocateFrom(path.toString()), O_RDONLY_CLOEXEC));
    }

    /// Closes a file descriptor with close(2).
    ///
    /// @throws KernelException if the kernel reports an error
    public static void close(int descriptor) throws KernelException {
        Bindings.call("close", (_, state) -> (int) CLOSE.invokeExact(state, descriptor));
    }

    /// Moves the calling thread to a network namespace. The thread should end soon afterwards, because unrelated
    /// code must not run in that namespace.
    static void enterNetworkNamespace(int descriptor) throws KernelException {
        enter(descriptor, CLONE_NEWNET);
    }

    /// Moves the calling thread to a mount namespace. The thread must first have left the process's mount
    /// namespace with [#newMountNamespace].
    static void enterMountNamespace(int descriptor) throws KernelException {
        enter(descriptor, CLONE_NEWNS);
    }

    /// Moves the calling thread into a namespace with setns(2); `kind` is a flag such as `CLONE_NEWNET`.
    private static void enter(int descriptor, int kind) throws KernelException {
        Bindings.call("setns", (_, state) -> (int) SETNS.invokeExact(state, descriptor, kind));
    }

    /// Moves the calling thread to a new network namespace.
    static void newNetworkNamespace() throws KernelException {
        unshare("network", CLONE_NEWNET);
    }

    /// Moves the calling thread to a new mount namespace, with its own root directory.
    static void newMountNamespace() throws KernelException {
        unshare("mount", CLONE_NEWNS);
    }

    /// Permanently prevents the calling thread from starting threads, which would inherit this thread's root
    /// directory and namespaces.
    ///
    /// The danger is that any thread that wakes a virtual thread may start a carrier thread, which then serves all
    /// requests. If that start fails, Java retries 100 ms later.
    ///
    /// Works by unsharing the PID namespace, because clone(2) refuses `CLONE_THREAD` to a thread whose children
    /// would have another PID namespace.
    static void forbidNewThreads() throws KernelException {
        unshare("PID", CLONE_NEWPID);
    }

    /// Creates a namespace with unshare(2). `namespaceName` appears only in the error message.
    private static void unshare(String namespaceName, int flag) throws KernelException {
        Bindings.call(
                "unshare %s namespace".formatted(namespaceName), (_, state) -> (int) UNSHARE.invokeExact(state, flag));
    }

    /// Changes the root directory of the calling thread, which must have its own mount namespace.
    static void changeRoot(Path directory) throws KernelException {
        Bindings.call("chroot " + directory, (arena, state) ->
                (int) CHANGE_ROOT.invokeExact(state, arena.allocateFrom(directory.toString())));
    }

    static void bindMount(Path source, Path target) throws KernelException {
        mount(source.toString(), target, "none", MS_BIND, "");
    }

    static void mount(String source, Path target, String type, long flags, String data) throws KernelException {
        Bindings.call("mount " + target, (arena, state) -> (int) MOUNT.invokeExact(
                state,
                arena.allocateFrom(source),
                arena.allocateFrom(target.toString()),
                arena.allocateFrom(type),
                flags,
                arena.allocateFrom(data)));
    }

    /// Unmounts the topmost mount at `target` lazily (`MNT_DETACH`).
    static void unmount(Path target) throws KernelException {
        Bindings.call("unmount " + target, (arena, state) ->
                (int) UNMOUNT.invokeExact(state, arena.allocateFrom(target.toString()), MNT_DETACH));
    }

    /// Sets the nice value of one thread.
    ///
    /// @param thread the thread's id in this process's PID namespace
    /// @param nice the nice value, from -20 (highest priority) to 19
    static void setPriority(int thread, int nice) throws KernelException {
        Bindings.call("setpriority", (_, state) -> (int) SET_PRIORITY.invokeExact(state, 0, thread, nice));
    }

    /// Sends a signal to a process with kill(2).
    public static void kill(int pid, int signal) throws KernelException {
        Bindings.call("kill", (_, state) -> (int) KILL.invokeExact(state, pid, signal));
    }
}
