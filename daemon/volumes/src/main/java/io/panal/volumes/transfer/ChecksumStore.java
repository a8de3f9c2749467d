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

/// Keeps the checksums of a node's own files on disk, so that the next copy pass or replication round need not
/// read the files again.
///
/// Each large file has a companion file with block checksums, and an index lists the valid checksums. The index
/// exists only between passes, and is written after all else is on disk: a failed pass leaves no checksums to
/// trust.
final class ChecksumStore implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ChecksumStore.class.getName());

    /// The in-memory checksums of whole files.
    private final ChecksumCache cache = new ChecksumCache();
    /// Holds the index, and a file of block checksums for each large file.
    private final Path directory;
    /// The file that persists the checksums of whole files between copy passes.
    private final DurableFile index;
    /// Reads files, and computes block checksums.
    private final BlockReader blocks;

    private ChecksumStore(Path directory, BlockReader blocks) {
        this.directory = directory;
        this.index = new DurableFile(directory.resolve("index"));
        this.blocks = blocks;
    }

    /// Opens the cache of file checksums in a directory. The cache's index file is loaded and then deleted until
    /// the next [#save]. If the index file is missing, all stored checksums are discarded.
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

    /// Writes the index of valid checksums for the next pass. The files and their block checksums must already be
    /// synced to disk.
    void save() throws IOException {
        // Skip an empty index, because removing an index takes an fsync while the service is stopped.
        if (!cache.isEmpty()) {
            writeIndex();
        }
    }

    /// Writes the index, which also keeps the files with block checksums for the next pass.
    private void writeIndex() throws IOException {
        var bytes = new ByteArrayOutputStream();
        cache.write(new DataOutputStream(bytes));
        index.write(bytes.toByteArray());
    }

    /// Persists the checksum index, even if empty or after an interrupt, and only logs a failure. Without the
    /// index, the next replication pass just reads more files.
    void saveIfPossible() {
        try {
            boolean _ = SingleUseThread.run(() -> {
                writeIndex();
                return true;
            });
        } catch (IOException failed) {
            LOG.log(System.Logger.Level.DEBUG, () -> "checksums of a copy were not kept reason=" + failed.getMessage());
        }
    }

    /// Returns the checksum of a regular file's content. Unless the checksum is cached, reads the file, and stores
    /// the block checksums of a large file.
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

    /// Opens or creates the cache file that holds the block checksums of a volume's file. Checksums beyond the
    /// cache file's end count as zero. For a large file, the checksums are valid after a call of [#checksumOf].
    OpenFile openChecksumFile(FileHandle file) throws IOException {
        String name = Long.toUnsignedString(file.inode().number());
        if (!Files.exists(directory.resolve(name))) {
            Files.createFile(directory.resolve(name));
        }
        try (FileHandle checksumFile = FileHandle.resolveInRoot(directory, name)) {
            return OpenFile.openForWriting(checksumFile);
        }
    }

    /// Reads a changed range of a file, and stores the range's new block checksums.
    void update(OpenFile content, OpenFile checksumFile, long position, int bytes) throws IOException {
        blocks.read(content, position, bytes);
        store(checksumFile, position, bytes);
    }

    /// Writes the block checksums of the data just read to `checksumFile`. `position` and `bytes` locate that data
    /// in the volume's file.
    void store(OpenFile checksumFile, long position, int bytes) throws IOException {
        checksumFile.write(
                blocks.checksums.asSlice(0, BlockReader.checksumBytes(bytes)), BlockReader.checksumBytes(position));
    }

    /// Returns the stored block checksums for the 32 MiB range at `position` of a file with the given size.
    /// Returns an empty array if the range has only zeros.
    Checksum[] readWindow(OpenFile checksumFile, long position, long size) throws IOException {
        long bytes = Math.min(BlockReader.WINDOW_BYTES, size - position);
        if (checksumFile.nextData(BlockReader.checksumBytes(position)) >= BlockReader.checksumBytes(position + bytes)) {
            return new Checksum[0];
        }
        MemorySegment found =
                blocks.chunk.asSlice(0, BlockReader.checksumBytes(bytes)).fill((byte) 0);
        checksumFile.read(found, BlockReader.checksumBytes(position));
        Checksum[] checksums = new Checksum[(int) BlockReader.blockCount(bytes)];
        Arrays.setAll(checksums, index -> Checksum.at(found, index));
        return checksums;
    }

    /// Stores the block checksums of the file range that starts at the byte offset `position`.
    void storeWindow(OpenFile checksumFile, long position, Checksum[] window) throws IOException {
        for (int index = 0; index < window.length; index++) {
            window[index].put(blocks.chunk, index);
        }
        checksumFile.write(
                blocks.chunk.asSlice(0, window.length * BlockReader.checksumBytes(1)),
                BlockReader.checksumBytes(position));
    }

    /// Sends the block checksums of a file's 32 MiB range, as [#readWindow] returns, to the other node.
    void sendWindow(OpenFile checksumFile, long position, long size, DataOutputStream out) throws IOException {
        Checksum[] window = readWindow(checksumFile, position, size);
        out.writeBoolean(window.length > 0);
        for (Checksum checksum : window) {
            checksum.write(out);
        }
        out.flush();
    }

    /// Reads the block checksums of a file's 32 MiB range, which [#sendWindow] has written. An empty array stands
    /// for a range of zeros.
    static Checksum[] receiveWindow(long position, long size, DataInputStream in) throws IOException {
        long count = in.readBoolean() ? BlockReader.blockCount(Math.min(BlockReader.WINDOW_BYTES, size - position)) : 0;
        Checksum[] checksums = new Checksum[(int) count];
        for (int index = 0; index < count; index++) {
            checksums[index] = Checksum.read(in);
        }
        return checksums;
    }

    /// Adds up stored block checksums, which gives the checksum of the file's whole content.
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

    /// Keeps a file's cached checksum valid after the caller has changed the file's links or attributes.
    ///
    /// @param file a handle from before the change
    void refreshTimestamps(FileHandle file) throws IOException {
        Optional<Checksum> checksum = cache.find(file);
        if (checksum.isPresent()) {
            try (FileHandle changed = file.duplicate()) {
                cache.remember(changed, checksum.get());
            }
        }
    }

    /// Deletes the checksums of all files except the files with the given inode numbers.
    void retain(Set<Long> inodes) throws IOException {
        cache.retain(inodes);
        for (Path checksumFile : Directories.list(directory)) {
            String name = String.valueOf(checksumFile.getFileName());
            if (Character.isDigit(name.charAt(0)) && !inodes.contains(Long.parseUnsignedLong(name))) {
                Files.delete(checksumFile);
            }
        }
    }

    /// Returns a file's cached content checksum, if the file is unchanged.
    Optional<Checksum> find(FileHandle file) {
        return cache.find(file);
    }

    /// Caches a file's content checksum, if memory allows.
    void remember(FileHandle file, Checksum checksum) {
        cache.remember(file, checksum);
    }

    /// Invalidates a file's cached content checksum.
    void forget(FileHandle file) {
        cache.forget(file);
    }

    /// Discards all checksums in memory, so that files are read again.
    void clear() {
        cache.clear();
    }

    /// Releases the cache's memory. Saved checksums stay on disk.
    @Override
    public void close() {
        clear();
    }
}
