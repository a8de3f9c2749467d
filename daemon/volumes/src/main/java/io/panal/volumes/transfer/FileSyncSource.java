package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.images.archive.ListBudget;
import io.panal.kernel.system.FileHandle;
import io.panal.kernel.system.KernelException;
import io.panal.kernel.system.OpenFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists, patches and rsyncs files on the source side of a copy pass. [FileSyncTarget] is the target side.
final class FileSyncSource implements AutoCloseable {
    /// The minimum age at which a file's ctime is reliable. A more recent file may change again within the same
    /// tick of the file system's clock.
    static final Duration SETTLING_TIME = Duration.ofSeconds(1);

    /// The number of consecutive rsync failures that are tolerated while the service still writes to the volume.
    private static final int FIRST_PASS_RSYNC_FAILURES_MAX = 4;

    /// Reads files, and computes block checksums.
    private final BlockReader blocks = new BlockReader();
    /// Sends the changed blocks of a file to the target node.
    private final PatchSender patches = new PatchSender(blocks);
    /// The file checksums computed in the final copy pass, valid only while nothing writes to the volume.
    private final ChecksumCache lastPassChecksums = new ChecksumCache();
    /// Limits the memory for the list of paths that the target node requests.
    private final ListBudget budget = new ListBudget();
    /// The connection to the target node of the volume copy.
    private final TransferConnection wire;
    /// Indicates which phase of the volume copy is running: the first pass, while the service runs, or the last
    /// pass, while nothing writes.
    private final Pass pass;
    /// The source volume's files, without the directories that are skipped as unchanged.
    private VolumeTree tree;
    /// The file checksums that stay valid while the service runs, shared between copy passes.
    private final ChecksumCache stableChecksums;
    /// The type of the volume's file system, which determines whether timestamps reveal all changes.
    private final OpenFile.FileSystem fileSystem;
    /// The number of files and directories in the last listing sent to the target.
    private long entries;
    /// The number of consecutive rsync failures.
    private int failures;

    /// Creates the source side of a single pass.
    ///
    /// @param stableChecksums the cache of checksums that stay valid while the service runs, shared between passes
    FileSyncSource(TransferConnection wire, Pass pass, VolumeTree tree, ChecksumCache stableChecksums)
            throws IOException {
        this.wire = wire;
        this.pass = pass;
        this.tree = tree;
        this.stableChecksums = stableChecksums;
        this.fileSystem = tree.fileSystem();
    }

    /// Makes the copy equal to the volume, except for files that change meanwhile: lists all files, patches the
    /// requested files, and runs rsync.
    ///
    /// @param isRepair whether both sides read all files again, and the target deletes each file whose metadata
    ///     differs
    /// @param root the directory for the [Sandbox]
    /// @return whether the target lacked anything
    boolean syncOnce(boolean isRepair, Path root) throws IOException, InterruptedException {
        if (isRepair) {
            stableChecksums.clear();
            lastPassChecksums.clear();
        }
        sendListing(isRepair);
        boolean isMissing = wire.in.readBoolean();
        List<String> requested = new ArrayList<>();
        budget.close();
        for (int left = TransferConnection.readLength(wire.in, (int) Math.min(entries, Integer.MAX_VALUE));
                left > 0;
                left--) {
            requested.add(FileEntry.readPath(wire.in));
            budget.spend(requested.getLast());
        }
        for (String path : requested) {
            Optional<FileHandle> found = tree.find(path);
            if (found.isPresent()) {
                try (FileHandle file = found.get()) {
                    isMissing |= file.facts().isRegular() && patch(path, file);
                }
            }
        }
        Request.RSYNC.write(wire);
        Optional<String> localFailure = Rsync.senderProgram(pass, root, tree).tryRun(wire, _ -> {});
        String remoteMessage = TransferConnection.printable(wire.in.readUTF().getBytes(UTF_8));
        boolean hasFailed = localFailure.isPresent() || !remoteMessage.isBlank();
        // rsync can break off when files change under it; the next round goes on from there.
        failures = hasFailed ? failures + 1 : 0;
        if (failures > (pass == Pass.FIRST ? FIRST_PASS_RSYNC_FAILURES_MAX : 0)) {
            throw new IOException((localFailure.orElse("") + " " + remoteMessage).strip());
        }
        return isMissing;
    }

    /// Finds the unchanging directories, which the final pass of a volume copy may skip. The source and the target
    /// node each record the checksums of these directories. Does nothing for a volume with few files.
    StableDirectories recordStableDirectories() throws IOException {
        if (entries < StableDirectories.ENTRIES_MIN || fileSystem == OpenFile.FileSystem.OTHER) {
            return StableDirectories.NONE;
        }
        Request.SETTLE.write(wire);
        wire.out.flush();
        StableDirectories found = StableDirectories.scan(tree, (path, file) -> {
            boolean isUnread = file.facts().isRegular()
                    && file.facts().sizeBytes() > BlockReader.CHUNK_BYTES
                    && findCachedChecksum(file).isEmpty();
            return isUnread || isRecentlyChanged(file)
                    ? Optional.empty()
                    : Optional.of(VolumeTree.entryChecksum(path, file, this::checksumOf));
        });
        wire.in.readBoolean();
        return found;
    }

    /// Agrees with the target node on which directories the rest of the copy skips. A directory is skipped if
    /// unchanged since `earlier`, and equal on both nodes.
    void negotiateSkippedDirectories(StableDirectories earlier) throws IOException {
        Request.SKIP.write(wire);
        wire.out.writeBoolean(!earlier.byPath().isEmpty());
        wire.out.flush();
        StableDirectories unchanged = earlier.filterUnchanged(new VolumeTree(tree.top()));
        tree = new VolumeTree(tree.top(), unchanged.findEqualDirectories(StableDirectories.read(wire.in)));
        unchanged.withOnly(tree.skipped()).write(wire.out);
    }

    /// Returns the checksum of the volume, without the skipped directories.
    Checksum treeChecksum() throws IOException {
        return tree.checksum(this::checksumOf);
    }

    /// Returns whether a file changed so recently that another write might leave the ctime the same, and so go
    /// unnoticed.
    private static boolean isRecentlyChanged(FileHandle file) {
        return Instant.EPOCH
                .plusNanos(file.inode().changedNanos())
                .plus(SETTLING_TIME)
                .isAfter(Instant.now());
    }

    /// Returns whether rsync failed in the latest call of [#syncOnce].
    boolean hasRsyncFailed() {
        return failures > 0;
    }

    /// Sends the target node the volume's file list, with metadata, known checksums and the total size.
    ///
    /// @param isRepair whether the target must read all files again
    private void sendListing(boolean isRepair) throws IOException {
        Request.OFFER.write(wire);
        wire.out.writeBoolean(isRepair);
        entries = 0;
        long totalBytes = tree.walk((path, file) -> {
            long size = file.facts().sizeBytes();
            // A large file is read only once, while it is patched.
            Optional<Checksum> content = !file.facts().isRegular()
                    ? Optional.empty()
                    : size <= BlockReader.CHUNK_BYTES ? Optional.of(checksumOf(file)) : findCachedChecksum(file);
            var entry = new FileEntry(
                    new String(path, ISO_8859_1),
                    FileEntry.kindOf(file),
                    file.inode().number(),
                    size,
                    FileEntry.Metadata.of(path, file),
                    content,
                    fileSystem == OpenFile.FileSystem.BTRFS && VolumeTree.isNoCow(file));
            wire.out.writeBoolean(true);
            entry.write(wire.out);
            entries++;
        });
        wire.out.writeBoolean(false);
        wire.out.writeLong(totalBytes);
        wire.out.flush();
    }

    /// Returns a file's content checksum, if cached and still valid.
    private Optional<Checksum> findCachedChecksum(FileHandle file) {
        return stableChecksums.find(file).or(() -> lastPassChecksums.find(file));
    }

    /// Returns the checksum of a regular file's content, and reads the file unless the checksum is cached.
    private Checksum checksumOf(FileHandle file) throws IOException {
        Optional<Checksum> known = findCachedChecksum(file);
        if (known.isPresent()) {
            return known.get();
        }
        try (OpenFile content = OpenFile.openForReading(file)) {
            Optional<ChecksumCache> cache = cacheFor(file);
            Checksum checksum = blocks.readAll(content, file.facts().sizeBytes(), (_, _) -> {});
            cache.ifPresent(checksums -> checksums.remember(file, checksum));
            return checksum;
        }
    }

    /// Chooses the cache for a file's checksum, just before the file is read. Returns empty if the file could
    /// change without new timestamps.
    private Optional<ChecksumCache> cacheFor(FileHandle file) throws IOException {
        if (pass == Pass.LAST) {
            return Optional.of(lastPassChecksums);
        }
        return armChangeDetection(file, fileSystem) ? Optional.of(stableChecksums) : Optional.empty();
    }

    /// Ensures that later changes to a file can be detected by the ctime, by flushing the file's dirty pages.
    ///
    /// A write through `mmap` changes the timestamps only if the page was clean. File systems without a disk never
    /// clean a page.
    ///
    /// @return whether each change from now on gives the file a new ctime
    static boolean armChangeDetection(FileHandle file, OpenFile.FileSystem fileSystem) throws IOException {
        if (fileSystem == OpenFile.FileSystem.OTHER || isRecentlyChanged(file)) {
            return false;
        }
        if (file.facts().isRegular()) {
            try (OpenFile content = OpenFile.openForReading(file)) {
                content.writeBack();
            } catch (KernelException failedDisk) {
                // Without a cached checksum the file is read each time, which reveals whether the file is still
                // readable.
                return false;
            }
        }
        return true;
    }

    /// Sends the blocks of a file whose checksums differ from the target's checksums.
    ///
    /// @return whether any block was sent
    private boolean patch(String path, FileHandle file) throws IOException {
        Request.PATCH.write(wire);
        FileEntry.writePath(wire.out, path);
        Optional<ChecksumCache> cache = cacheFor(file);
        boolean[] isSent = {false};
        Checksum total = patches.send(
                file,
                position -> receiveTargetChecksums(position, file.facts().sizeBytes()),
                (_, _) -> isSent[0] = true,
                wire.out);
        cache.ifPresent(checksums -> checksums.remember(file, total));
        return isSent[0];
    }

    /// Receives the block checksums of the target node's copy of a file, for the byte range (window) that starts
    /// at `position`. Also requests the next range in advance. The target sends the first range without a request.
    private Checksum[] receiveTargetChecksums(long position, long size) throws IOException {
        if (position + BlockReader.WINDOW_BYTES < size) {
            // Prefetch: the next window's checksums travel while this window is read.
            wire.out.writeByte(PatchReceiver.MORE_CHECKSUMS);
        }
        wire.out.flush();
        return ChecksumStore.receiveWindow(position, size, wire.in);
    }

    @Override
    public void close() {
        budget.close();
        lastPassChecksums.clear();
        blocks.close();
    }
}
