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
    private final List<FileEntry> entriesWithPrivilegedAttributes = new ArrayList<>();
    private final List<String> largePaths = new ArrayList<>();
    private final TransferConnection wire;
    private final VolumeTree tree;
    private final PatchReceiver patches;
    private final ChecksumStore checksums;
    private final ProgressTracker progress;
    /// The memory budget for all lists of a comparison. A small file that is missing or equal is in no list.
    private final ListBudget budget;

    FileSyncTarget(
            TransferConnection wire,
            VolumeTree tree,
            BlockReader blocks,
            ChecksumStore checksums,
            ProgressTracker progress,
            ListBudget budget) {
        this.budget = budget;
        this.wire = wire;
        this.tree = tree;
        this.patches = new PatchReceiver(blocks, checksums, progress::add);
        this.checksums = checksums;
        this.progress = progress;
    }

    /// Compares the copy with the source's listing, checks that the disk has room for the missing data, and
    /// responds with the paths that need a patch.
    void compare(DiskSpacePolicy space) throws IOException {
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
        if (!space.hasRoom(tree.top(), totalBytes - comparison.presentBytes)) {
            // Files that rsync is about to delete count too.
            space.requireRoom(tree.top(), totalBytes - tree.walk((_, _) -> {}));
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
        private final boolean isRepair;
        private final boolean isBtrfs;
        private final List<String> requested = new ArrayList<>();

        /// Maps each local file with several hard links to the source's inode for the first of the file's
        /// paths.
        private final Map<Long, Long> sourceInodeByLocalInode = new HashMap<>();

        /// The source inodes of the large files that already have a path in the copy. rsync creates the other
        /// hard links.
        private final Set<Long> largeInodes = new HashSet<>();

        private long presentBytes;
        private boolean isMissing;

        Comparison(boolean isRepair, boolean isBtrfs) {
            this.isRepair = isRepair;
            this.isBtrfs = isBtrfs;
        }

        void add(FileEntry entry) throws IOException {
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
            }
        }

        private void create(FileEntry entry) throws IOException {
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

        private void requestPatch(FileEntry entry) throws IOException {
            if (!isLarge(entry)) {
                budget.spend(entry.path());
            }
            requested.add(entry.path());
        }

        private static boolean isLarge(FileEntry entry) {
            return entry.isRegular() && entry.sizeBytes() > BlockReader.CHUNK_BYTES;
        }

        /// Returns whether an existing local file can stay as the copy of a source entry.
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

        private static FileEntry.Metadata metadata(FileEntry entry, FileHandle file) throws IOException {
            return FileEntry.Metadata.of(entry.path().getBytes(ISO_8859_1), file);
        }
    }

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
        String failure = Rsync.receiverProgram(pass, root, tree.top()).tryRun(wire, progress::add);
        wire.out.writeUTF(failure);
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
