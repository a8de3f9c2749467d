package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.images.archive.ListBudget;
import io.panal.kernel.system.Btrfs;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.XxHash;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Receives a volume's changes on the standby's node during a replication round, and applies the changes after the
/// commit. [StandbyRoundScanner] is the source side.
///
/// New files are created in the staging directory [#STAGING_DIRECTORY], where existing files that change or move
/// get a hard link. Each change that would touch the copy is deferred to a journal file. The journal refers to
/// files by their staged paths, so a replay after a crash is idempotent.
final class Journal {
    private static final System.Logger LOG = System.getLogger(Journal.class.getName());

    /// The name of the directory for the files that a replication pass stages before the commit. The directory is
    /// inside the volume's replica, because a hard link cannot leave a btrfs subvolume.
    static final String STAGING_DIRECTORY = ".panal-round";

    /// The size of a journal file's write buffer. Each volume of a replication pass keeps such a file open.
    static final int BUFFER_BYTES = 8 << 10;

    /// The estimated disk space for a new hard link, used in the free-space check.
    private static final int DISK_BYTES_PER_LINK = 512;
    /// The estimated disk space for a new file without content, used in the free-space check.
    static final int DISK_BYTES_PER_FILE = 4096;

    /// The files of the volume's replica on this node.
    private final VolumeTree tree;
    /// The journal file, which holds the replicated changes until the commit.
    private final Path file;
    /// The stored checksums of the replica's files.
    private final ChecksumStore checksums;
    /// Aborts the replication pass before the disk is full.
    private final SpaceMeter meter;
    /// Writes received blocks into the replica's files, or into the journal.
    private final PatchReceiver patches;
    /// The blocks from rounds that broke off.
    private final KeptBlocks kept;
    /// Records whether the replica is on btrfs, where the no-copy-on-write attribute must be preserved.
    private final boolean isBtrfs;
    /// The stream to the journal file; present only while changes are being received.
    private Optional<DataOutputStream> deferredChanges = Optional.empty();
    /// The estimated additional disk space that replaying the journal needs.
    private long growthBytes;
    /// The number of directories that replaying the journal creates.
    private long growthFiles;

    /// Opens a volume's standby replica for a replication pass or a crash recovery, and loads the stored
    /// checksums.
    ///
    /// @param place the directory that contains the replica as `_data`
    Journal(Path place, BlockReader blocks) throws IOException {
        tree = new VolumeTree(place.resolve("_data"));
        file = place.resolve("journal");
        meter = new SpaceMeter(DiskSpacePolicy.OF_STANDBY, place);
        isBtrfs = tree.fileSystem() == OpenFile.FileSystem.BTRFS;
        checksums = ChecksumStore.open(place.resolve("incoming/sums"), blocks);
        kept = new KeptBlocks(place.resolve("incoming/kept"), blocks);
        // A committed round may use the reserve.
        patches = new PatchReceiver(
                blocks, checksums, bytes -> meter.add(deferredChanges.isPresent() ? bytes : 0), Optional.of(kept));
    }

    /// Starts a replication pass: sends the source node a listing of the replica's actual files, and creates the
    /// journal file and the staging directory. The listing lets the pass repair outside changes too.
    void begin(DataOutputStream source) throws IOException {
        try (var budget = new ListBudget()) {
            sendEntries(source, budget);
        }
        deferredChanges = Optional.of(meter.create(file, BUFFER_BYTES));
        tree.create(STAGING_DIRECTORY, true);
    }

    /// Sends the source node the list of the replica's files with checksums, and drops the stored checksums of
    /// deleted files.
    private void sendEntries(DataOutputStream source, ListBudget budget) throws IOException {
        Set<Long> inodes = new HashSet<>();
        tree.walk((path, found) -> {
            budget.spendBytes(VolumeTree.INODE_ENTRY_BYTES);
            inodes.add(found.inode().number());
            source.writeBoolean(true);
            new FileEntry(
                            new String(path, ISO_8859_1),
                            FileEntry.kindOf(found),
                            found.inode().number(),
                            found.facts().sizeBytes(),
                            new FileEntry.Metadata(Attributes.of(found).checksum(), Map.of()),
                            found.facts().isRegular() ? Optional.of(checksums.checksumOf(found)) : Optional.empty(),
                            false)
                    .write(source);
        });
        source.writeBoolean(false);
        source.flush();
        checksums.retain(inodes);
    }

    /// Receives file changes from the source node up to the next end marker, and stages or journals each change.
    /// The volume's replica stays unchanged.
    ///
    /// @param afterStep the callback to run after each change
    void receive(TransferConnection wire, Runnable afterStep) throws IOException {
        for (Change change = Change.read(wire.in); ; change = Change.read(wire.in)) {
            String path = FileEntry.readPath(wire.in);
            if (change == Change.END) {
                return;
            }
            if (change == Change.SUMS) {
                sendChecksums(path, wire);
            } else if (change == Change.KEPT) {
                kept.offer(wire.out);
            } else if (change == Change.ROOM) {
                reportRoom(wire);
            } else if (touchesCopy(path)) {
                appendToJournal(change, path, wire.in, deferredChanges.orElseThrow());
            } else {
                meter.add(DISK_BYTES_PER_FILE);
                if (change == Change.CREATE) {
                    meter.addFile();
                }
                apply(change, path, wire.in);
            }
            afterStep.run();
        }
    }

    /// Tells the source whether what it is about to send fits on the disk, or refuses the round.
    private void reportRoom(TransferConnection wire) throws IOException {
        long bytes = wire.in.readLong();
        long files = wire.in.readLong();
        if (wire.in.readBoolean()) {
            meter.requireRoom(bytes, files);
        }
        wire.out.writeBoolean(meter.hasRoom(bytes, files));
        wire.out.flush();
    }

    /// Returns whether changing a path would modify the volume's committed replica: the path is outside the
    /// staging directory, or has another hard link.
    private boolean touchesCopy(String path) throws IOException {
        if (!VolumeTree.parent(path).equals(STAGING_DIRECTORY)) {
            return true;
        }
        Optional<FileHandle> found = tree.find(path);
        if (found.isEmpty()) {
            return false;
        }
        try (FileHandle staged = found.get()) {
            return staged.inode().links() > 1;
        }
    }

    /// Sends a file's block checksums to the source node, up to the size that the source requests.
    private void sendChecksums(String path, TransferConnection wire) throws IOException {
        long size = wire.in.readLong();
        try (FileHandle found = tree.require(path);
                OpenFile checksumFile = checksums.openChecksumFile(found)) {
            checksums.checksumOf(found);
            for (long position = 0; position < size; position += BlockReader.WINDOW_BYTES) {
                checksums.sendWindow(checksumFile, position, size, wire.out);
            }
        }
    }

    /// Validates a received file change, and writes the change to the journal for replay after the commit.
    private void appendToJournal(Change change, String path, DataInputStream in, DataOutputStream out)
            throws IOException {
        if (path.equals(STAGING_DIRECTORY) || (path.isEmpty() && change != Change.FINISH)) {
            throw new IOException("the source tried to replace the copy's directory");
        }
        change.write(out, path);
        switch (change) {
            case CREATE -> {
                Attributes.read(in).write(out);
                out.writeBoolean(in.readBoolean());
                growthBytes += DISK_BYTES_PER_FILE;
                growthFiles++;
            }
            case LINK -> {
                FileEntry.writePath(out, FileEntry.readPath(in));
                growthBytes += DISK_BYTES_PER_LINK;
            }
            case PATCH -> {
                try (FileHandle found = tree.require(path)) {
                    growthBytes += patches.copyToJournal(found, in, out);
                }
            }
            case FINISH -> {
                Attributes attributes = Attributes.read(in);
                testAttributes(attributes);
                attributes.write(out);
                Checksum.read(in).write(out);
            }
            case DELETE, SUMS, KEPT, ROOM, END -> {}
        }
    }

    /// Reads a journal up to the operands of its next patch, and returns false at the journal's end.
    static boolean skipToPatch(DataInputStream in) throws IOException {
        while (true) {
            Change change = Change.read(in);
            String _ = FileEntry.readPath(in);
            switch (change) {
                case PATCH -> {
                    return true;
                }
                case CREATE, FINISH -> {
                    var _ = Attributes.read(in);
                    in.skipNBytes(change == Change.CREATE ? 1 : XxHash.BYTES);
                }
                case LINK -> FileEntry.readPath(in);
                case DELETE -> {}
                case SUMS, KEPT, ROOM, END -> {
                    return false;
                }
            }
        }
    }

    /// Checks that the replica's file system can store a file's attributes, by applying the attributes to a
    /// temporary file. Unsupported attributes thus fail the replication pass before the commit.
    private void testAttributes(Attributes attributes) throws IOException {
        String path = STAGING_DIRECTORY + "/trial";
        tree.create(path, attributes);
        try (FileHandle trial = tree.require(path)) {
            attributes.applyTo(trial);
            if (trial.facts().isRegular()) {
                try (OpenFile content = OpenFile.openForWriting(trial)) {
                    content.resize(attributes.sizeBytes());
                }
            }
        }
        tree.delete(path);
    }

    /// Completes and closes the journal file without an fsync, and deletes the kept blocks that were not used.
    ///
    /// @return the estimated disk space and inodes that the replay needs
    RoundRoom.Need seal() throws IOException {
        Change.END.write(deferredChanges.orElseThrow(), "");
        close();
        kept.discard();
        return new RoundRoom.Need(growthBytes, growthFiles);
    }

    /// Throws [CopyRefusedException] unless the disk has room for a replay.
    void requireRoom(RoundRoom.Need need) throws IOException {
        meter.requireRoom(need.bytes(), need.files());
    }

    /// Updates the standby replica by applying all changes in the journal, from the beginning. Idempotent.
    void replay(Runnable afterStep) throws IOException {
        try (var in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BlockReader.CHUNK_BYTES))) {
            for (Change change = Change.read(in); change != Change.END; change = Change.read(in)) {
                apply(change, FileEntry.readPath(in), in);
                afterStep.run();
            }
        }
    }

    /// Executes a replicated file operation on a path, reading the operands from `in`.
    private void apply(Change change, String path, DataInputStream in) throws IOException {
        switch (change) {
            case CREATE -> create(path, Attributes.read(in), in.readBoolean());
            case LINK -> {
                delete(path);
                try (FileHandle linked = tree.require(FileEntry.readPath(in))) {
                    tree.link(path, linked);
                    checksums.refreshTimestamps(linked);
                }
            }
            case PATCH -> {
                try (FileHandle found = tree.require(path)) {
                    patches.patch(found, in, Optional.empty());
                }
            }
            case FINISH -> verifyAndSetAttributes(path, Attributes.read(in), Checksum.read(in));
            case DELETE -> delete(path);
            case SUMS, KEPT, ROOM, END -> throw new IOException("the standby's journal is damaged");
        }
    }

    /// Replaces a path in the replica with an empty file of the given type.
    ///
    /// @param isInPlace whether to disable copy-on-write on btrfs
    private void create(String path, Attributes attributes, boolean isInPlace) throws IOException {
        delete(path);
        tree.create(path, attributes);
        try (FileHandle created = tree.require(path)) {
            checksums.forget(created);
            if (isBtrfs && VolumeTree.isNoCow(created) != isInPlace) {
                try (OpenFile open = OpenFile.openForReading(created)) {
                    Btrfs.setInPlace(open, isInPlace);
                }
            }
        }
    }

    /// Checks a replicated file's content against the source's checksum, and then sets the owner, mode and other
    /// metadata.
    private void verifyAndSetAttributes(String path, Attributes attributes, Checksum content) throws IOException {
        try (FileHandle found = tree.require(path)) {
            if (found.facts().isRegular() && !checksums.checksumOf(found).equals(content)) {
                throw new IOException("a file of the standby differs from what the source has sent: check its disk");
            }
            attributes.applyTo(found);
            checksums.refreshTimestamps(found);
        }
    }

    /// Deletes a path from the replica, if present, and keeps the cached checksum valid for other hard links.
    private void delete(String path) throws IOException {
        Optional<FileHandle> found = tree.find(path);
        if (found.isPresent()) {
            try (FileHandle deleted = found.get()) {
                tree.delete(path);
                checksums.refreshTimestamps(deleted);
            }
        }
    }

    /// Deletes the journal file and the staging directory, before a commit or after the replay.
    ///
    /// @param modifiedNanos the modification time to restore on the copy's root directory, which staging has
    ///     changed
    void clear(long modifiedNanos) throws IOException {
        Files.deleteIfExists(file);
        if (Files.exists(tree.top().resolve(STAGING_DIRECTORY), LinkOption.NOFOLLOW_LINKS)) {
            FileTrees.walkUnordered(
                    tree.top().resolve(STAGING_DIRECTORY).toString().getBytes(UTF_8),
                    (name, _) -> {
                        if (name.length > 0) {
                            delete(STAGING_DIRECTORY + "/" + new String(name, ISO_8859_1));
                        }
                        return name.length == 0;
                    },
                    Optional.empty());
            tree.delete(STAGING_DIRECTORY);
        }
        try (FileHandle top = tree.require("")) {
            top.setModified(modifiedNanos);
        }
    }

    /// Returns the stored checksums of the replica's files.
    ChecksumStore checksums() {
        return checksums;
    }

    /// Deletes the blocks of earlier rounds, which did not make this round fit on the disk.
    void discardKeptBlocks() throws IOException {
        kept.discard();
    }

    /// Ends an uncommitted replication pass. Keeps what the pass has received for the next one, unless the disk
    /// needs the space.
    void abandon() throws IOException {
        kept.close();
        try {
            close();
        } catch (IOException full) {
            LOG.log(Level.DEBUG, () -> "journal of a failed round is incomplete reason=" + full.getMessage());
        }
        try {
            FileStore disk = Files.getFileStore(tree.top());
            if (disk.getUsableSpace() > 2 * DiskSpacePolicy.leastReserveBytes(disk)) {
                keepReceivedBlocks();
            } else {
                kept.discard();
            }
        } catch (IOException failed) {
            LOG.log(Level.DEBUG, () -> "blocks of a failed round were not kept reason=" + failed.getMessage());
        }
        Files.deleteIfExists(file);
    }

    /// Moves the journal file and the stage's new files to the kept blocks.
    private void keepReceivedBlocks() throws IOException {
        if (Files.exists(file) && Files.size(file) > 0) {
            kept.keepJournal(file);
        }
        Path stage = tree.top().resolve(STAGING_DIRECTORY);
        if (Files.isDirectory(stage, LinkOption.NOFOLLOW_LINKS)) {
            FileTrees.walkUnordered(
                    stage.toString().getBytes(UTF_8),
                    (bytes, found) -> {
                        String name = new String(bytes, ISO_8859_1);
                        if (found.facts().isRegular() && found.inode().links() == 1 && name.matches("\\d+")) {
                            kept.keepFile(stage.resolve(name));
                        }
                        return name.isEmpty();
                    },
                    Optional.empty());
        }
    }

    /// Flushes and closes the journal file, if open.
    private void close() throws IOException {
        Optional<DataOutputStream> open = deferredChanges;
        deferredChanges = Optional.empty();
        if (open.isPresent()) {
            open.get().close();
        }
    }
}
