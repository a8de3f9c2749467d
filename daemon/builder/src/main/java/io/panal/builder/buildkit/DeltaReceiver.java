package io.panal.builder.buildkit;

import io.panal.api.Hashes;
import io.panal.builder.dockerfile.ContextFile;
import io.panal.builder.dockerfile.ContextFile.Content;
import io.panal.http.HttpRefusal;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import io.panal.images.archive.ListBudget;
import io.panal.images.archive.TarEntry;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32C;

/// Creates a stored context from the previous version and a client's [ContextDelta]. Not thread-safe.
///
/// Segments that are still mostly in use are hard-linked. One new segment gets the rest of the other segments,
/// and the uploaded contents. So a context takes at most twice the size of its files.
final class DeltaReceiver {
    /// Limits the segments that a context inherits, because a build keeps all segments open.
    private static final int LINKED_SEGMENTS_MAX = 15;
    /// The number of the segment that this receiver writes.
    private static final int NEW_SEGMENT = 0;
    /// The disk space that an upload leaves free, for the Raft log and the running tasks.
    private static final long RESERVE_BYTES = 32 << 20;
    private static final int BUFFER_BYTES = 1 << 18;

    /// The directory of the new context.
    private final Path directory;
    /// Limits the memory of the file lists.
    private final ListBudget budget;
    /// The files of the new context, in the client's order.
    private final List<ContextFile> files = new ArrayList<>();
    /// The indexes of the files whose contents the client sends.
    private final BitSet sent = new BitSet();
    private final MessageDigest digest = Hashes.sha256();
    /// The content of an empty file, and the placeholder for a content that has not arrived.
    private final Content empty = new Content(NEW_SEGMENT, 0, ContextListing.Checksum.of(digest), 0);

    DeltaReceiver(Path directory, ListBudget budget) {
        this.directory = directory;
        this.budget = budget;
    }

    /// Lists the files of the new context, and returns their total size. Writes nothing.
    ///
    /// @param base the files of the previous context
    long plan(ContextDelta delta, List<ContextFile> base) throws IOException {
        for (ContextDelta.Part part : delta.parts()) {
            switch (part) {
                case ContextDelta.Kept(int first, int count) -> {
                    for (int i = 0; i < count; i++) {
                        add(requireFile(base, first + i));
                    }
                }
                case ContextDelta.Reused(TarEntry entry, long stamp, int index) -> {
                    ContextFile original = requireFile(base, index);
                    if (original.entry().sizeBytes() != entry.sizeBytes()) {
                        throw new ProtocolException("a file reuses a content of another size");
                    }
                    add(new ContextFile(entry, stamp, original.content()));
                }
                case ContextDelta.Sent(TarEntry entry, long stamp) -> {
                    sent.set(files.size(), entry.sizeBytes() > 0);
                    add(new ContextFile(entry, stamp, empty));
                }
            }
        }
        return files.stream().mapToLong(file -> countBytes(file.entry())).sum();
    }

    /// Returns the size of a file with its name and metadata, which take disk space in the index.
    private static long countBytes(TarEntry entry) {
        return entry.sizeBytes() + entry.name().length() + entry.link().length() + ContextFile.HEAP_BYTES;
    }

    private void add(ContextFile file) throws IOException {
        budget.spendBytes(ContextFile.HEAP_BYTES);
        files.add(file);
    }

    private static ContextFile requireFile(List<ContextFile> base, int index) throws ProtocolException {
        if (index < 0 || index >= base.size()) {
            throw new ProtocolException("a part refers to a file that is not listed");
        }
        return base.get(index);
    }

    /// Creates the new context's directory, with the contents that the planned files have in the previous context.
    void inherit(Path previous) throws IOException {
        requireSpace(0);
        Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Map<Integer, Segment> segments = new HashMap<>();
        for (int i = sent.nextClearBit(0); i < files.size(); i = sent.nextClearBit(i + 1)) {
            if (files.get(i).entry().sizeBytes() > 0) {
                segments.computeIfAbsent(
                                files.get(i).content().segment(),
                                number -> new Segment(ContextFile.resolveSegment(previous, number)))
                        .addUser(i);
            }
        }
        List<Segment> largestFirst = new ArrayList<>(segments.values());
        largestFirst.sort(Comparator.comparingLong(segment -> -segment.usedBytes));
        int linked = 0;
        for (Segment segment : largestFirst) {
            if (linked < LINKED_SEGMENTS_MAX && 2 * segment.usedBytes >= Files.size(segment.path)) {
                segment.link(++linked);
            } else {
                segment.copy();
            }
        }
    }

    /// A segment of the previous context, with the new context's files that use it.
    private final class Segment {
        private final Path path;
        /// The indexes of the files whose contents are in this segment.
        private final List<Integer> users = new ArrayList<>();
        /// The offsets of the contents in use. Several files may share a content.
        private final Set<Long> offsets = new HashSet<>();
        /// The total size of the contents in use.
        private long usedBytes;

        Segment(Path path) {
            this.path = path;
        }

        void addUser(int index) {
            users.add(index);
            if (offsets.add(files.get(index).content().offset())) {
                usedBytes += files.get(index).entry().sizeBytes();
            }
        }

        /// Hard-links this segment into the new context, under another number.
        void link(int number) throws IOException {
            Files.createLink(ContextFile.resolveSegment(directory, number), path);
            for (int index : users) {
                relocate(index, number, files.get(index).content().offset());
            }
        }

        /// Appends the contents in use to the new segment.
        void copy() throws IOException {
            requireSpace(users.stream()
                    .mapToLong(index -> files.get(index).entry().sizeBytes())
                    .sum());
            try (FileChannel from = FileChannel.open(path);
                    FileChannel to = openNewSegment()) {
                for (int index : users) {
                    ContextFile file = files.get(index);
                    long start = file.content().offset();
                    relocate(index, NEW_SEGMENT, to.position());
                    new RandomAccessArchive.Range(
                                    from, start, start + file.entry().sizeBytes())
                            .copyTo(to);
                }
            }
        }

        private void relocate(int index, int segment, long offset) {
            ContextFile file = files.get(index);
            files.set(
                    index,
                    file.withContent(new Content(
                            segment,
                            offset,
                            file.content().checksum(),
                            file.content().crc())));
        }
    }

    /// Opens the new segment, positioned at its end.
    private FileChannel openNewSegment() throws IOException {
        FileChannel channel = FileChannel.open(
                ContextFile.resolveSegment(directory, NEW_SEGMENT),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        return channel.position(channel.size());
    }

    /// Stores and hashes the contents that follow the delta, and writes the index if the client commits.
    void receive(DataInputStream in) throws IOException {
        requireSpace(sent.stream()
                .mapToLong(index -> files.get(index).entry().sizeBytes())
                .sum());
        byte[] buffer = new byte[BUFFER_BYTES];
        try (FileChannel segment = openNewSegment();
                var out = new BufferedOutputStream(Channels.newOutputStream(segment), BUFFER_BYTES)) {
            long offset = segment.position();
            for (int i = sent.nextSetBit(0); i >= 0; i = sent.nextSetBit(i + 1)) {
                ContextFile file = files.get(i);
                var crc = new CRC32C();
                for (long left = file.entry().sizeBytes(); left > 0; left -= buffer.length) {
                    int count = (int) Math.min(left, buffer.length);
                    in.readFully(buffer, 0, count);
                    digest.update(buffer, 0, count);
                    crc.update(buffer, 0, count);
                    out.write(buffer, 0, count);
                }
                files.set(i, file.withContent(new Content(NEW_SEGMENT, offset, ContextListing.Checksum.of(digest), (int)
                        crc.getValue())));
                offset += file.entry().sizeBytes();
            }
        }
        if (in.read() != ContextDelta.COMMIT || in.read() >= 0) {
            throw new ProtocolException("the request does not end with a commit");
        }
        ContextFile.writeIndex(directory, files);
    }

    /// Refuses the upload before it fills the disk.
    private void requireSpace(long bytes) throws IOException {
        long free = Files.getFileStore(Objects.requireNonNull(directory.getParent()))
                .getUsableSpace();
        if (bytes + RESERVE_BYTES > free) {
            throw new HttpRefusal(
                    507,
                    ("the server's disk is too full for the build context: %d MiB are needed, and %d MiB are free. "
                                    + "Free space there, for example with `docker builder prune`, or add files to .dockerignore")
                            .formatted((bytes + RESERVE_BYTES) >> 20, free >> 20));
        }
    }
}
