package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.memory.MemoryAccount;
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

/// Scans a volume on the source node during a standby replication round, and streams the changes to the standby's
/// [Journal].
///
/// The scanner keeps a model of the standby's files, so a scan needs no response. Each scan writes the contents
/// that have changed since the previous scan. Only the file names of the last scan count.
final class StandbyRoundScanner {
    /// The estimated heap memory for a directory entry and the entry's file, without the characters of the path.
    static final long NAME_BYTES = 240;
    /// The estimated heap memory that a scan needs for each directory.
    static final long DIRECTORY_BYTES = 200;
    /// The estimated heap memory that a scan needs for each new name of a file.
    private static final long LINK_BYTES = 80;

    private final Map<String, StandbyPath> names = new HashMap<>();
    /// The standby's large files by the checksum of their attributes, to recognize a renamed file.
    private final Map<Checksum, StandbyFile> largeFilesByAttributes = new HashMap<>();

    private final Map<Long, StandbyFile> byInode = new HashMap<>();
    private final OpenFile.FileSystem fileSystem;
    private final ChecksumStore checksums;
    private final BlockReader blocks;
    private final PatchSender patches;
    private final MemoryAccount.Claim memory;
    /// The memory that is charged for the latest scan's lists, which the next scan reuses.
    private long scanBytes;

    private int stagedCount;
    private int scanNumber;
    private boolean isPatched;

    /// The source's model of a file on the standby, as the file will be after the changes so far.
    private static final class StandbyFile {
        private final int kind;
        private String path;
        private long sizeBytes;
        private Checksum attributes = Checksum.ZERO;
        private Checksum content = Checksum.ZERO;
        /// The number of the last scan that saw the matching source file; 0 while no source file is matched.
        private int lastSeenScan;
        /// The source file's ctime if every later change will update the ctime; otherwise `Long.MIN_VALUE`.
        private long trustedCtimeNanos = Long.MIN_VALUE;
        /// The attributes that a patched file gets at the end of the round.
        private Optional<Attributes> pendingAttributes = Optional.empty();

        StandbyFile(int kind, String path) {
            this.kind = kind;
            this.path = path;
        }

        boolean isLarge() {
            return kind == FileEntry.REGULAR && sizeBytes > BlockReader.CHUNK_BYTES;
        }
    }

    /// A path that exists on the standby at the start of the round, with the file at that path.
    private static final class StandbyPath {
        private final String path;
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
            OpenFile.FileSystem fileSystem, ChecksumStore checksums, BlockReader blocks, MemoryAccount.Claim memory) {
        this.fileSystem = fileSystem;
        this.checksums = checksums;
        this.blocks = blocks;
        this.memory = memory;
        this.patches = new PatchSender(blocks);
    }

    /// Reads the list of the standby's current files, as [Journal#begin] has written it.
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

    /// Walks the volume once, and writes the file contents that have changed since the previous scan.
    ///
    /// @param responses the stream from the standby, while the tasks run; empty for a paused volume or a snapshot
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

    /// A single walk through the source volume, which collects the directories and links that the standby needs.
    final class Scan {
        private final Map<String, Directory> directories = new LinkedHashMap<>();
        private final Map<String, StandbyFile> links = new LinkedHashMap<>();
        private final Set<String> changedDirectories = new HashSet<>();
        private final VolumeTree tree;
        private final DataOutputStream out;
        private final Optional<DataInputStream> responses;
        private Checksum version = Checksum.ZERO;
        private boolean areCtimesReliable = true;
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

        /// Returns whether the standby already equals the volume, so that the round has no changes.
        boolean isUnchanged() {
            return !isPatched && links.isEmpty() && changedDirectories.isEmpty() && entries == names.size();
        }

        /// Visits a file in a repeated scan, and opens the file only if the ctime has changed. An unchanged
        /// file takes a single system call.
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

        /// Decodes a path, and returns the existing string if the standby has that path, so that each path is
        /// in memory once.
        private String internPath(byte[] bytes) {
            String path = new String(bytes, ISO_8859_1);
            StandbyPath name = names.get(path);
            return name == null ? path : name.path;
        }

        private void chargeMemory(String path, long entryBytes) throws IOException {
            long bytes = entryBytes + (names.containsKey(path) ? 0 : path.length());
            memory.take(bytes);
            scanBytes += bytes;
        }

        /// Counts a source path in this scan and in the fingerprint.
        ///
        /// @return the standby's file at this path, if any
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

        /// Records that a path must be linked to a file on the standby, unless the path already refers to that
        /// file.
        private void planLink(String path, StandbyFile copy, Optional<StandbyFile> present) throws IOException {
            copy.lastSeenScan = scanNumber;
            if (!present.equals(Optional.of(copy))) {
                chargeMemory(path, LINK_BYTES);
                links.put(path, copy);
            }
        }

        /// Makes a file on the standby equal to a source file, by reusing, patching or creating the file. The
        /// counterpart is a guess, but checksums decide, so a wrong guess only costs time.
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

        private StandbyFile create(FileHandle file, Attributes attributes) throws IOException {
            memory.take(NAME_BYTES);
            var copy = new StandbyFile(attributes.kind(), nextStagingPath());
            Change.CREATE.write(out, copy.path);
            attributes.write(out);
            out.writeBoolean(isNoCow(file));
            return copy;
        }

        /// Writes the changed blocks of a large file as a patch.
        ///
        /// Reuses the block checksums from the file's last reading if their total matches the standby's copy.
        /// Otherwise asks the standby for its checksums, or sends the whole file.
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
                    fetchStandbyChecksums(copy, checksumFile, size);
                }
                Change.PATCH.write(out, copy.path);
                Checksum content = patches.send(
                        file,
                        position -> checksums.readWindow(checksumFile, position, size),
                        (position, bytes) -> checksums.store(checksumFile, position, bytes),
                        out);
                isPatched |= !content.equals(copy.content);
                copy.content = content;
                copy.sizeBytes = size;
                memory.take(attributes.extendedBytes());
                copy.pendingAttributes = Optional.of(attributes);
                return copy;
            }
        }

        private void fetchStandbyChecksums(StandbyFile copy, OpenFile checksumFile, long size) throws IOException {
            Change.SUMS.write(out, copy.path);
            out.writeLong(size);
            out.flush();
            for (long position = 0; position < size; position += BlockReader.WINDOW_BYTES) {
                checksums.storeWindow(
                        checksumFile, position, ChecksumStore.receiveWindow(position, size, responses.orElseThrow()));
            }
        }

        /// Ends the round by sending the deletions, directories, links and attributes from this scan, which
        /// must be the last. Reads nothing from the volume.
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
            return new StandbyCopy.RootDirectory(
                    Objects.requireNonNull(directories.get("")).attributes().modifiedNanos(), entries > 1);
        }

        private void changeName(Change change, String path, DataOutputStream to) throws IOException {
            change.write(to, path);
            Directory parent = directories.get(VolumeTree.parent(path));
            if (parent != null) {
                changedDirectories.add(parent.path());
            }
        }
    }

    private boolean isNoCow(FileHandle file) throws IOException {
        return fileSystem == OpenFile.FileSystem.BTRFS && VolumeTree.isNoCow(file);
    }

    private String nextStagingPath() {
        stagedCount++;
        return Journal.STAGING_DIRECTORY + "/" + stagedCount;
    }

    /// Gives a standby's file a hard link in the staging directory, unless the file is there already.
    private void stage(StandbyFile copy, DataOutputStream out) throws IOException {
        if (!VolumeTree.parent(copy.path).equals(Journal.STAGING_DIRECTORY)) {
            String path = nextStagingPath();
            Change.LINK.write(out, path);
            FileEntry.writePath(out, copy.path);
            copy.path = path;
        }
    }

    private static void writeFinish(String path, Attributes attributes, Checksum content, DataOutputStream out)
            throws IOException {
        Change.FINISH.write(out, path);
        attributes.write(out);
        content.write(out);
    }
}
