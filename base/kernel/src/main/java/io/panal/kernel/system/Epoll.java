package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Wraps an epoll(7) instance, with which one thread waits for events of many file descriptors.
///
/// Only one thread may call [#await], and [#close] must not be called before that call has returned. Any thread
/// may call the other methods.
public final class Epoll implements AutoCloseable {
    /// The event `EPOLLIN`: input, end of input, or an error, which only a read can distinguish.
    public static final int READABLE = 0x1;

    /// The event `EPOLLOUT`: the descriptor accepts output without blocking.
    public static final int WRITABLE = 0x4;

    /// The flag that disables a descriptor after a single event (`EPOLLONESHOT`).
    private static final int ONE_SHOT = 1 << 30;
    /// The `epoll_ctl` operation that starts watching a descriptor.
    private static final int EPOLL_CTL_ADD = 1;
    /// The `epoll_ctl` operation that stops watching a descriptor.
    private static final int EPOLL_CTL_DEL = 2;
    /// The `epoll_ctl` operation that changes a descriptor's awaited events.
    private static final int EPOLL_CTL_MOD = 3;
    /// The flag that keeps child processes from inheriting a descriptor (`O_CLOEXEC`).
    private static final int CLOSE_ON_EXEC = 0x80000;
    /// Limits the events that each `epoll_wait` call returns.
    private static final int EVENTS_PER_WAIT_MAX = 128;

    /// Indicates that `struct epoll_event` has no padding between the 32 bits of events and the 64 bits of data,
    /// which is the case only on x86-64.
    private static final boolean PACKED = System.getProperty("os.arch").equals("amd64");

    /// The size of `struct epoll_event` on this CPU architecture.
    private static final int EVENT_BYTES = PACKED ? 12 : 16;
    /// The offset of the field in `struct epoll_event` that holds the watched descriptor.
    private static final int DATA_OFFSET = PACKED ? 4 : 8;

    /// The handle for epoll_create1(2), which opens an epoll instance.
    private static final MethodHandle CREATE =
            Bindings.bind("epoll_create1", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    /// The handle for epoll_ctl(2), which adds, changes and removes watched descriptors.
    private static final MethodHandle CONTROL =
            Bindings.bind("epoll_ctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS));
    /// The handle for epoll_wait(2), which blocks until events arrive.
    private static final MethodHandle WAIT =
            Bindings.bind("epoll_wait", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT));
    /// The handle for eventfd(2), which creates the descriptor for waking the waiting thread.
    private static final MethodHandle EVENT_DESCRIPTOR =
            Bindings.bind("eventfd", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));

    /// Owns this instance's native buffers until [#close].
    private final Arena arena = Arena.ofShared();
    /// The native array that `epoll_wait` fills with ready events.
    private final MemorySegment events = arena.allocate((long) EVENT_BYTES * EVENTS_PER_WAIT_MAX, 8);
    /// The native memory that receives the `errno` of `epoll_wait`.
    private final MemorySegment waitState = Bindings.state(arena);
    /// The value 1, which is written to the eventfd to wake the waiting thread.
    private final MemorySegment wakeIncrement = arena.allocateFrom(JAVA_LONG, 1);
    /// Receives the eventfd's counter, which is read only to clear a wake-up.
    private final MemorySegment wakeReadBuffer = arena.allocate(JAVA_LONG);
    /// The file descriptor of the epoll instance.
    private final int epoll;
    /// The eventfd to which other threads write to end a blocked wait.
    private final int wakeDescriptor;
    /// Indicates that the descriptors are closed, so that [#wake] must not write.
    private boolean isClosed;

    public Epoll() throws KernelException {
        epoll = Bindings.call("epoll_create1", (_, state) -> (int) CREATE.invokeExact(state, CLOSE_ON_EXEC));
        wakeDescriptor = Bindings.call(
                "eventfd", (_, state) -> (int) EVENT_DESCRIPTOR.invokeExact(state, 0, CLOSE_ON_EXEC | 0x800));
        control(EPOLL_CTL_ADD, wakeDescriptor, READABLE);
    }

    /// Watches a descriptor until the descriptor is removed or closed.
    ///
    /// @param interest a combination of [#READABLE] and [#WRITABLE]
    public void add(int descriptor, int interest) throws KernelException {
        control(EPOLL_CTL_ADD, descriptor, interest);
    }

    /// Watches a descriptor for a single event (`EPOLLONESHOT`); [#rearm] enables the next event.
    public void addOnce(int descriptor, int interest) throws KernelException {
        control(EPOLL_CTL_ADD, descriptor, interest | ONE_SHOT);
    }

    /// Enables one more event for a descriptor that was added with [#addOnce].
    public void rearm(int descriptor, int interest) throws KernelException {
        control(EPOLL_CTL_MOD, descriptor, interest | ONE_SHOT);
    }

    /// Stops watching a descriptor. Does nothing if the descriptor is not watched.
    public void remove(int descriptor) throws KernelException {
        control(EPOLL_CTL_DEL, descriptor, 0);
    }

    /// Calls `epoll_ctl` with the event mask `interest`. Removing an unwatched descriptor is no error.
    private void control(int operation, int descriptor, int interest) throws KernelException {
        int result = Bindings.attempt((scratch, state) -> {
            var event = scratch.allocate(16, 8);
            event.set(JAVA_INT_UNALIGNED, 0, interest);
            event.set(JAVA_INT_UNALIGNED, DATA_OFFSET, descriptor);
            return (int) CONTROL.invokeExact(state, epoll, operation, descriptor, event);
        });
        if (operation != EPOLL_CTL_DEL || result != -KernelException.ENOENT) {
            Bindings.requireSuccess("epoll_ctl", result);
        }
    }

    /// Blocks until a descriptor has an event, or another thread calls `wake()`.
    ///
    /// @param ready the array that receives the descriptors with events; at least 1 long
    /// @return the number of descriptors in `ready`; 0 after a wake-up or a signal
    public int await(int[] ready) throws KernelException {
        try {
            int count =
                    (int) WAIT.invokeExact(waitState, epoll, events, Math.min(EVENTS_PER_WAIT_MAX, ready.length), -1);
            if (count < 0) {
                if (Bindings.errno(waitState) == KernelException.EINTR) {
                    return 0;
                }
                throw new KernelException("epoll_wait", Bindings.errno(waitState));
            }
            int kept = 0;
            for (int i = 0; i < count; i++) {
                int descriptor = events.get(JAVA_INT_UNALIGNED, (long) i * EVENT_BYTES + DATA_OFFSET);
                if (descriptor == wakeDescriptor) {
                    int _ = NamedPipes.read(wakeDescriptor, wakeReadBuffer);
                } else {
                    ready[kept++] = descriptor;
                }
            }
            return kept;
        } catch (KernelException refused) {
            throw refused;
        } catch (Throwable thrown) {
            throw Bindings.impossible(thrown);
        }
    }

    /// Makes a blocked [#await] return. Does nothing after [#close], when the descriptor's number may already
    /// belong to another file.
    public synchronized void wake() throws KernelException {
        if (!isClosed) {
            int _ = NamedPipes.write(wakeDescriptor, wakeIncrement);
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        NamedPipes.close(wakeDescriptor);
        NamedPipes.close(epoll);
        arena.close();
    }
}
