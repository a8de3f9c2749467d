package io.panal.volumes.transfer;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.kernel.disk.Directories;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Keeps the blocks that a standby has received in rounds that broke off, so that they do not travel again.
///
/// Each block lies at its own offset in some sparse file, and is found by its checksum. So nothing here needs to
/// survive a power failure: a damaged block has a checksum that no source asks for. A block frees its space when it
/// is used.
final class KeptBlocks implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(KeptBlocks.class.getName());
    /// The most blocks that a standby offers: 8 GiB.
    private static final int BLOCKS_MAX = 1 << 20;
    /// The heap memory that a block needs while the offer is built.
    private static final int BLOCK_MEMORY_BYTES = 48;

    private static final String JOURNAL_SUFFIX = ".journal";

    private final Path directory;
    private final BlockReader blocks;
    private final MemoryAccount.Claim memory = MemoryAccount.OF_DAEMON.open(MemoryOwner.CACHES, "kept blocks");
    /// The files that hold the offered blocks.
    private final List<Path> files = new ArrayList<>();
    /// The sorted lower halves of the offered blocks' checksums.
    private long[] keys = new long[0];
    /// The index in [#files] for each of the [#keys].
    private int[] fileOfKey = new int[0];

    /// The source's view of a standby's kept blocks.
    static final class Offer {
        private final long[] keys;
        private final BitSet used = new BitSet();

        private Offer(long[] keys) {
            this.keys = keys;
        }

        /// Returns an offer without blocks.
        static Offer none() {
            return new Offer(new long[0]);
        }

        /// Reads what [KeptBlocks#offer] has written. Ignores the blocks if there is no memory for them.
        static Offer read(DataInputStream in, MemoryAccount.Claim memory) throws IOException {
            int count = TransferConnection.readLength(in, BLOCKS_MAX);
            long[] keys = new long[memory.tryTake((long) count * (Long.BYTES + 1)) ? count : 0];
            for (int index = 0; index < keys.length; index++) {
                keys[index] = in.readLong();
            }
            in.skipNBytes((long) (count - keys.length) * Long.BYTES);
            return new Offer(keys);
        }

        /// Returns the disk space that the offered blocks free as they are used, at most.
        long sizeBytes() {
            return (long) keys.length * BlockReader.BLOCK_BYTES;
        }

        /// Returns whether the standby has a block. Each block can be taken once.
        boolean take(Checksum block) {
            int index = Arrays.binarySearch(keys, block.low());
            if (index < 0 || used.get(index)) {
                return false;
            }
            used.set(index);
            return true;
        }
    }

    KeptBlocks(Path directory, BlockReader blocks) {
        this.directory = directory;
        this.blocks = blocks;
    }

    /// Takes over a new file from the stage of a round that broke off.
    void keepFile(Path staged) throws IOException {
        Files.move(staged, newPath(""));
    }

    /// Takes over the journal of a round that broke off.
    void keepJournal(Path journal) throws IOException {
        Files.move(journal, newPath(JOURNAL_SUFFIX));
    }

    private Path newPath(String suffix) throws IOException {
        return Files.createDirectories(directory).resolve(UUID.randomUUID() + suffix);
    }

    /// Reads all kept blocks, and sends their checksums to the source.
    void offer(DataOutputStream source) throws IOException {
        if (Files.exists(directory) && files.isEmpty()) {
            for (Path path : Directories.list(directory)) {
                if (path.toString().endsWith(JOURNAL_SUFFIX)) {
                    unpack(path);
                }
            }
            index();
        }
        source.writeInt(keys.length);
        for (long key : keys) {
            source.writeLong(key);
        }
        source.flush();
    }

    /// Moves the data of each patch in a journal to a sparse file, up to where the journal breaks off.
    private void unpack(Path journal) throws IOException {
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(journal)));
                OpenFile packed = open(journal)) {
            long movedBytes = 0;
            while (Journal.skipToPatch(in)) {
                in.skipNBytes(2 * Long.BYTES);
                try (OpenFile sparse = open(Files.createFile(newPath("")))) {
                    for (int part = in.readUnsignedByte(); part != PatchReceiver.END; part = in.readUnsignedByte()) {
                        movedBytes += unpackPart(part, in, sparse, packed, movedBytes);
                    }
                }
            }
        } catch (IOException end) {
            BlockReader.checkInterrupt();
            LOG.log(System.Logger.Level.DEBUG, () -> "journal of a failed round ends reason=" + end);
        } finally {
            Files.delete(journal);
        }
    }

    /// Moves one part of a patch, and returns the bytes of its data. Frees the start of the journal, so that no
    /// data needs room twice.
    private int unpackPart(int part, DataInputStream in, OpenFile sparse, OpenFile packed, long movedBytes)
            throws IOException {
        long position = in.readLong();
        int length = TransferConnection.readLength(in, BlockReader.CHUNK_BYTES);
        if (part != PatchReceiver.DATA) {
            return 0;
        }
        in.readFully(blocks.streamBuffer, 0, length);
        MemorySegment.copy(blocks.streamBuffer, 0, blocks.chunk, JAVA_BYTE, 0, length);
        sparse.write(blocks.chunk.asSlice(0, length), position);
        if ((movedBytes + length) >> 20 > movedBytes >> 20) {
            packed.punchHole(0, movedBytes + length);
        }
        return length;
    }

    /// Computes the checksums of all kept blocks, and deletes the files that offer none.
    private void index() throws IOException {
        LongStream.Builder foundKeys = LongStream.builder();
        IntStream.Builder foundFiles = IntStream.builder();
        int[] count = {0};
        for (Path path : Directories.list(directory)) {
            int before = count[0];
            try (OpenFile content = open(path)) {
                blocks.readAll(content, Files.size(path), (_, bytes) -> {
                    for (int block = 0; block < BlockReader.blockCount(bytes); block++) {
                        Checksum checksum = Checksum.at(blocks.checksums, block);
                        if (!checksum.equals(Checksum.ZERO)
                                && count[0] < BLOCKS_MAX
                                && memory.tryTake(BLOCK_MEMORY_BYTES + (count[0] == before ? 200 : 0))) {
                            foundKeys.add(checksum.low());
                            foundFiles.add(files.size());
                            count[0]++;
                        }
                    }
                });
            }
            if (count[0] > before) {
                files.add(path);
            } else {
                Files.delete(path);
            }
        }
        long[] unsorted = foundKeys.build().toArray();
        int[] fileOfUnsorted = foundFiles.build().toArray();
        keys = unsorted.clone();
        Arrays.sort(keys);
        fileOfKey = new int[keys.length];
        for (int index = 0; index < keys.length; index++) {
            fileOfKey[Arrays.binarySearch(keys, unsorted[index])] = fileOfUnsorted[index];
        }
    }

    /// Moves a kept block into [BlockReader#streamBuffer].
    ///
    /// @throws IOException if no such block is kept
    void take(Checksum checksum, long position, int length) throws IOException {
        int index = Arrays.binarySearch(keys, checksum.low());
        if (index < 0 || position < 0 || length > BlockReader.BLOCK_BYTES) {
            throw new IOException("the source named a block that the standby has not offered");
        }
        try (OpenFile content = open(files.get(fileOfKey[index]))) {
            Checksum found = blocks.read(content, position, length);
            content.punchHole(position, BlockReader.BLOCK_BYTES);
            if (!found.equals(checksum)) {
                throw new IOException("a block that the standby has kept is damaged: check its disk");
            }
        }
        MemorySegment.copy(blocks.chunk, JAVA_BYTE, 0, blocks.streamBuffer, 0, length);
    }

    private static OpenFile open(Path path) throws IOException {
        try (FileHandle file = FileHandle.of(path.toString().getBytes(UTF_8))) {
            return OpenFile.openForWriting(file);
        }
    }

    /// Deletes all kept blocks.
    void discard() throws IOException {
        close();
        FileTrees.delete(directory);
    }

    /// Releases the memory of the offer. The blocks stay on the disk.
    @Override
    public void close() {
        files.clear();
        keys = new long[0];
        fileOfKey = new int[0];
        memory.close();
    }
}
