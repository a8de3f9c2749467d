package io.panal.kernel.system;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

/// Shuts down a file system on a loop device, to simulate a power failure of the disk.
///
/// The same ioctl on the host's own disk would stop the host. An instance therefore exists only for a descriptor
/// whose device has been verified, and the ioctl uses exactly that descriptor.
public final class LoopFileSystem implements Closeable {
    /// The major device number of Linux loop devices.
    private static final long LOOP_MAJOR = 7;

    /// The ioctl that shuts a file system down. ext4 (since Linux 4.11) and XFS share the request and the flag.
    /// Source: ioctl_xfs_goingdown(2).
    private static final long FS_IOC_SHUTDOWN = 0x8004587DL;

    /// The flag of the shutdown ioctl that flushes neither data nor journal, as in a power failure.
    private static final int NOLOGFLUSH = 2;

    /// An open directory on the verified loop device, as the target of the shutdown ioctl.
    private final OpenFile directory;

    private LoopFileSystem(OpenFile directory) {
        this.directory = directory;
    }

    /// Opens the file system that contains a directory.
    ///
    /// @param devices the loop devices on which the directory may be, each as `MAJOR:MINOR`
    /// @throws IOException if the directory is on any other device
    public static LoopFileSystem open(FileHandle directory, Collection<String> devices) throws IOException {
        OpenFile opened = OpenFile.openForReading(directory);
        try {
            // makedev(3) describes the bits.
            long number = (long) Files.getAttribute(Path.of("/proc/self/fd/" + opened.descriptor()), "unix:dev");
            long major = (number >>> 8) & 0xfff;
            String device = major + ":" + ((number & 0xff) | ((number >>> 12) & 0xfff00));
            if (major != LOOP_MAJOR || !devices.contains(device)) {
                throw new IOException("device %s is not the expected loop device %s".formatted(device, devices));
            }
            return new LoopFileSystem(opened);
        } catch (IOException refused) {
            opened.close();
            throw refused;
        }
    }

    /// Shuts the file system down, and discards all data and metadata that were not fsynced. Each access then
    /// fails until the next mount.
    public void shutDown() throws KernelException {
        var flags = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
        directory.ioctl("shut down the file system", FS_IOC_SHUTDOWN, flags.putInt(0, NOLOGFLUSH));
    }

    @Override
    public void close() throws KernelException {
        directory.close();
    }
}
