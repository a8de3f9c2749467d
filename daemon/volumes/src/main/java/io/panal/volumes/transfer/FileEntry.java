package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.system.FileHandle;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A file or directory in the listing that a side of a volume copy sends for comparison.
///
/// @param path the path relative to the volume; each character is a byte
/// @param kind the file type bits of the mode
/// @param content the checksum of a regular file's content; empty if unknown, and for other types
/// @param isInPlace whether the file has btrfs's `C` (no copy-on-write) attribute
record FileEntry(
        String path,
        int kind,
        long inode,
        long sizeBytes,
        Metadata metadata,
        Optional<Checksum> content,
        boolean isInPlace) {
    /// The maximum length of a path within a copied volume.
    static final int PATH_BYTES_MAX = 4000;

    /// The mask for the file type bits of a mode (`S_IFMT`).
    static final int FILE_TYPE_MASK = 0170000;
    /// The mode bits of a regular file (`S_IFREG`).
    static final int REGULAR = 0100000;
    /// The mode bits of a directory (`S_IFDIR`).
    static final int DIRECTORY = 0040000;
    /// The mode bits of a symlink (`S_IFLNK`).
    static final int SYMLINK = 0120000;

    /// The metadata of a listed file, in the form that the target compares.
    ///
    /// @param checksum the checksum of the file's path and [Attributes]
    /// @param privileged the extended attributes that rsync cannot set with its limited capabilities
    record Metadata(Checksum checksum, Map<String, byte[]> privileged) {
        /// Computes the checksum of a file's path and attributes, and collects the extended attributes that
        /// rsync cannot set.
        static Metadata of(byte[] path, FileHandle file) throws IOException {
            Attributes attributes = Attributes.of(file);
            Map<String, byte[]> privileged = new TreeMap<>(attributes.extended());
            privileged.keySet().removeIf(name -> !isPrivileged(name));
            return new Metadata(attributes.checksum(path), privileged);
        }

        /// Returns whether rsync copies the named extended attribute: user attributes, ACLs and file
        /// capabilities.
        static boolean isCopiedByRsync(String name) {
            return name.startsWith("user.")
                    || name.startsWith("system.posix_acl_")
                    || name.equals("security.capability");
        }

        /// Returns whether an extended attribute must be copied by the daemon, because rsync lacks the
        /// capability. Excludes SELinux and EVM labels, which are valid for a single host only.
        static boolean isPrivileged(String name) {
            return name.startsWith("trusted.")
                    || (name.startsWith("security.") && !name.matches("security\\.(capability|selinux|evm)"));
        }

        /// Deserializes a file's metadata checksum and privileged extended attributes.
        private static Metadata read(DataInputStream in) throws IOException {
            Checksum checksum = Checksum.read(in);
            Map<String, byte[]> privileged = Attributes.readExtended(in);
            privileged.keySet().removeIf(name -> !isPrivileged(name));
            return new Metadata(checksum, privileged);
        }
    }

    /// Returns the file type bits of a file's mode.
    static int kindOf(FileHandle file) {
        return file.facts().mode() & FILE_TYPE_MASK;
    }

    boolean isRegular() {
        return kind == REGULAR;
    }

    boolean isDirectory() {
        return kind == DIRECTORY;
    }

    /// Serializes this entry of a volume's file listing for the other node.
    void write(DataOutputStream out) throws IOException {
        writePath(out, path);
        out.writeInt(kind);
        out.writeLong(inode);
        out.writeLong(sizeBytes);
        metadata.checksum().write(out);
        Attributes.writeExtended(out, metadata.privileged());
        out.writeBoolean(content.isPresent());
        if (content.isPresent()) {
            content.get().write(out);
        }
        out.writeBoolean(isInPlace);
    }

    /// Deserializes an entry of the other node's file listing, and validates the path.
    static FileEntry read(DataInputStream in) throws IOException {
        return new FileEntry(
                readPath(in),
                in.readInt(),
                in.readLong(),
                in.readLong(),
                Metadata.read(in),
                in.readBoolean() ? Optional.of(Checksum.read(in)) : Optional.empty(),
                in.readBoolean());
    }

    /// Writes a length-prefixed path, with one byte for each character.
    static void writePath(DataOutputStream out, String path) throws IOException {
        TransferConnection.writeBytes(out, path.getBytes(ISO_8859_1));
    }

    /// Reads and validates an untrusted relative path, which stays inside the volume as long as no symlink is
    /// followed.
    ///
    /// @throws IOException if the path is too long, or has a NUL or an empty, `.` or `..` segment
    static String readPath(DataInputStream in) throws IOException {
        String path = new String(TransferConnection.readBytes(in, PATH_BYTES_MAX), ISO_8859_1);
        String framed = "/" + path + "/";
        if (!path.isEmpty()
                && (framed.contains("//")
                        || framed.contains("/../")
                        || framed.contains("/./")
                        || path.contains("\0"))) {
            throw new IOException("the other node named a path outside the volume: " + formatPath(path));
        }
        return path;
    }

    /// Returns a volume-relative path as printable text for messages, or `.` for the root.
    static String formatPath(String path) {
        return path.isEmpty() ? "." : TransferConnection.printable(path.getBytes(ISO_8859_1));
    }
}
