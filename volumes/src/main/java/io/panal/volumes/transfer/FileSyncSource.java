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

/// The source's side of a pass that goes file by file; [FileSyncTarget] is the other.
final class FileSyncSource implements AutoCloseable {
    /// A file whose last change is younger may change again within the same tick of its file system's clock.
    static final Duration SETTLING_TIME = Duration.ofSeconds(1);

    private static final int FORGIVEN_FAILURES = 4;

    private final BlockReader blocks = new BlockReader();
    private final PatchSender patches = new PatchSender(blocks);
    private final ChecksumCache whileStopped = new ChecksumCache();
    private final ListBudget budget = new ListBudget();
    private final TransferConnection wire;
    private final Pass pass;
    private VolumeTree tree;
    private final ChecksumCache settled;
    private final OpenFile.FileSystem fileSystem;
    private long entries;
    private int failures;

    /// @param settled sums that stay valid while the service runs
    FileSyncSource(TransferConnection wire, Pass pass, VolumeTree tree, ChecksumCache settled) throws IOException {
        this.wire = wire;
        this.pass = pass;
        this.tree = tree;
        this.settled = settled;
        this.fileSystem = tree.fileSystem();
    }

    /// Makes the copy equal to the volume, as far as that holds still.
    ///
    /// @param isRepair whether both sides read all again, and the target deletes each file whose metadata differs
    /// @param root the directory for the [Sandbox]
    /// @return whether the target lacked anything
    boolean round(boolean isRepair, Path root) throws IOException, InterruptedException {
        if (isRepair) {
            settled.clear();
            whileStopped.clear();
        }
        offer(isRepair);
        boolean isMissing = wire.in.readBoolean();
        List<String> requested = new ArrayList<>();
        budget.close();
        for (int left = TransferConnection.length(wire.in, (int) Math.min(entries, Integer.MAX_VALUE)); left > 0; left--) {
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
        String localFailure = Rsync.sending(pass, root, tree).attempt(wire, _ -> {});
        String failure = (localFailure + " " + TransferConnection.printable(wire.in.readUTF().getBytes(UTF_8))).strip();
        // rsync can break off when files change under it; the next round goes on from there.
        failures = failure.isEmpty() ? 0 : failures + 1;
        if (failures > (pass == Pass.FIRST ? FORGIVEN_FAILURES : 0)) {
            throw new IOException(failure);
        }
        return isMissing;
    }

    /// Has both sides note the directories that hold still, if the volume has many files.
    StableDirectories settle() throws IOException {
        if (entries < StableDirectories.ENTRIES_MIN || fileSystem == OpenFile.FileSystem.OTHER) {
            return StableDirectories.NONE;
        }
        Request.SETTLE.write(wire);
        wire.out.flush();
        StableDirectories found = StableDirectories.of(tree, (path, file) -> {
            boolean isUnread = file.facts().isRegular()
                    && file.facts().sizeBytes() > BlockReader.CHUNK_BYTES
                    && known(file).isEmpty();
            return isUnread || isYoung(file) ? Optional.empty() : Optional.of(VolumeTree.sumOf(path, file, this::sum));
        });
        wire.in.readBoolean();
        return found;
    }

    /// Agrees with the target on the directories that the next rounds leave out.
    void skip(StableDirectories earlier) throws IOException {
        Request.SKIP.write(wire);
        wire.out.writeBoolean(!earlier.byPath().isEmpty());
        wire.out.flush();
        StableDirectories unchanged = earlier.unchanged(new VolumeTree(tree.top()));
        tree = new VolumeTree(tree.top(), unchanged.equalIn(StableDirectories.read(wire.in)));
        unchanged.only(tree.skipped()).write(wire.out);
    }

    /// The sum of what is not left out.
    Checksum treeSum() throws IOException {
        return tree.sum(this::sum);
    }

    private static boolean isYoung(FileHandle file) {
        return Instant.EPOCH
                .plusNanos(file.inode().changedNanos())
                .plus(SETTLING_TIME)
                .isAfter(Instant.now());
    }

    /// Whether rsync broke off in the newest round.
    boolean isBrokenOff() {
        return failures > 0;
    }

    private void offer(boolean isRepair) throws IOException {
        Request.OFFER.write(wire);
        wire.out.writeBoolean(isRepair);
        entries = 0;
        long totalBytes = tree.walk((path, file) -> {
            long size = file.facts().sizeBytes();
            // A large file is read only once, while it is patched.
            Optional<Checksum> content = !file.facts().isRegular()
                    ? Optional.empty()
                    : size <= BlockReader.CHUNK_BYTES ? Optional.of(sum(file)) : known(file);
            var entry = new FileEntry(
                    new String(path, ISO_8859_1),
                    FileEntry.kindOf(file),
                    file.inode().number(),
                    size,
                    FileEntry.Metadata.of(path, file),
                    content,
                    fileSystem == OpenFile.FileSystem.BTRFS && VolumeTree.isInPlace(file));
            wire.out.writeBoolean(true);
            entry.write(wire.out);
            entries++;
        });
        wire.out.writeBoolean(false);
        wire.out.writeLong(totalBytes);
        wire.out.flush();
    }

    private Optional<Checksum> known(FileHandle file) {
        return settled.find(file).or(() -> whileStopped.find(file));
    }

    /// The sum of a regular file, which is read unless the sum is known.
    private Checksum sum(FileHandle file) throws IOException {
        Optional<Checksum> known = known(file);
        if (known.isPresent()) {
            return known.get();
        }
        try (OpenFile content = OpenFile.reading(file)) {
            Optional<ChecksumCache> memory = memory(file);
            Checksum sum = blocks.readAll(content, file.facts().sizeBytes(), (_, _) -> {});
            memory.ifPresent(sums -> sums.remember(file, sum));
            return sum;
        }
    }

    /// Where the sum may be kept of a file that is read next; empty if the file could change and keep its times.
    private Optional<ChecksumCache> memory(FileHandle file) throws IOException {
        if (pass == Pass.LAST) {
            return Optional.of(whileStopped);
        }
        return watch(file, fileSystem) ? Optional.of(settled) : Optional.empty();
    }

    /// A write through `mmap` changes the times only if the page was clean, so this writes the pages back. File
    /// systems without a disk never clean a page.
    ///
    /// @return whether each change from now on gives the file another ctime
    static boolean watch(FileHandle file, OpenFile.FileSystem fileSystem) throws IOException {
        if (fileSystem == OpenFile.FileSystem.OTHER || isYoung(file)) {
            return false;
        }
        if (file.facts().isRegular()) {
            try (OpenFile content = OpenFile.reading(file)) {
                content.writeBack();
            } catch (KernelException failedDisk) {
                // The file is then read each time, which shows whether it still can be.
                return false;
            }
        }
        return true;
    }

    /// Sends the blocks whose sums differ from the target's.
    ///
    /// @return whether there were any
    private boolean patch(String path, FileHandle file) throws IOException {
        Request.PATCH.write(wire);
        FileEntry.writePath(wire.out, path);
        Optional<ChecksumCache> memory = memory(file);
        boolean[] isSent = {false};
        Checksum total = patches.send(
                file, position -> sums(position, file.facts().sizeBytes()), (_, _) -> isSent[0] = true, wire.out);
        memory.ifPresent(sums -> sums.remember(file, total));
        return isSent[0];
    }

    /// The target's sums for the window at `position`. It sends the first unasked.
    private Checksum[] sums(long position, long size) throws IOException {
        if (position + BlockReader.WINDOW_BYTES < size) {
            // The next window's sums travel while this one is read.
            wire.out.writeByte(PatchReceiver.MORE_SUMS);
        }
        wire.out.flush();
        return ChecksumStore.receive(position, size, wire.in);
    }

    @Override
    public void close() {
        budget.close();
        whileStopped.clear();
        blocks.close();
    }
}
