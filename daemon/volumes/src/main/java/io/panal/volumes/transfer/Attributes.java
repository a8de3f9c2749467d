package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.system.ExtendedAttributes;
import io.panal.kernel.system.FileHandle;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/// The metadata of a file that a copy preserves: everything except the content and the names.
///
/// @param user the owner's UID
/// @param group the owner's GID
/// @param sizeBytes the size of a regular file; otherwise zero
/// @param link the target of a symlink; each character is a byte
/// @param extended the extended attributes by name
record Attributes(
        int mode,
        long user,
        long group,
        long sizeBytes,
        long modifiedNanos,
        Device device,
        String link,
        Map<String, byte[]> extended) {
    /// The maximum length of a symlink target that is accepted from another node.
    private static final int LINK_BYTES_MAX = 4096;

    /// The major and minor number of a device file.
    record Device(int major, int minor) {}

    /// Reads the metadata of a file that a volume copy preserves.
    static Attributes of(FileHandle file) throws IOException {
        FileHandle.Facts facts = file.facts();
        return new Attributes(
                facts.mode(),
                facts.user(),
                facts.group(),
                facts.isRegular() ? facts.sizeBytes() : 0,
                file.inode().modifiedNanos(),
                new Device(facts.major(), facts.minor()),
                FileEntry.kindOf(file) == FileEntry.SYMLINK ? new String(file.readLink(), ISO_8859_1) : "",
                retainCopyable(ExtendedAttributes.of(file)));
    }

    /// Removes the extended attributes that a copy does not preserve from a map, and returns the map.
    private static Map<String, byte[]> retainCopyable(Map<String, byte[]> all) {
        all.keySet()
                .removeIf(name -> !FileEntry.Metadata.isPrivileged(name) && !FileEntry.Metadata.isCopiedByRsync(name));
        return all;
    }

    /// Returns the file type bits of the mode.
    int kind() {
        return mode & FileEntry.FILE_TYPE_MASK;
    }

    /// Estimates the heap memory that the extended attributes take.
    long extendedBytes() {
        return extended.entrySet().stream()
                .mapToLong(attribute ->
                        VolumeTree.INODE_ENTRY_BYTES + (long) attribute.getKey().length() + attribute.getValue().length)
                .sum();
    }

    /// Returns a checksum of this file metadata, without the path or content.
    Checksum checksum() throws IOException {
        return checksum(new byte[0]);
    }

    /// Returns a checksum of the file's path together with this metadata.
    Checksum checksum(byte[] path) throws IOException {
        var bytes = new ByteArrayOutputStream(128);
        var out = new DataOutputStream(bytes);
        TransferConnection.writeBytes(out, path);
        write(out);
        return Checksum.of(bytes.toByteArray());
    }

    /// Sets a file's owner, extended attributes, permissions and modification time. The owner comes first, because
    /// `chown` clears capabilities and the setuid bit.
    void applyTo(FileHandle file) throws IOException {
        file.setOwner(user, group);
        for (String name : retainCopyable(ExtendedAttributes.of(file)).keySet()) {
            ExtendedAttributes.remove(file, name);
        }
        for (var attribute : extended.entrySet()) {
            ExtendedAttributes.set(file, attribute.getKey(), attribute.getValue());
        }
        if (FileEntry.kindOf(file) != FileEntry.SYMLINK) {
            file.setPermissions(mode);
        }
        file.setModified(modifiedNanos);
    }

    /// Serializes this file metadata for the other node of a volume copy.
    void write(DataOutputStream out) throws IOException {
        out.writeInt(mode);
        out.writeLong(user);
        out.writeLong(group);
        out.writeLong(sizeBytes);
        out.writeLong(modifiedNanos);
        out.writeInt(device.major());
        out.writeInt(device.minor());
        TransferConnection.writeBytes(out, link.getBytes(ISO_8859_1));
        writeExtended(out, extended);
    }

    /// Deserializes file metadata that [#write] has written.
    static Attributes read(DataInputStream in) throws IOException {
        return new Attributes(
                in.readInt(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                new Device(in.readInt(), in.readInt()),
                new String(TransferConnection.readBytes(in, LINK_BYTES_MAX), ISO_8859_1),
                readExtended(in));
    }

    /// Serializes a file's extended attributes as a count followed by names and values.
    static void writeExtended(DataOutputStream out, Map<String, byte[]> extended) throws IOException {
        out.writeInt(extended.size());
        for (var attribute : extended.entrySet()) {
            TransferConnection.writeBytes(out, attribute.getKey().getBytes(ISO_8859_1));
            TransferConnection.writeBytes(out, attribute.getValue());
        }
    }

    /// Deserializes untrusted extended attributes, and drops the attributes that a copy must not set.
    static Map<String, byte[]> readExtended(DataInputStream in) throws IOException {
        Map<String, byte[]> extended = new TreeMap<>();
        for (int left = TransferConnection.readLength(in, 256); left > 0; left--) {
            String name = new String(TransferConnection.readBytes(in, 255), ISO_8859_1);
            extended.put(name, TransferConnection.readBytes(in, ExtendedAttributes.LONGEST_BYTES));
        }
        // The kernel would read only the beginning of such a name.
        extended.keySet().removeIf(name -> name.contains("\0"));
        return retainCopyable(extended);
    }
}
