package io.panal.images.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/// Lists the files of a build context that a daemon has stored, so that a client can send a [ContextDelta].
///
/// @param id the name of this version of the context; empty if the daemon has none
/// @param files the files, to which a delta refers by index
public record ContextListing(String id, List<ListedFile> files) {
    /// The listing of a daemon that has no files of the context.
    public static final ContextListing EMPTY = new ContextListing("", List.of());
    /// The content type of a response with a listing.
    public static final String MEDIA_TYPE = "application/vnd.panal.context-listing.v1";

    /// The size from which a file is listed with a CRC, which reveals a change much faster than SHA-256 does.
    public static final long CRC_BYTES_MIN = 1 << 20;

    public ContextListing {
        files = List.copyOf(files);
    }

    /// A file, directory or symlink of a stored context.
    ///
    /// @param stamp the client's hash of the name and all metadata, which the daemon only stores
    /// @param checksum the SHA-256 of the content, which the daemon has computed
    /// @param crc the CRC-32C of the content; meaningless below [#CRC_BYTES_MIN]
    public record ListedFile(long stamp, long sizeBytes, Checksum checksum, int crc) {}

    /// A SHA-256 hash as four numbers, which take half the memory of its text.
    public record Checksum(long first, long second, long third, long fourth) {
        /// Finishes and resets a SHA-256 digest, and returns the result.
        public static Checksum of(MessageDigest digest) {
            ByteBuffer bytes = ByteBuffer.wrap(digest.digest());
            return new Checksum(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
        }

        /// Reads the 32 bytes of a hash.
        public static Checksum read(DataInputStream in) throws IOException {
            return new Checksum(in.readLong(), in.readLong(), in.readLong(), in.readLong());
        }

        /// Returns the 32 bytes of the hash.
        public byte[] toBytes() {
            return ByteBuffer.allocate(4 * Long.BYTES)
                    .putLong(first)
                    .putLong(second)
                    .putLong(third)
                    .putLong(fourth)
                    .array();
        }
    }

    /// Reads a listing that [#write] has written.
    public static ContextListing read(DataInputStream in) throws IOException {
        String id = in.readUTF();
        List<ListedFile> files = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            long stamp = in.readLong();
            long sizeBytes = in.readLong();
            files.add(
                    new ListedFile(stamp, sizeBytes, Checksum.read(in), sizeBytes < CRC_BYTES_MIN ? 0 : in.readInt()));
        }
        return new ContextListing(id, files);
    }

    /// Writes this listing, with 48 bytes for each file, and 4 more for a large file.
    public void write(DataOutputStream out) throws IOException {
        out.writeUTF(id);
        out.writeInt(files.size());
        for (ListedFile file : files) {
            out.writeLong(file.stamp());
            out.writeLong(file.sizeBytes());
            out.write(file.checksum().toBytes());
            if (file.sizeBytes() >= CRC_BYTES_MIN) {
                out.writeInt(file.crc());
            }
        }
    }
}
