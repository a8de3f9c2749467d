package io.panal.volumes.transfer;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.SingleUseThread;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/// The sums of what a node has read from its own files, so that the next pass or round need not read them again.
///
/// A large file has a file with the sums of its blocks. The index says which sums are valid. It exists only between
/// passes, and is written after all else is on the disk: a pass that fails in any way leaves no sums to trust.
final class ChecksumStore implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ChecksumStore.class.getName());

    private final ChecksumCache cache = new ChecksumCache();
    private final Path directory;
    private final DurableFile index;
    private final BlockReader blocks;

    private ChecksumStore(Path directory, BlockReader blocks) {
        this.directory = directory;
        this.index = new DurableFile(directory.resolve("index"));
        this.blocks = blocks;
    }

    static ChecksumStore open(Path directory, BlockReader blocks) throws IOException {
        var store = new ChecksumStore(directory, blocks);
        if (Files.exists(store.index.path())) {
            try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(store.index.path())))) {
                store.index.remove();
                store.cache.read(in);
            } catch (IOException failed) {
                store.close();
                throw failed;
            }
        } else {
            FileTrees.delete(directory);
            Files.createDirectories(directory);
        }
        return store;
    }

    /// The files and the sums of their blocks must be on the disk.
    void save() throws IOException {
        if (cache.isEmpty()) {
            // Removing an index takes a flush, while the service is stopped.
            return;
        }
        var bytes = new ByteArrayOutputStream();
        cache.write(new DataOutputStream(bytes));
        index.write(bytes.toByteArray());
    }

    /// As [#save], also after an interrupt. Without the index, the next round only reads more.
    void saveIfPossible() {
        try {
            boolean _ = SingleUseThread.run(() -> {
                save();
                return true;
            });
        } catch (IOException failed) {
            LOG.log(System.Logger.Level.DEBUG, () -> "checksums of a copy were not kept reason=" + failed.getMessage());
        }
    }

    /// The sum of a regular file, which is read unless the sum is known.
    Checksum checksumOf(FileHandle file) throws IOException {
        Optional<Checksum> found = cache.find(file);
        if (found.isPresent()) {
            return found.get();
        }
        long size = file.facts().sizeBytes();
        Checksum checksum;
        try (OpenFile content = OpenFile.openForReading(file)) {
            if (size <= BlockReader.CHUNK_BYTES) {
                checksum = blocks.readAll(content, size, (_, _) -> {});
            } else {
                try (OpenFile checksumFile = openChecksumFile(file)) {
                    checksumFile.resize(0);
                    checksum = blocks.readAll(content, size, (position, bytes) -> store(checksumFile, position, bytes));
                }
            }
        }
        cache.remember(file, checksum);
        return checksum;
    }

    /// Opens the sums of a file's blocks; those beyond its end are zero. They are valid after [#checksumOf] for a
    /// large file.
    OpenFile openChecksumFile(FileHandle file) throws IOException {
        String name = Long.toUnsignedString(file.inode().number());
        if (!Files.exists(directory.resolve(name))) {
            Files.createFile(directory.resolve(name));
        }
        try (FileHandle checksumFile = FileHandle.resolveInRoot(directory, name)) {
            return OpenFile.openForWriting(checksumFile);
        }
    }

    /// Reads a part of a file that has changed, and stores its sums.
    void update(OpenFile content, OpenFile checksumFile, long position, int bytes) throws IOException {
        blocks.read(content, position, bytes);
        store(checksumFile, position, bytes);
    }

    /// Stores the sums of the chunk that was read last.
    void store(OpenFile checksumFile, long position, int bytes) throws IOException {
        checksumFile.write(blocks.checksums.asSlice(0, BlockReader.checksumBytes(bytes)), BlockReader.checksumBytes(position));
    }

    /// The sums for the window at `position` of a file with this size; none if it has only zeros there.
    Checksum[] readWindow(OpenFile checksumFile, long position, long size) throws IOException {
        long bytes = Math.min(BlockReader.WINDOW_BYTES, size - position);
        if (checksumFile.nextData(BlockReader.checksumBytes(position)) >= BlockReader.checksumBytes(position + bytes)) {
            return new Checksum[0];
        }
        MemorySegment found = blocks.chunk.asSlice(0, BlockReader.checksumBytes(bytes)).fill((byte) 0);
        checksumFile.read(found, BlockReader.checksumBytes(position));
        Checksum[] checksums = new Checksum[(int) BlockReader.blockCount(bytes)];
        Arrays.setAll(checksums, index -> Checksum.at(found, index));
        return checksums;
    }

    void storeWindow(OpenFile checksumFile, long position, Checksum[] window) throws IOException {
        for (int index = 0; index < window.length; index++) {
            window[index].put(blocks.chunk, index);
        }
        checksumFile.write(blocks.chunk.asSlice(0, window.length * BlockReader.checksumBytes(1)), BlockReader.checksumBytes(position));
    }

    /// Sends a [#readWindow].
    void sendWindow(OpenFile checksumFile, long position, long size, DataOutputStream out) throws IOException {
        Checksum[] window = readWindow(checksumFile, position, size);
        out.writeBoolean(window.length > 0);
        for (Checksum checksum : window) {
            checksum.write(out);
        }
        out.flush();
    }

    /// Reads what [#sendWindow] wrote.
    static Checksum[] receiveWindow(long position, long size, DataInputStream in) throws IOException {
        long count = in.readBoolean() ? BlockReader.blockCount(Math.min(BlockReader.WINDOW_BYTES, size - position)) : 0;
        Checksum[] checksums = new Checksum[(int) count];
        for (int index = 0; index < count; index++) {
            checksums[index] = Checksum.read(in);
        }
        return checksums;
    }

    /// The sum of the content that a row describes.
    Checksum total(OpenFile checksumFile, long size) throws IOException {
        Checksum total = Checksum.ZERO;
        for (long position = BlockReader.nextDataChunk(checksumFile, 0); position < BlockReader.checksumBytes(size); ) {
            int count = checksumFile.read(blocks.chunk, position) / (int) BlockReader.checksumBytes(1);
            for (int block = 0; block < count; block++) {
                total = total.plus(Checksum.at(blocks.chunk, block));
            }
            position = BlockReader.nextDataChunk(checksumFile, position + BlockReader.CHUNK_BYTES);
        }
        return total;
    }

    /// Keeps a file's sum, although the caller has changed its names or attributes since it took the handle.
    void refreshTimestamps(FileHandle file) throws IOException {
        Optional<Checksum> checksum = cache.find(file);
        if (checksum.isPresent()) {
            try (FileHandle changed = file.duplicate()) {
                cache.remember(changed, checksum.get());
            }
        }
    }

    /// Forgets all other files.
    void retain(Set<Long> inodes) throws IOException {
        cache.retain(inodes);
        for (Path checksumFile : Directories.list(directory)) {
            String name = String.valueOf(checksumFile.getFileName());
            if (Character.isDigit(name.charAt(0)) && !inodes.contains(Long.parseUnsignedLong(name))) {
                Files.delete(checksumFile);
            }
        }
    }

    Optional<Checksum> find(FileHandle file) {
        return cache.find(file);
    }

    void remember(FileHandle file, Checksum checksum) {
        cache.remember(file, checksum);
    }

    void forget(FileHandle file) {
        cache.forget(file);
    }

    void clear() {
        cache.clear();
    }

    /// Returns the memory; saved sums stay on the disk.
    @Override
    public void close() {
        clear();
    }
}
