package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// Creates, opens, reads and writes named pipes without blocking the thread.
public final class NamedPipes {
    /// The result of [#read] if the pipe is empty, and of [#write] if it is full.
    public static final int WOULD_BLOCK = -1;

    private static final int O_RDONLY = 0;
    private static final int O_RDWR = 2;
    private static final int O_NONBLOCK = 0x800;
    private static final int O_CLOEXEC = 0x80000;
    private static final int F_SETPIPE_SZ = 1031;
    private static final long FIONREAD = 0x541B;

    private static final MethodHandle MKFIFO =
            Bindings.bind("mkfifo", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle OPEN =
            Bindings.bindVariadic("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT), 2);
    private static final MethodHandle CLOSE = Bindings.bind("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    static final MethodHandle READ =
            Bindings.bind("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    static final MethodHandle WRITE =
            Bindings.bind("write", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle IOCTL =
            Bindings.bindVariadic("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), 2);

    private static final MethodHandle FCNTL =
            Bindings.bindVariadic("fcntl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), 2);

    private NamedPipes() {}

    /// Creates a named pipe with mode 0600, unless it exists.
    public static void make(Path path) throws KernelException {
        int result = Bindings.attempt(
                (arena, state) -> (int) MKFIFO.invokeExact(state, arena.allocateFrom(path.toString()), 0600));
        if (result != -KernelException.EEXIST) {
            Bindings.requireSuccess("mkfifo " + path, result);
        }
    }

    /// Opens a pipe for reading. Reads return the end of input when every writer has closed it.
    ///
    /// @return a descriptor that the caller closes
    public static int openForReading(Path path) throws KernelException {
        return open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    }

    /// Opens a pipe for writing. It is also opened for reading, because the kernel refuses a writer without a
    /// reader.
    ///
    /// @return a descriptor that the caller closes
    public static int openForWriting(Path path) throws KernelException {
        return open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
    }

    static int open(Path path, int flags) throws KernelException {
        return Bindings.call("open " + path, (arena, state) ->
                (int) OPEN.invokeExact(state, arena.allocateFrom(path.toString()), flags, 0));
    }

    /// Reads the available bytes.
    ///
    /// @return the number of bytes, 0 at the end of input, or [#WOULD_BLOCK]
    public static int read(int descriptor, MemorySegment buffer) throws KernelException {
        return transfer(READ, "read", descriptor, buffer);
    }

    /// Writes as many bytes as the pipe accepts.
    ///
    /// @return the number of bytes, or [#WOULD_BLOCK]
    public static int write(int descriptor, MemorySegment buffer) throws KernelException {
        return transfer(WRITE, "write", descriptor, buffer);
    }

    private static int transfer(MethodHandle call, String name, int descriptor, MemorySegment buffer)
            throws KernelException {
        int moved;
        do {
            moved = Bindings.attempt(
                    (_, state) -> (long) call.invokeExact(state, descriptor, buffer, buffer.byteSize()));
        } while (moved == -KernelException.EINTR);
        return moved == -KernelException.EAGAIN ? WOULD_BLOCK : Bindings.requireSuccess(name, moved);
    }

    /// Lets a pipe hold more than its usual 64 KiB.
    ///
    /// @return false if the kernel refuses, as it does for a user whose pipes are too large together
    public static boolean enlarge(int descriptor, int bytes) {
        return Bindings.attempt((_, state) -> (int) FCNTL.invokeExact(state, descriptor, F_SETPIPE_SZ, bytes)) >= 0;
    }

    /// The number of unread bytes in the pipe.
    public static int unread(int descriptor) throws KernelException {
        try (var arena = Arena.ofConfined()) {
            var count = arena.allocate(JAVA_INT);
            ioctl("ioctl FIONREAD", descriptor, FIONREAD, count);
            return count.get(JAVA_INT, 0);
        }
    }

    /// ioctl(2) of any descriptor.
    static void ioctl(String description, int descriptor, long request, MemorySegment argument) throws KernelException {
        Bindings.call(description, (_, state) -> (int) IOCTL.invokeExact(state, descriptor, request, argument));
    }

    /// Closes a descriptor. The kernel frees it even if it reports an error, so errors are ignored.
    public static void close(int descriptor) {
        Bindings.attempt((_, state) -> (int) CLOSE.invokeExact(state, descriptor));
    }
}
