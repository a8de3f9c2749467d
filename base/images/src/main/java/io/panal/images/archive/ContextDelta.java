package io.panal.images.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Describes a build context by its differences from a [ContextListing]. A stored file that no part names is
/// not in the new context.
///
/// In a request, the delta is followed by the contents of the [Sent] files, and then by [#COMMIT].
///
/// @param base the ID of the listing; empty if all files are sent
public record ContextDelta(String base, List<Part> parts) {
    /// The content type of a build request with a delta in place of a tar archive.
    public static final String MEDIA_TYPE = "application/vnd.panal.context-delta.v1";
    /// The last byte of a request, by which the client confirms that no file has changed during the upload.
    public static final int COMMIT = 'C';
    /// The HTTP status with which a daemon refuses a delta whose base has been replaced or pruned.
    public static final int STALE_STATUS = 412;

    /// The largest file, 1 TiB, so that no sum of sizes overflows.
    private static final long FILE_BYTES_MAX = 1L << 40;
    /// The latest modification time that a tar header can hold.
    private static final long MTIME_SECONDS_MAX = (1L << 33) - 1;

    public ContextDelta {
        parts = List.copyOf(parts);
    }

    /// One or more files of the new context.
    public sealed interface Part {}

    /// A range of the listing's files whose names, metadata and contents have not changed.
    public record Kept(int first, int count) implements Part {}

    /// A file with a new name or new metadata, and with the content of the listing's file at `index`.
    public record Reused(TarEntry entry, long stamp, int index) implements Part {}

    /// A file, directory or symlink whose content, if any, follows the delta.
    public record Sent(TarEntry entry, long stamp) implements Part {}

    /// Returns the files whose contents follow the delta, in order.
    public List<TarEntry> listSent() {
        List<TarEntry> files = new ArrayList<>();
        for (Part part : parts) {
            if (part instanceof Sent sent && sent.entry().sizeBytes() > 0) {
                files.add(sent.entry());
            }
        }
        return files;
    }

    /// Returns the total size of the contents that follow the delta.
    public long sentBytes() {
        return listSent().stream().mapToLong(TarEntry::sizeBytes).sum();
    }

    /// Writes this delta, without contents.
    public void write(DataOutputStream out) throws IOException {
        out.writeUTF(base);
        out.writeInt(parts.size());
        for (Part part : parts) {
            switch (part) {
                case Kept(int first, int count) -> {
                    out.write('K');
                    out.writeInt(first);
                    out.writeInt(count);
                }
                case Reused(TarEntry entry, long stamp, int index) -> {
                    out.write('R');
                    writeEntry(entry, out);
                    out.writeLong(stamp);
                    out.writeInt(index);
                }
                case Sent(TarEntry entry, long stamp) -> {
                    out.write('S');
                    writeEntry(entry, out);
                    out.writeLong(stamp);
                }
            }
        }
    }

    /// Reads an untrusted client's delta. The caller must validate the indexes against the listing.
    public static ContextDelta read(DataInputStream in, ListBudget budget) throws IOException {
        String base = in.readUTF();
        List<Part> parts = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            parts.add(
                    switch (in.readByte()) {
                        case 'K' -> {
                            budget.spend();
                            yield new Kept(in.readInt(), in.readInt());
                        }
                        case 'R' -> new Reused(readEntry(in, budget), in.readLong(), in.readInt());
                        case 'S' -> new Sent(readEntry(in, budget), in.readLong());
                        default -> throw new ProtocolException("a part has an unknown type");
                    });
        }
        return new ContextDelta(base, parts);
    }

    /// Writes the header of a file, directory or symlink, without the owner.
    public static void writeEntry(TarEntry entry, DataOutputStream out) throws IOException {
        out.writeUTF(entry.name());
        out.writeShort(entry.mode());
        out.writeLong(entry.modified().getEpochSecond());
        out.write(entry.kind().flag);
        if (entry.kind() == TarEntry.Kind.FILE) {
            out.writeLong(entry.sizeBytes());
        } else if (entry.kind() == TarEntry.Kind.SYMBOLIC_LINK) {
            out.writeUTF(entry.link());
        }
    }

    /// Reads and validates a header that [#writeEntry] has written. The name is normalized, and the owner is root.
    public static TarEntry readEntry(DataInputStream in, ListBudget budget) throws IOException {
        String name = FileNames.clean(readName(in));
        int mode = in.readShort() & 07777;
        Instant modified = Instant.ofEpochSecond(Math.clamp(in.readLong(), 0, MTIME_SECONDS_MAX));
        TarEntry entry = switch (in.readByte()) {
            case '0' -> TarEntry.file(name, mode, TarEntry.Owner.ROOT, modified, in.readLong());
            case '2' -> TarEntry.symbolicLink(name, TarEntry.Owner.ROOT, modified, readName(in));
            case '5' -> TarEntry.directory(name, mode, TarEntry.Owner.ROOT, modified);
            default -> throw new ProtocolException("a file has an unknown type");
        };
        if (name.isEmpty() || entry.sizeBytes() < 0 || entry.sizeBytes() > FILE_BYTES_MAX) {
            throw new ProtocolException("a file has no name or an invalid size");
        }
        budget.spend(name, entry.link());
        return entry;
    }

    /// Reads a path, and returns the same text as a tar archive would give for its bytes.
    private static String readName(DataInputStream in) throws IOException {
        String name = in.readUTF();
        if (name.indexOf('\0') >= 0) {
            throw new ProtocolException("a file name contains a zero byte");
        }
        return FileNames.text(FileNames.bytes(name));
    }
}
