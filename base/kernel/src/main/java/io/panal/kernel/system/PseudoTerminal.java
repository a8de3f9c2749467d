package io.panal.kernel.system;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/// The master side of a pseudo terminal (PTY): reads return the programs' output, and writes become keyboard
/// input.
///
/// Reads and writes block in the kernel, and belong on platform threads. A read ends when the last program closes
/// the terminal; [#close] does not end a read.
public final class PseudoTerminal implements Closeable {
    private static final int O_RDWR_NOCTTY_CLOEXEC = 2 | 0x100 | 0x80000;
    /// The ioctl that sets a terminal's window size. Source of the ioctl numbers: Linux's `asm-generic/ioctls.h`.
    private static final long TIOCSWINSZ = 0x5414;

    /// The ioctl that returns a pseudo terminal's number in `/dev/pts`.
    private static final long TIOCGPTN = 0x80045430L;
    /// The ioctl that unlocks a new pseudo terminal, so that programs can open the device.
    private static final long TIOCSPTLCK = 0x40045431L;
    private static final int EIO = 5;
    /// The maximum size of one read of terminal output.
    private static final int BUFFER_BYTES = 1 << 16;

    /// The master side of the terminal, opened from `/dev/ptmx`.
    private final OpenDescriptor descriptor;
    /// The file in `/dev/pts` that programs open as the terminal.
    private final Path device;

    private PseudoTerminal(OpenDescriptor descriptor, Path device) {
        this.descriptor = descriptor;
        this.device = device;
    }

    /// Allocates and unlocks a new pseudo terminal.
    public static PseudoTerminal open() throws IOException {
        var descriptor = new OpenDescriptor(NamedPipes.open(Path.of("/dev/ptmx"), O_RDWR_NOCTTY_CLOEXEC));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment value = arena.allocate(JAVA_INT);
            NamedPipes.ioctl("unlock a terminal", descriptor.number(), TIOCSPTLCK, value);
            NamedPipes.ioctl("read a terminal's number", descriptor.number(), TIOCGPTN, value);
            return new PseudoTerminal(descriptor, Path.of("/dev/pts", Integer.toString(value.get(JAVA_INT, 0))));
        } catch (KernelException refused) {
            descriptor.close();
            throw refused;
        }
    }

    /// Returns the device file in `/dev/pts` that programs open as the terminal.
    public Path device() {
        return device;
    }

    /// Sets the terminal's window size, and notifies the attached programs.
    ///
    /// @param columns the width in characters, 1 to 32767
    /// @param rows the height in characters, 1 to 32767
    public void resize(int columns, int rows) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment size = arena.allocate(8, 8);
            size.set(JAVA_SHORT, 0, (short) rows);
            size.set(JAVA_SHORT, 2, (short) columns);
            NamedPipes.ioctl("resize a terminal", descriptor.number(), TIOCSWINSZ, size);
        }
    }

    /// Passes all output to `reader`, until the last program has closed the terminal.
    public void readAll(Reader reader) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(BUFFER_BYTES);
            byte[] bytes = new byte[BUFFER_BYTES];
            for (int count = NamedPipes.read(descriptor.number(), buffer);
                    count > 0;
                    count = NamedPipes.read(descriptor.number(), buffer)) {
                MemorySegment.copy(buffer, JAVA_BYTE, 0, bytes, 0, count);
                reader.onOutput(bytes, count);
            }
        } catch (KernelException failed) {
            // The kernel reports EIO when no program has the terminal open.
            if (failed.error() != EIO) {
                throw failed;
            }
        }
    }

    /// Receives the output of the programs on a pseudo terminal.
    public interface Reader {
        /// Handles the next `count` bytes of terminal output.
        ///
        /// @param bytes a buffer that is reused for later output
        void onOutput(byte[] bytes, int count);
    }

    /// Sends keyboard input. Blocks while the terminal's input buffer is full.
    public void write(byte[] typed) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment rest = arena.allocateFrom(JAVA_BYTE, typed);
            while (rest.byteSize() > 0) {
                rest = rest.asSlice(NamedPipes.write(descriptor.number(), rest));
            }
        }
    }

    @Override
    public void close() throws IOException {
        descriptor.close();
    }
}
