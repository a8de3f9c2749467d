package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.BlockOutput;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.OpenFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/// Finds a volume's changes during a replication pass, and streams the changes to the standby replica's [Journal].
/// Runs on the source node.
///
/// The scanner tracks which files the replica has, so a scan needs no response from the replica. A pass may scan
/// several times. Each scan sends the file contents that have changed since the previous scan, but only the last
/// scan determines the file names.
final class StandbyRoundScanner {
    /// The estimated heap usage for tracking one scanned directory entry and its file, excluding the characters of
    /// the path.
    static final long NAME_BYTES = 240;
    /// The estimated heap memory that a scan needs for each directory.
    static final long DIRECTORY_BYTES = 200;
    /// The estimated heap memory for each path that must be linked to a file on the volume's replica.
    private static final long LINK_BYTES = 80;

    /// The files and directories that the volume's standby replica had at the start of this replication pass, by
    /// path.
    private final Map<String, StandbyPath> names = new HashMap<>();
    /// The remote replica's large files by metadata checksum, to recognize a renamed file.
    private final Map<Checksum, StandbyFile> largeFilesByAttributes = new HashMap<>();

    /// Maps each scanned source file's inode number to the matching file on the remote replica.
    private final Map<Long, StandbyFile> byInode = new HashMap<>();
    /// The type of the volume's file system, which determines whether timestamps reveal all changes.
    private final OpenFile.FileSystem fileSystem;
    /// The source files' checksums, kept between replication passes.
    private final ChecksumStore checksums;
    /// Reads files, and computes block checksums.
    private final BlockReader blocks;
    /// Sends the changed blocks of a file to the replica's node.
    private PatchSender patches;
    /// Tells which blocks of a file have not changed.
    private final WriteTracker.OfVolume tracker;
    /// The heap reservation for the file lists of this replication pass.
    private final MemoryAccount.Claim memory;
    /// The heap memory reserved for the file lists of the volume's latest scan. The next scan reuses this
    /// reservation.
    private long scanBytes;

    /// Numbers the files in the remote replica's staging directory, to give each a unique name.
    private int stagedCount;
    /// The number of the current volume scan within this replication pass, from 1.
    private int scanNumber;
    /// Records whether this replication pass has changed any file's content or metadata on the replica.
    private boolean isPatched;

    /// The sender's model of a file on the volume's remote replica, including the changes sent so far.
    private static final class StandbyFile {
        /// The file type bits of the mode.
        private final int kind;
        /// A path to this file on the remote replica; inside the staging directory once the file is staged.
        private String path;
        /// The file's last known size on the remote replica.
        private long sizeBytes;
        /// The checksum of the file's metadata on the remote replica.
        private Checksum attributes = Checksum.ZERO;
        /// The checksum of the file's content on the remote replica.
        private Checksum content = Checksum.ZERO;
        /// The number of the last volume scan that found this replicated file on the source node; 0 while no
        /// source file is matched.
        private int lastSeenScan;
        /// The source file's ctime at the last scan, used to skip an unchanged file. `Long.MIN_VALUE` if the
        /// file could change without a new ctime.
        private long trustedCtimeNanos = Long.MIN_VALUE;
        /// The metadata to set on a patched file at the end of the replication pass.
        private Optional<Attributes> pendingAttributes = Optional.empty();

        StandbyFile(int kind, String path) {
            this.kind = kind;
            this.path = path;
        }

        /// Returns whether this is a regular file above 256 KiB, which is replicated block by block.
        boolean isLarge() {
            return kind == FileEntry.REGULAR && sizeBytes > BlockReader.CHUNK_BYTES;
        }
    }

    /// A path that exists on the volume's remote replica at the start of a replication pass, with the file at that
    /// path.
    private static final class StandbyPath {
        /// The path relative to the volume's root.
        private final String path;
        /// The file at this path on the volume's remote replica.
        private final StandbyFile copy;
        /// The number of the last scan that saw this path in the source volume.
        private int lastSeenScan;

        StandbyPath(String path, StandbyFile copy) {
            this.path = path;
            this.copy = copy;
        }
    }

    /// A directory that a scan has found in the source volume.
    ///
    /// @param isNew whether the standby has no directory at this path
    /// @param isInPlace whether the new directory needs btrfs's `C` (no copy-on-write) attribute
    private record Directory(String path, Attributes attributes, boolean isNew, boolean isInPlace) {}

    StandbyRoundScanner(
            OpenFile.FileSystem fileSystem,
            ChecksumStore checksums,
            BlockReader blocks,
            MemoryAccount.Claim memory,
            WriteTracker.OfVolume tracker) {
        this.tracker = tracker;
        this.fileSystem = fileSystem;
        this.checksums = checksums;
        this.blocks = blocks;
        this.memory = memory;
        this.patches = new PatchSender(blocks);
    }

    /// Reads the list of the files on the volume's remote replica, which [Journal#begin] has written.
    void readStandbyListing(DataInputStream in) throws IOException {
        Map<Long, StandbyFile> filesByStandbyInode = new HashMap<>();
        while (in.readBoolean()) {
            FileEntry entry = FileEntry.read(in);
            memory.take(NAME_BYTES + entry.path().length());
            StandbyFile copy = filesByStandbyInode.computeIfAbsent(
                    entry.inode(), _ -> new StandbyFile(entry.kind(), entry.path()));
            copy.sizeBytes = entry.sizeBytes();
            copy.attributes = entry.metadata().checksum();
            copy.content = entry.content().orElse(Checksum.ZERO);
            names.put(entry.path(), new StandbyPath(entry.path(), copy));
            if (copy.isLarge()) {
                largeFilesByAttributes.put(copy.attributes, copy);
            }
        }
    }

    /// Reads which blocks the replica's node has kept from rounds that broke off, and returns their size.
    long readKeptBlocks(DataInputStream in) throws IOException {
        KeptBlocks.Offer kept = KeptBlocks.Offer.read(in, memory);
        patches = new PatchSender(blocks, kept);
        return kept.sizeBytes();
    }

    /// Returns what the first scan of a file will take on the replica's disk, without sending any content.
    RoundRoom.Need estimate(String path, FileHandle file, TransferConnection wire) throws IOException {
        Attributes attributes = Attributes.of(file);
        long size = attributes.sizeBytes();
        Optional<StandbyFile> present = Optional.ofNullable(names.get(path)).map(name -> name.copy);
        Checksum metadata = attributes.checksum();
        Optional<StandbyFile> guess = present.or(() -> Optional.ofNullable(largeFilesByAttributes.get(metadata)));
        if (file.facts().isDirectory()) {
            return present.isPresent() ? RoundRoom.Need.NONE : new RoundRoom.Need(Journal.DISK_BYTES_PER_FILE, 1);
        }
        if (guess.isPresent() && guess.get().attributes.equals(metadata)) {
            return RoundRoom.Need.NONE;
        }
        int links = Math.max(1, file.inode().links());
        var patch = new CountingOutput();
        var sender = new PatchSender(blocks);
        if (size <= BlockReader.CHUNK_BYTES) {
            return new RoundRoom.Need(file.inode().allocatedBytes() / links, 1 / links);
        }
        if (guess.filter(StandbyFile::isLarge).isEmpty()) {
            var _ = sender.send(file, _ -> new Checksum[0], (_, _) -> {}, new DataOutputStream(patch));
            return new RoundRoom.Need(patch.bytes / links, 1 / links);
        }
        StandbyFile copy = guess.get();
        try (OpenFile checksumFile = checksums.openChecksumFile(file)) {
            if (!checksums.total(checksumFile, Long.MAX_VALUE).equals(copy.content)) {
                checksumFile.resize(0);
                fetchStandbyChecksums(copy, checksumFile, Math.min(size, copy.sizeBytes), wire.out, wire.in);
            }
            var _ = sender.send(
                    file,
                    tracker.beginScan(file, copy.content, true).unchanged(),
                    position -> checksums.readWindow(checksumFile, position, size),
                    (_, _) -> {},
                    new DataOutputStream(patch));
        }
        return new RoundRoom.Need((patch.bytes + Math.clamp(size - copy.sizeBytes, 0, patch.bytes)) / links, 0);
    }

    /// Counts the bytes of a patch that is not sent.
    private static final class CountingOutput extends BlockOutput {
        private long bytes;

        @Override
        public void write(byte[] data, int start, int length) {
            bytes += length;
        }
    }

    /// Requests a file's block checksums up to a size from the replica's node, and stores them in `checksumFile`.
    private void fetchStandbyChecksums(
            StandbyFile copy, OpenFile checksumFile, long size, DataOutputStream out, DataInputStream in)
            throws IOException {
        Change.SUMS.write(out, copy.path);
        out.writeLong(size);
        out.flush();
        for (long position = 0; position < size; position += BlockReader.WINDOW_BYTES) {
            checksums.storeWindow(checksumFile, position, ChecksumStore.receiveWindow(position, size, in));
        }
    }

    /// Finds the files that have changed since the previous scan of the volume, and streams the contents to the
    /// standby replica.
    ///
    /// @param responses the stream from the replica's node, while the tasks run; empty for a paused volume or a
    ///     snapshot
    Scan scan(VolumeTree tree, DataOutputStream out, Optional<DataInputStream> responses) throws IOException {
        scanNumber++;
        memory.recycle(scanBytes);
        scanBytes = 0;
        var scan = new Scan(tree, out, responses);
        try {
            tree.walk(scan::visit, scanNumber == 1 ? Optional.empty() : Optional.of(scan::visitIfChanged));
        } catch (UncheckedIOException failed) {
            throw Objects.requireNonNull(failed.getCause());
        }
        // The files of a volume that was set aside meanwhile would look deleted.
        tree.require("").close();
        Change.END.write(out, "");
        return scan;
    }

    /// A single walk through the source volume, which collects the directories and links that the remote replica
    /// needs.
    final class Scan {
        /// All directories that this scan has found in the source volume, by path.
        private final Map<String, Directory> directories = new LinkedHashMap<>();
        /// The hard links to create on the remote replica, from the new path to the file.
        private final Map<String, StandbyFile> links = new LinkedHashMap<>();
        /// The paths of the directories whose metadata must be set again on the remote replica.
        private final Set<String> changedDirectories = new HashSet<>();
        /// The volume or snapshot being scanned.
        private final VolumeTree tree;
        /// Receives the changes for the remote replica, over the network or through a buffer file.
        private final DataOutputStream out;
        /// The stream of block checksums from the replica's node; empty while scanning a paused volume or a
        /// snapshot.
        private final Optional<DataInputStream> responses;
        /// The combined hash of all visited inode numbers and ctimes, for detecting changes between scans.
        private Checksum version = Checksum.ZERO;
        /// Indicates that ctimes suffice to detect later changes to the scanned files. Becomes false if a file
        /// changed so recently that another change might not update the ctime.
        private boolean areCtimesReliable = true;
        /// The number of files and directories that this scan has visited.
        private long entries;

        private Scan(VolumeTree tree, DataOutputStream out, Optional<DataInputStream> responses) {
            this.tree = tree;
            this.out = out;
            this.responses = responses;
        }

        /// Returns a fingerprint of all inode numbers and ctimes. If two scans have the same fingerprint, the
        /// volume did not change between both. Returns empty if a file is too recent for a reliable ctime.
        Optional<Checksum> version() {
            return areCtimesReliable ? Optional.of(version) : Optional.empty();
        }

        /// Checks that no file has changed since this scan visited the file.
        ///
        /// @throws IOException if a file has changed, so that the scan does not show a single moment
        void requireUnchanged() throws IOException {
            Checksum[] present = {Checksum.ZERO};
            BiConsumer<byte[], FileHandle.Inode> add =
                    (_, inode) -> present[0] = present[0].plus(StableDirectories.version(inode));
            tree.walk((path, file) -> add.accept(path, file.inode()), Optional.of(add));
            if (!present[0].equals(version)) {
                throw new IOException("something on its node still writes to the volume: stop that");
            }
        }

        /// Returns whether the remote replica already equals the volume, so that nothing needs replicating.
        boolean isUnchanged() {
            return !isPatched && links.isEmpty() && changedDirectories.isEmpty() && entries == names.size();
        }

        /// Checks a file for changes to replicate when the volume is scanned again. Opens the file only if the
        /// ctime has changed, so an unchanged file costs a single system call.
        private void visitIfChanged(byte[] bytes, FileHandle.Inode inode) {
            try {
                String path = internPath(bytes);
                StandbyFile copy = byInode.get(inode.number());
                if (copy != null && copy.trustedCtimeNanos == inode.changedNanos()) {
                    planLink(path, copy, recordPath(path, inode));
                    return;
                }
                areCtimesReliable = false;
                Optional<FileHandle> found = tree.find(path);
                if (found.isPresent()) {
                    try (FileHandle file = found.get()) {
                        visit(bytes, file);
                    }
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        /// Decodes a path, and reuses the string from the remote replica's listing if present, to save memory.
        private String internPath(byte[] bytes) {
            String path = new String(bytes, ISO_8859_1);
            StandbyPath name = names.get(path);
            return name == null ? path : name.path;
        }

        /// Counts the metadata that this volume scan keeps for a file against the daemon's memory limit. The
        /// path's length counts only if the path is new.
        private void chargeMemory(String path, long entryBytes) throws IOException {
            long bytes = entryBytes + (names.containsKey(path) ? 0 : path.length());
            memory.take(bytes);
            scanBytes += bytes;
        }

        /// Marks a source path as seen by this scan, and adds the inode to the volume's change fingerprint.
        ///
        /// @return the remote replica's file at this path, if any
        /// @throws CopyRefusedException if the path is reserved for staging
        private Optional<StandbyFile> recordPath(String path, FileHandle.Inode inode) throws IOException {
            if (path.equals(Journal.STAGING_DIRECTORY)) {
                throw new CopyRefusedException(
                        "a standby needs the name %s for itself: rename that in the volume".formatted(path));
            }
            entries++;
            version = version.plus(StableDirectories.version(inode));
            StandbyPath name = names.get(path);
            if (name == null) {
                return Optional.empty();
            }
            name.lastSeenScan = scanNumber;
            return Optional.of(name.copy);
        }

        /// Compares a source entry with the remote replica, and sends a file's changes or records a directory.
        ///
        /// @param bytes the path relative to the volume
        private void visit(byte[] bytes, FileHandle file) throws IOException {
            String path = internPath(bytes);
            Optional<StandbyFile> present = recordPath(path, file.inode());
            if (!file.facts().isDirectory()) {
                StandbyFile earlier = byInode.get(file.inode().number());
                planLink(
                        path,
                        earlier != null && earlier.lastSeenScan == scanNumber ? earlier : syncFile(file, present),
                        present);
                return;
            }
            areCtimesReliable &= FileSyncSource.armChangeDetection(file, fileSystem);
            Attributes attributes = Attributes.of(file);
            chargeMemory(path, DIRECTORY_BYTES + attributes.extendedBytes());
            boolean isNew = present.isEmpty() || present.get().kind != FileEntry.DIRECTORY;
            directories.put(path, new Directory(path, attributes, isNew, isNew && isNoCow(file)));
            if (isNew || !present.orElseThrow().attributes.equals(attributes.checksum())) {
                changedDirectories.add(path);
            }
        }

        /// Records that a path must become a hard link to a file on the remote replica, unless the path
        /// already refers to that file.
        private void planLink(String path, StandbyFile copy, Optional<StandbyFile> present) throws IOException {
            copy.lastSeenScan = scanNumber;
            if (!present.equals(Optional.of(copy))) {
                chargeMemory(path, LINK_BYTES);
                links.put(path, copy);
            }
        }

        /// Makes a file on the remote replica equal to a source file, by reusing, patching or creating the
        /// file.
        ///
        /// The matching file is guessed and then verified by checksums, so a wrong guess only costs time.
        private StandbyFile syncFile(FileHandle file, Optional<StandbyFile> present) throws IOException {
            boolean isFileWatched = checksums.find(file).isPresent()
                    || (responses.isPresent() && FileSyncSource.armChangeDetection(file, fileSystem));
            Attributes attributes = Attributes.of(file);
            Checksum attributesChecksum = attributes.checksum();
            Optional<StandbyFile> guess = Optional.ofNullable(
                            byInode.get(file.inode().number()))
                    .or(() -> present.filter(copy -> copy.lastSeenScan == 0))
                    .or(() -> Optional.ofNullable(largeFilesByAttributes.get(attributesChecksum))
                            .filter(copy -> copy.lastSeenScan == 0));
            StandbyFile copy;
            if (guess.isPresent()
                    && guess.get().attributes.equals(attributesChecksum)
                    && hasContent(file, guess.get().content)) {
                copy = guess.get();
            } else if (attributes.sizeBytes() > BlockReader.CHUNK_BYTES) {
                copy = patch(file, attributes, guess.filter(StandbyFile::isLarge));
            } else {
                copy = create(file, attributes);
                if (file.facts().isRegular()) {
                    Change.PATCH.write(out, copy.path);
                    copy.content = patches.send(file, _ -> new Checksum[0], (_, _) -> {}, out);
                }
                writeFinish(copy.path, attributes, copy.content, out);
            }
            isPatched |= !copy.attributes.equals(attributesChecksum);
            copy.attributes = attributesChecksum;
            copy.trustedCtimeNanos = isFileWatched ? file.inode().changedNanos() : Long.MIN_VALUE;
            areCtimesReliable &= isFileWatched;
            if (isFileWatched) {
                checksums.remember(file, copy.content);
            }
            byInode.put(file.inode().number(), copy);
            return copy;
        }

        /// Returns whether a file's content has the expected checksum. Returns false for a large file without
        /// a cached checksum, so that the file is read only once, while being patched.
        private boolean hasContent(FileHandle file, Checksum expected) throws IOException {
            long size = file.facts().sizeBytes();
            Optional<Checksum> known = file.facts().isRegular() ? checksums.find(file) : Optional.of(Checksum.ZERO);
            if (known.isPresent() || size > BlockReader.CHUNK_BYTES) {
                return known.equals(Optional.of(expected));
            }
            try (OpenFile content = OpenFile.openForReading(file)) {
                return blocks.readAll(content, size, (_, _) -> {}).equals(expected);
            }
        }

        /// Sends the command to create an empty file in the remote replica's staging directory, and returns
        /// the model of that file.
        private StandbyFile create(FileHandle file, Attributes attributes) throws IOException {
            memory.take(NAME_BYTES);
            var copy = new StandbyFile(attributes.kind(), nextStagingPath());
            Change.CREATE.write(out, copy.path);
            attributes.write(out);
            out.writeBoolean(isNoCow(file));
            return copy;
        }

        /// Sends only the changed blocks of a large file to the standby replica.
        ///
        /// Finding the changes needs the block checksums of the replica's file. Uses the locally stored
        /// checksums if the total matches the replica. Otherwise requests the checksums from the replica's
        /// node, or sends the whole file.
        private StandbyFile patch(FileHandle file, Attributes attributes, Optional<StandbyFile> guess)
                throws IOException {
            long size = attributes.sizeBytes();
            checksums.forget(file);
            try (OpenFile checksumFile = checksums.openChecksumFile(file)) {
                boolean hasValidChecksums = guess.isPresent()
                        && checksums.total(checksumFile, Long.MAX_VALUE).equals(guess.get().content);
                boolean asksStandby = guess.isPresent() && !hasValidChecksums && responses.isPresent();
                StandbyFile copy = hasValidChecksums || asksStandby ? guess.orElseThrow() : create(file, attributes);
                stage(copy, out);
                checksumFile.resize(hasValidChecksums ? BlockReader.checksumBytes(size) : 0);
                if (asksStandby) {
                    fetchStandbyChecksums(copy, checksumFile, size, out, responses.orElseThrow());
                }
                Change.PATCH.write(out, copy.path);
                TrackedDisk.Reading reading = tracker.beginScan(file, copy.content, responses.isPresent());
                Checksum content = patches.send(
                        file,
                        reading.unchanged(),
                        position -> checksums.readWindow(checksumFile, position, size),
                        (position, bytes) -> checksums.store(checksumFile, position, bytes),
                        out);
                reading.onRead().accept(content);
                isPatched |= !content.equals(copy.content);
                copy.content = content;
                copy.sizeBytes = size;
                memory.take(attributes.extendedBytes());
                copy.pendingAttributes = Optional.of(attributes);
                return copy;
            }
        }

        /// Completes a replication pass by sending the deletions, new directories, links and file attributes
        /// that this scan found. Call this method only on the pass's last scan. Reads nothing from the volume.
        ///
        /// @return the state of the volume's root directory
        StandbyCopy.RootDirectory conclude(DataOutputStream to) throws IOException {
            for (StandbyFile copy : byInode.values()) {
                if (copy.pendingAttributes.isPresent()) {
                    writeFinish(copy.path, copy.pendingAttributes.get(), copy.content, to);
                }
            }
            for (var name : names.entrySet()) {
                if (name.getValue().lastSeenScan != scanNumber) {
                    changeName(Change.DELETE, name.getKey(), to);
                }
            }
            for (var directory : directories.entrySet()) {
                if (directory.getValue().isNew()) {
                    changeName(Change.CREATE, directory.getKey(), to);
                    directory.getValue().attributes().write(to);
                    to.writeBoolean(directory.getValue().isInPlace());
                }
            }
            for (var link : links.entrySet()) {
                stage(link.getValue(), to);
                changeName(Change.LINK, link.getKey(), to);
                FileEntry.writePath(to, link.getValue().path);
            }
            for (var directory : directories.entrySet()) {
                if (changedDirectories.contains(directory.getKey())) {
                    writeFinish(directory.getKey(), directory.getValue().attributes(), Checksum.ZERO, to);
                }
            }
            Change.END.write(to, "");
            checksums.retain(byInode.keySet());
            tracker.retain(byInode.keySet());
            return new StandbyCopy.RootDirectory(
                    Objects.requireNonNull(directories.get("")).attributes().modifiedNanos(), entries > 1);
        }

        /// Sends the creation, linking or deletion of a path, and marks the parent directory's metadata for an
        /// update.
        private void changeName(Change change, String path, DataOutputStream to) throws IOException {
            change.write(to, path);
            Directory parent = directories.get(VolumeTree.parent(path));
            if (parent != null) {
                changedDirectories.add(parent.path());
            }
        }
    }

    /// Returns whether the file is on btrfs, with copy-on-write disabled.
    private boolean isNoCow(FileHandle file) throws IOException {
        return fileSystem == OpenFile.FileSystem.BTRFS && VolumeTree.isNoCow(file);
    }

    /// Returns a new unique path in the remote replica's staging directory.
    private String nextStagingPath() {
        stagedCount++;
        return Journal.STAGING_DIRECTORY + "/" + stagedCount;
    }

    /// Makes the remote replica hard-link a file into the staging directory, unless the file is there already.
    private void stage(StandbyFile copy, DataOutputStream out) throws IOException {
        if (!VolumeTree.parent(copy.path).equals(Journal.STAGING_DIRECTORY)) {
            String path = nextStagingPath();
            Change.LINK.write(out, path);
            FileEntry.writePath(out, copy.path);
            copy.path = path;
        }
    }

    /// Sends the command that makes the remote replica verify a file's content checksum and set the file's
    /// metadata.
    private static void writeFinish(String path, Attributes attributes, Checksum content, DataOutputStream out)
            throws IOException {
        Change.FINISH.write(out, path);
        attributes.write(out);
        content.write(out);
    }
}
