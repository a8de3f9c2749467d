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
    /// The result of [#read] for an empty pipe, and of [#write] for a full pipe.
    public static final int WOULD_BLOCK = -1;

    private static final int O_RDONLY = 0;
    private static final int O_RDWR = 2;
    private static final int O_NONBLOCK = 0x800;
    private static final int O_CLOEXEC = 0x80000;
    private static final int F_SETPIPE_SZ = 1031;
    /// The ioctl that returns the number of unread bytes in a pipe.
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

    /// Creates a named pipe with mode 0600, unless the path already exists.
    public static void make(Path path) throws KernelException {
        int result = Bindings.attempt(
                (arena, state) -> (int) MKFIFO.invokeExact(state, arena.allocateFrom(path.toString()), 0600));
        if (result != -KernelException.EEXIST) {
            Bindings.requireSuccess("mkfifo " + path, result);
        }
    }

    /// Opens a named pipe for non-blocking reads. Reads report the end of input when all writers have closed the
    /// pipe.
    ///
    /// @return a descriptor that the caller must close
    public static int openForReading(Path path) throws KernelException {
        return open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    }

    /// Opens a named pipe for non-blocking writes. Uses `O_RDWR`, because the kernel rejects a writer while the
    /// pipe has no reader.
    ///
    /// @return a descriptor that the caller must close
    public static int openForWriting(Path path) throws KernelException {
        return open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
    }

    /// Calls open(2), and returns a descriptor that the caller must close.
    static int open(Path path, int flags) throws KernelException {
        return Bindings.call("open " + path, (arena, state) ->
                (int) OPEN.invokeExact(state, arena.allocateFrom(path.toString()), flags, 0));
    }

    /// Reads the available bytes from a pipe, without blocking.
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

    /// Calls read(2) or write(2) with retries on `EINTR`, and returns the number of bytes or [#WOULD_BLOCK].
    private static int transfer(MethodHandle call, String name, int descriptor, MemorySegment buffer)
            throws KernelException {
        int moved;
        do {
            moved = Bindings.attempt(
                    (_, state) -> (long) call.invokeExact(state, descriptor, buffer, buffer.byteSize()));
        } while (moved == -KernelException.EINTR);
        return moved == -KernelException.EAGAIN ? WOULD_BLOCK : Bindings.requireSuccess(name, moved);
    }

    /// Raises a pipe's capacity above the default of 64 KiB.
    ///
    /// @return false if the kernel refuses, as when the user's pipes are too large in total
    public static boolean enlarge(int descriptor, int bytes) {
        return Bindings.attempt((_, state) -> (int) FCNTL.invokeExact(state, descriptor, F_SETPIPE_SZ, bytes)) >= 0;
    }

    /// Returns the number of unread bytes in a pipe.
    public static int unread(int descriptor) throws KernelException {
        try (var arena = Arena.ofConfined()) {
            var count = arena.allocate(JAVA_INT);
            ioctl("ioctl FIONREAD", descriptor, FIONREAD, count);
            return count.get(JAVA_INT, 0);
        }
    }

    /// Calls ioctl(2) on any descriptor.
    ///
    /// @param description the description of the call in the exception's message
    static void ioctl(String description, int descriptor, long request, MemorySegment argument) throws KernelException {
        Bindings.call(description, (_, state) -> (int) IOCTL.invokeExact(state, descriptor, request, argument));
    }

    /// Closes a descriptor, and ignores errors, because the kernel frees the descriptor in any case.
    public static void close(int descriptor) {
        Bindings.attempt((_, state) -> (int) CLOSE.invokeExact(state, descriptor));
    }
}
