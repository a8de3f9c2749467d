package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.containers.specification.Subvolumes;
import io.panal.images.archive.ListBudget;
import io.panal.kernel.system.Btrfs;
import io.panal.kernel.system.ExtendedAttributes;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.OpenFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Compares, patches and rsyncs files on the target side of a copy pass. [FileSyncSource] is the source side.
final class FileSyncTarget {
    /// The files with extended attributes that the daemon must set, because rsync lacks the capability.
    private final List<FileEntry> entriesWithPrivilegedAttributes = new ArrayList<>();
    /// The paths of the large files, whose cached checksums are preserved across the rsync run.
    private final List<String> largePaths = new ArrayList<>();
    /// The connection to the source node of the volume copy.
    private final TransferConnection wire;
    /// The directory tree into which the volume is copied.
    private final VolumeTree tree;
    /// Writes the changed blocks from the source node into local files.
    private final PatchReceiver patches;
    /// The stored checksums of the files copied so far.
    private final ChecksumStore checksums;
    /// Counts the copied bytes for progress reports.
    private final ProgressTracker progress;
    /// Limits the memory for the path lists that are built while comparing the copy with the source. Small files
    /// that are missing or equal are not listed, and so use no budget.
    private final ListBudget budget;
    /// Ends the copy before the disk is full.
    private final SpaceMeter meter;

    FileSyncTarget(
            TransferConnection wire,
            VolumeTree tree,
            BlockReader blocks,
            ChecksumStore checksums,
            ProgressTracker progress,
            ListBudget budget,
            SpaceMeter meter) {
        this.meter = meter;
        this.budget = budget;
        this.wire = wire;
        this.tree = tree;
        this.patches = new PatchReceiver(blocks, checksums, this::count, Optional.empty());
        this.checksums = checksums;
        this.progress = progress;
    }

    /// Counts received bytes, for the progress and against the disk's room.
    private void count(long bytes) throws IOException {
        progress.add(bytes);
        meter.add(bytes);
    }

    /// Compares the copy with the source's listing, checks that the disk has room for the missing data, and
    /// responds with the paths that need a patch.
    void compare() throws IOException {
        Subvolumes.create(tree.top());
        var comparison = new Comparison(wire.in.readBoolean(), tree.fileSystem() == OpenFile.FileSystem.BTRFS);
        entriesWithPrivilegedAttributes.clear();
        largePaths.clear();
        budget.close();
        if (comparison.isRepair) {
            checksums.clear();
        }
        while (wire.in.readBoolean()) {
            comparison.add(FileEntry.read(wire.in));
        }
        long totalBytes = wire.in.readLong();
        if (!meter.hasRoom(totalBytes - comparison.presentBytes, comparison.missingFiles)) {
            // Files that rsync is about to delete count too.
            long[] files = {0};
            long bytes = tree.walk((_, _) -> files[0]++);
            meter.requireRoom(totalBytes - bytes, Math.min(comparison.missingFiles, comparison.entries - files[0]));
        }
        progress.expect(totalBytes, Math.max(0, totalBytes - comparison.presentBytes));
        wire.out.writeBoolean(comparison.isMissing);
        wire.out.writeInt(comparison.requested.size());
        for (String path : comparison.requested) {
            FileEntry.writePath(wire.out, path);
        }
    }

    /// Matches each entry of the source's listing against the copy, deletes unusable files, and collects the files
    /// to patch.
    private final class Comparison {
        /// Controls whether the volume's copy is being repaired. A repair reads all files again, and deletes
        /// the files whose metadata differs from the source.
        private final boolean isRepair;
        /// Records whether the copy is on btrfs, where the no-copy-on-write attribute must be preserved.
        private final boolean isBtrfs;
        /// The paths of the files for which the source must send changed blocks.
        private final List<String> requested = new ArrayList<>();

        /// Maps the inode of each hard-linked local file to the source's inode, to detect paths that are no
        /// longer linked on the source.
        private final Map<Long, Long> sourceInodeByLocalInode = new HashMap<>();

        /// Ensures that a large file with several hard links is created only once in the volume's copy. Holds
        /// the source inodes of such files that already have a path. rsync creates the other hard links.
        private final Set<Long> largeInodes = new HashSet<>();

        /// The disk space taken by the files that the copy already has.
        private long presentBytes;
        /// Records whether any file of the source volume was missing on this target node.
        private boolean isMissing;
        /// The number of entries in the source's listing.
        private long entries;
        /// The number of names that rsync must create. Further names of a file count too, but need no inode.
        private long missingFiles;

        Comparison(boolean isRepair, boolean isBtrfs) {
            this.isRepair = isRepair;
            this.isBtrfs = isBtrfs;
        }

        /// Compares one entry of the source's listing with the local file, and keeps, deletes or creates that
        /// file.
        void add(FileEntry entry) throws IOException {
            entries++;
            if (!entry.metadata().privileged().isEmpty()) {
                budget.spend(entry.path());
                for (var attribute : entry.metadata().privileged().entrySet()) {
                    budget.spend(attribute.getKey());
                    budget.spendBytes(attribute.getValue().length);
                }
                entriesWithPrivilegedAttributes.add(entry);
            }
            if (isLarge(entry)) {
                budget.spend(entry.path());
                largePaths.add(entry.path());
            }
            Optional<FileHandle> found = tree.find(entry.path());
            if (found.isPresent()) {
                try (FileHandle file = found.get()) {
                    if (entry.path().isEmpty() || isUsable(entry, file)) {
                        keep(entry, file);
                        return;
                    }
                }
                tree.delete(entry.path());
            }
            isMissing = true;
            // Patch instead of using rsync, which would read a large file's holes, restart after an interruption,
            // and ignore btrfs's C attribute.
            boolean isPatched = entry.isRegular()
                    && ((isLarge(entry) && largeInodes.add(entry.inode())) || (isBtrfs && entry.isInPlace()));
            if (isPatched || entry.isDirectory()) {
                create(entry);
            } else {
                missingFiles++;
            }
        }

        /// Creates an empty directory or file for a source entry, and requests a file's content.
        private void create(FileEntry entry) throws IOException {
            meter.addFile();
            tree.create(entry.path(), entry.isDirectory());
            if (isBtrfs) {
                try (FileHandle file = tree.require(entry.path());
                        OpenFile open = OpenFile.openForReading(file)) {
                    Btrfs.setInPlace(open, entry.isInPlace());
                }
            }
            if (entry.isRegular()) {
                requestPatch(entry);
            }
        }

        /// Adds a file to the list of files for which the source must send changed blocks.
        private void requestPatch(FileEntry entry) throws IOException {
            if (!isLarge(entry)) {
                budget.spend(entry.path());
            }
            requested.add(entry.path());
        }

        /// Returns whether the entry is a regular file above 256 KiB, which is copied block by block.
        private static boolean isLarge(FileEntry entry) {
            return entry.isRegular() && entry.sizeBytes() > BlockReader.CHUNK_BYTES;
        }

        /// Returns whether an existing file on the target node can be reused for a file of the source volume,
        /// rather than replaced.
        private boolean isUsable(FileEntry entry, FileHandle file) throws IOException {
            if (FileEntry.kindOf(file) != entry.kind()) {
                return false;
            }
            if (entry.isDirectory()) {
                return true;
            }
            // Two names that no longer share a file must not share a patch.
            return sourceInodeByLocalInode.getOrDefault(file.inode().number(), entry.inode()) == entry.inode()
                    && !(isBtrfs && entry.isInPlace() && !VolumeTree.isNoCow(file))
                    && (!isRepair
                            || metadata(entry, file)
                                    .checksum()
                                    .equals(entry.metadata().checksum()));
        }

        /// Keeps an existing local file for an entry, and requests a patch if the content may differ.
        private void keep(FileEntry entry, FileHandle file) throws IOException {
            if (entry.isDirectory() && isBtrfs) {
                try (OpenFile open = OpenFile.openForReading(file)) {
                    if (Btrfs.isInPlace(open) != entry.isInPlace()) {
                        Btrfs.setInPlace(open, entry.isInPlace());
                    }
                }
            }
            if (entry.isDirectory() && isRepair) {
                for (String name : metadata(entry, file).privileged().keySet()) {
                    ExtendedAttributes.remove(file, name);
                }
            }
            boolean isShared = !entry.isDirectory() && file.inode().links() > 1;
            if (isShared && sourceInodeByLocalInode.put(file.inode().number(), entry.inode()) != null) {
                return;
            }
            budget.spendBytes(isShared ? VolumeTree.INODE_ENTRY_BYTES : 0);
            if (isLarge(entry)) {
                largeInodes.add(entry.inode());
            }
            presentBytes += file.inode().allocatedBytes();
            if (entry.isRegular()
                    && (entry.content().isEmpty()
                            || file.facts().sizeBytes() != entry.sizeBytes()
                            || !entry.content().get().equals(checksums.checksumOf(file)))) {
                requestPatch(entry);
            }
        }

        /// Reads a local file's metadata, for comparison with the source's entry.
        private static FileEntry.Metadata metadata(FileEntry entry, FileHandle file) throws IOException {
            return FileEntry.Metadata.of(entry.path().getBytes(ISO_8859_1), file);
        }
    }

    /// Receives a path and the file's changed blocks from the source, and writes the blocks in place.
    void patch() throws IOException {
        try (FileHandle file = tree.require(FileEntry.readPath(wire.in))) {
            patches.patch(file, wire.in, Optional.of(wire.out));
        }
    }

    /// Runs the receiving rsync, and sends the outcome to the source. After a successful last pass, sets the
    /// extended attributes that rsync may not set.
    ///
    /// @param root the directory for the [Sandbox]
    void rsync(Pass pass, Path root) throws IOException, InterruptedException {
        List<SavedChecksum> savedChecksums = collectLargeFileChecksums();
        Optional<String> failure = Rsync.receiverProgram(pass, root, tree.top()).tryRun(wire, this::count);
        wire.out.writeUTF(failure.orElse(""));
        for (FileEntry entry :
                pass == Pass.LAST && failure.isEmpty() ? entriesWithPrivilegedAttributes : List.<FileEntry>of()) {
            try (FileHandle file = tree.require(entry.path())) {
                for (var attribute : entry.metadata().privileged().entrySet()) {
                    ExtendedAttributes.set(file, attribute.getKey(), attribute.getValue());
                }
            }
        }
        restoreChecksums(savedChecksums);
    }

    /// The content checksum and the inode of a large file, saved before rsync runs.
    private record SavedChecksum(String path, long inode, Checksum checksum) {}

    /// Returns the cached checksums of the large files, before rsync invalidates the cache by changing ctimes.
    private List<SavedChecksum> collectLargeFileChecksums() throws IOException {
        List<SavedChecksum> savedChecksums = new ArrayList<>();
        for (String path : largePaths) {
            Optional<FileHandle> found = tree.find(path);
            if (found.isPresent()) {
                try (FileHandle file = found.get()) {
                    checksums
                            .find(file)
                            .ifPresent(checksum -> savedChecksums.add(
                                    new SavedChecksum(path, file.inode().number(), checksum)));
                }
            }
        }
        return savedChecksums;
    }

    /// Puts the checksums of large files back into the cache after rsync has run.
    ///
    /// rsync changes a file's ctime when setting the owner, but gives new content a new inode. So a file with the
    /// same path and inode need not be read again.
    private void restoreChecksums(List<SavedChecksum> savedChecksums) throws IOException {
        for (SavedChecksum saved : savedChecksums) {
            Optional<FileHandle> found = tree.find(saved.path());
            if (found.isPresent()) {
                try (FileHandle file = found.get()) {
                    if (file.inode().number() == saved.inode()) {
                        checksums.remember(file, saved.checksum());
                    }
                }
            }
        }
    }
}
