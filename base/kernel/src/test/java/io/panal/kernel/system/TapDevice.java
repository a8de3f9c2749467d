package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;

/// A TAP network interface, whose frames this process reads and writes. The kernel removes the interface on close,
/// or when this process exits.
///
/// Source: `Documentation/networking/tuntap.rst` of Linux.
public final class TapDevice implements Closeable {
    private static final Path TUN_DEVICE = Path.of("/dev/net/tun");
    /// The ioctl that creates a TUN or TAP interface.
    private static final long TUNSETIFF = 0x400454caL;
    /// The interface flags for plain Ethernet frames, without a packet information header.
    private static final short IFF_TAP_NO_PI = 0x0002 | 0x1000;
    /// The size of `struct ifreq`, the argument of the ioctl that creates the interface.
    private static final int REQUEST_BYTES = 40;
    /// The byte position of the interface flags in `struct ifreq`.
    private static final int FLAGS_OFFSET = 16;

    /// The file descriptor of `/dev/net/tun` through which frames are read and written.
    private final int descriptor;
    /// Owns the native memory for system calls until the device is closed.
    private final Arena arena = Arena.ofShared();
    /// The native memory that captures `errno` after each read or write.
    private final MemorySegment state = Bindings.state(arena);

    private TapDevice(int descriptor) {
        this.descriptor = descriptor;
    }

    /// Creates a TAP interface in the state down, in the calling thread's network namespace.
    ///
    /// @throws IOException if this host has no TUN/TAP driver; the message names the remedy
    public static TapDevice openHere(String name) throws IOException {
        if (!Files.exists(TUN_DEVICE)) {
            throw new IOException("%s is missing: load the kernel module tun, or give this container the device"
                    .formatted(TUN_DEVICE));
        }
        int descriptor = NamedPipes.openForWriting(TUN_DEVICE);
        try (var scratch = Arena.ofConfined()) {
            var request = scratch.allocate(REQUEST_BYTES);
            request.setString(0, name);
            request.set(JAVA_SHORT, FLAGS_OFFSET, IFF_TAP_NO_PI);
            NamedPipes.ioctl("create TAP interface " + name, descriptor, TUNSETIFF, request);
            return new TapDevice(descriptor);
        } catch (KernelException refused) {
            NamedPipes.close(descriptor);
            throw refused;
        }
    }

    /// Reads one frame that the kernel has sent through this interface, without blocking. Only one thread may call
    /// this method and [#write].
    ///
    /// @return the frame's length, or -1 if no frame is pending
    /// @throws IOException if the interface was removed
    public int read(MemorySegment into) throws IOException {
        long read;
        try {
            read = (long) NamedPipes.READ.invokeExact(state, descriptor, into, into.byteSize());
        } catch (Throwable thrown) {
            throw Bindings.impossible(thrown);
        }
        return read < 0 && Bindings.errno(state) == KernelException.EAGAIN
                ? -1
                : Bindings.requireSuccess("read from a TAP interface", (int) read, state);
    }

    /// Injects a frame into the kernel as an incoming frame of this interface. The kernel drops frames while the
    /// interface is down.
    public void write(MemorySegment frame, int length) {
        try {
            long _ = (long) NamedPipes.WRITE.invokeExact(state, descriptor, frame, (long) length);
        } catch (Throwable thrown) {
            throw Bindings.impossible(thrown);
        }
    }

    @Override
    public void close() {
        NamedPipes.close(descriptor);
        arena.close();
    }
}
