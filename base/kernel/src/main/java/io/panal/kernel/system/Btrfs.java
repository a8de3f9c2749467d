package io.panal.kernel.system;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Wraps the btrfs ioctls for subvolumes, snapshots and the attribute `C` (no copy-on-write). Source:
/// `linux/btrfs.h` and `linux/fs.h`.
public final class Btrfs {
    /// The ioctl request number `BTRFS_IOC_SUBVOL_CREATE`.
    private static final long SUBVOLUME_CREATE = 0x5000940EL;
    /// The ioctl that deletes a subvolume or snapshot (`BTRFS_IOC_SNAP_DESTROY`).
    private static final long SUBVOLUME_DESTROY = 0x5000940FL;
    /// The ioctl that takes a snapshot, with flags (`BTRFS_IOC_SNAP_CREATE_V2`).
    private static final long SNAPSHOT_CREATE_V2 = 0x50009417L;
    /// The ioctl that reads a file's attributes, like `lsattr` (`FS_IOC_GETFLAGS`).
    private static final long READ_FLAGS = 0x80086601L;
    /// The ioctl that sets a file's attributes, like `chattr` (`FS_IOC_SETFLAGS`).
    private static final long WRITE_FLAGS = 0x40086602L;
    /// The flag that makes a new snapshot read-only (`BTRFS_SUBVOL_RDONLY`).
    private static final long READ_ONLY = 2;
    /// The inode flag that `chattr +C` sets (`FS_NOCOW_FL`).
    private static final int NO_COPY_ON_WRITE = 0x00800000;
    /// The size of the argument struct of the subvolume and snapshot ioctls.
    private static final int ARGUMENT_BYTES = 4096;
    /// The inode number that the root directory of every btrfs subvolume has.
    private static final long SUBVOLUME_ROOT_INODE = 256;
    /// The `errno` for deleting a subvolume that contains another subvolume.
    private static final int ENOTEMPTY = 39;

    private Btrfs() {}

    /// Returns whether a file is the root directory of a btrfs subvolume.
    public static boolean isSubvolume(FileHandle file) throws IOException {
        if (!file.facts().isDirectory() || file.inode().number() != SUBVOLUME_ROOT_INODE) {
            return false;
        }
        try (OpenFile open = OpenFile.openForReading(file)) {
            return open.fileSystem() == OpenFile.FileSystem.BTRFS;
        }
    }

    /// Creates an empty btrfs subvolume called `name` in a directory.
    public static void createSubvolume(OpenFile directory, byte[] name) throws KernelException {
        directory.ioctl(
                "create a subvolume", SUBVOLUME_CREATE, newIoctlArgument().put(8, name));
    }

    /// Deletes a btrfs subvolume with all content in one step, even a read-only subvolume.
    ///
    /// @return false if the file is not a subvolume, the subvolume contains another subvolume, or the caller is
    ///     not root
    static boolean deleteIfSubvolume(FileHandle directory, byte[] name, FileHandle file) throws IOException {
        if (!isSubvolume(file)) {
            return false;
        }
        try (OpenFile open = OpenFile.openForReading(directory)) {
            open.ioctl(
                    "delete a subvolume", SUBVOLUME_DESTROY, newIoctlArgument().put(8, name));
            return true;
        } catch (KernelException refused) {
            if (refused.error() != KernelException.EPERM) {
                refused.rethrowUnless(ENOTEMPTY);
            }
            return false;
        }
    }

    /// Creates a read-only snapshot of a subvolume, called `name`, in `directory`.
    public static void snapshot(OpenFile subvolume, OpenFile directory, byte[] name) throws KernelException {
        ByteBuffer argument = newIoctlArgument()
                .putLong(0, subvolume.descriptor())
                .putLong(16, READ_ONLY)
                .put(56, name);
        directory.ioctl("take a snapshot", SNAPSHOT_CREATE_V2, argument);
    }

    /// Returns whether a file has the attribute `C` (no copy-on-write), with which btrfs overwrites blocks in
    /// place.
    public static boolean isInPlace(OpenFile file) throws KernelException {
        return (readInodeFlags(file).getInt(0) & NO_COPY_ON_WRITE) != 0;
    }

    /// Sets or clears the attribute `C` (no copy-on-write) of a directory or an empty file. Has no effect on other
    /// files.
    public static void setInPlace(OpenFile file, boolean isInPlace) throws KernelException {
        ByteBuffer flags = readInodeFlags(file);
        flags.putInt(0, (flags.getInt(0) & ~NO_COPY_ON_WRITE) | (isInPlace ? NO_COPY_ON_WRITE : 0));
        file.ioctl("set attributes", WRITE_FLAGS, flags);
    }

    /// Reads a file's `lsattr` flags into the first four bytes of a new buffer.
    private static ByteBuffer readInodeFlags(OpenFile file) throws KernelException {
        ByteBuffer flags = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        file.ioctl("read attributes", READ_FLAGS, flags);
        return flags;
    }

    /// Returns a zeroed argument struct for a subvolume or snapshot ioctl.
    private static ByteBuffer newIoctlArgument() {
        return ByteBuffer.allocate(ARGUMENT_BYTES).order(ByteOrder.nativeOrder());
    }
}
