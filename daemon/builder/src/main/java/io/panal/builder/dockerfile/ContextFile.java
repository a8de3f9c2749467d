package io.panal.builder.dockerfile;

import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A file of a stored build context. Such a context is a directory with an index and a few segments: immutable
/// files with the contents, which successive versions of the context share through hard links.
///
/// @param stamp the client's hash of the name and all metadata
public record ContextFile(TarEntry entry, long stamp, Content content) {
    /// The heap that a file takes in addition to its tar entry.
    public static final int HEAP_BYTES = 120;

    private static final String INDEX = "index";

    /// The location and checksum of a file's content.
    ///
    /// @param segment the number of the segment, which is also its file name
    /// @param offset the byte offset in the segment
    /// @param crc the CRC-32C of the content
    public record Content(int segment, long offset, ContextListing.Checksum checksum, int crc) {}

    /// Returns a copy of this file with another location of the content.
    public ContextFile withContent(Content other) {
        return new ContextFile(entry, stamp, other);
    }

    /// Returns the path of a context's segment.
    public static Path resolveSegment(Path context, int segment) {
        return context.resolve(Integer.toString(segment));
    }

    /// Reads the index of a context, and charges the list to the budget.
    public static List<ContextFile> readIndex(Path context, ListBudget budget) throws IOException {
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(context.resolve(INDEX))))) {
            List<ContextFile> files = new ArrayList<>();
            int count = in.readInt();
            budget.spendBytes((long) count * HEAP_BYTES);
            while (files.size() < count) {
                files.add(new ContextFile(
                        ContextDelta.readEntry(in, budget),
                        in.readLong(),
                        new Content(in.readInt(), in.readLong(), ContextListing.Checksum.read(in), in.readInt())));
            }
            return files;
        }
    }

    /// Writes the index of a context, without an fsync, because no context outlives the daemon.
    public static void writeIndex(Path context, List<ContextFile> files) throws IOException {
        try (var out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(context.resolve(INDEX))))) {
            out.writeInt(files.size());
            for (ContextFile file : files) {
                ContextDelta.writeEntry(file.entry, out);
                out.writeLong(file.stamp);
                out.writeInt(file.content.segment());
                out.writeLong(file.content.offset());
                out.write(file.content.checksum().toBytes());
                out.writeInt(file.content.crc());
            }
        }
    }
}
