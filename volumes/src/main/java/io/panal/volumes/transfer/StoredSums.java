package io.panal.volumes.transfer;

import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The sums of what the target has read from its own files, so that the last pass need not read them again.
///
/// A large file has a file with the sums of its blocks. The index says which sums are valid. It exists only between
/// passes, and is written after all else is on the disk: a pass that fails in any way leaves no sums to trust.
final class StoredSums {
    private final KnownSums known = new KnownSums();
    private final Path directory;
    private final DurableFile index;
    private final Blocks blocks;

    private StoredSums(Path directory, Blocks blocks) {
        this.directory = directory;
        this.index = new DurableFile(directory.resolve("index"));
        this.blocks = blocks;
    }

    static StoredSums take(Path directory, Blocks blocks) throws IOException {
        var sums = new StoredSums(directory, blocks);
        Optional<byte[]> saved = sums.index.read();
        if (saved.isPresent()) {
            sums.index.remove();
            sums.known.read(new DataInputStream(new ByteArrayInputStream(saved.get())));
        } else {
            FileTrees.delete(directory);
            Files.createDirectories(directory);
        }
        return sums;
    }

    /// The files and the sums of their blocks must be on the disk.
    void save() throws IOException {
        if (known.isEmpty()) {
            // Removing an index takes a flush, while the service is stopped.
            return;
        }
        var bytes = new ByteArrayOutputStream();
        known.write(new DataOutputStream(bytes));
        index.write(bytes.toByteArray());
    }

    /// The sum of a regular file, which is read unless the sum is known.
    Sum of(FileHandle file) throws IOException {
        Optional<Sum> found = known.find(file);
        if (found.isPresent()) {
            return found.get();
        }
        long size = file.facts().sizeBytes();
        Sum sum;
        try (OpenFile content = OpenFile.reading(file)) {
            if (size <= Blocks.CHUNK_BYTES) {
                sum = blocks.readAll(content, size, (_, _) -> {});
            } else {
                try (OpenFile row = row(file)) {
                    row.resize(0);
                    sum = blocks.readAll(content, size, (position, bytes) -> store(row, position, bytes));
                }
            }
        }
        known.remember(file, sum);
        return sum;
    }

    /// Opens the sums of a file's blocks; those beyond its end are zero. They are valid after [#of] for a large
    /// file.
    OpenFile row(FileHandle file) throws IOException {
        String name = Long.toUnsignedString(file.inode().number());
        if (!Files.exists(directory.resolve(name))) {
            Files.createFile(directory.resolve(name));
        }
        try (FileHandle row = FileHandle.inside(directory, name)) {
            return OpenFile.writing(row);
        }
    }

    /// Reads a part of a file that has changed, and stores its sums.
    void update(OpenFile content, OpenFile row, long position, int bytes) throws IOException {
        blocks.read(content, position, bytes);
        store(row, position, bytes);
    }

    private void store(OpenFile row, long position, int bytes) throws IOException {
        row.write(blocks.sums.asSlice(0, Blocks.sumBytes(bytes)), Blocks.sumBytes(position));
    }

    /// Notes that the sums of the file's blocks are valid for the file as it is now.
    void updated(FileHandle file, OpenFile row) throws IOException {
        Sum total = Sum.ZERO;
        for (long position = Blocks.nextChunk(row, 0);
                position < Blocks.sumBytes(file.facts().sizeBytes()); ) {
            int count = row.read(blocks.chunk, position) / (int) Blocks.sumBytes(1);
            for (int each = 0; each < count; each++) {
                total = total.plus(Sum.at(blocks.chunk, each));
            }
            position = Blocks.nextChunk(row, position + Blocks.CHUNK_BYTES);
        }
        known.remember(file, total);
    }

    Optional<Sum> find(FileHandle file) {
        return known.find(file);
    }

    void remember(FileHandle file, Sum sum) {
        known.remember(file, sum);
    }

    void forget(FileHandle file) {
        known.forget(file);
    }

    void clear() {
        known.clear();
    }
}
