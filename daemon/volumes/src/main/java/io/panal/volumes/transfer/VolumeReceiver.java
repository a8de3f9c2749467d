package io.panal.volumes.transfer;

import io.panal.containers.specification.Subvolumes;
import io.panal.images.archive.ListBudget;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.OpenFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Runs the target side of a copy pass, by executing the requests of a [VolumeSender] inside a staging directory.
public final class VolumeReceiver {
    /// The directories into which a volume is being copied, to reject a second concurrent copy.
    private static final Set<Path> ACTIVE_STAGING_DIRECTORIES = ConcurrentHashMap.newKeySet();

    /// The copy pass: the first, while the service runs, or the last, while nothing writes.
    private final Pass pass;
    /// The connection to the source of the volume copy.
    private final TransferConnection wire;
    /// The directory that receives the volume's copy as `_data`.
    private final Path staging;
    /// The temporary directory for checksums and rsync's sandbox, deleted after the last copy pass.
    private final Path workDirectory;
    /// Defines how much disk space the copy must leave free.
    private final DiskSpacePolicy space;
    /// Counts the copied bytes for progress reports.
    private final ProgressTracker progressTracker;
    /// The copy's files, without the directories that are skipped as unchanged.
    private VolumeTree tree;

    private VolumeReceiver(Pass pass, TransferConnection wire, Path staging, Progress progress, DiskSpacePolicy space) {
        this.space = space;
        this.pass = pass;
        this.wire = wire;
        this.staging = staging;
        this.workDirectory = staging.resolve("incoming");
        this.tree = new VolumeTree(staging.resolve("_data"));
        this.progressTracker = new ProgressTracker(progress);
    }

    /// Receives a copy pass into `_data` in `staging`. The copy is complete only after the last pass. Until then,
    /// the sibling directory `incoming` holds checksums, so delete `staging` with [Subvolumes#delete].
    ///
    /// A failure closes the socket. A thread interrupt or closing the socket cancels the pass. When this method
    /// returns or throws, nothing writes any more.
    ///
    /// @param from a connected socket for this call only
    /// @param staging a directory that may be missing, or hold the remains of any earlier pass
    /// @throws CopyRefusedException if a retry is pointless
    public static void receive(Pass pass, Socket from, Path staging, Progress progress)
            throws IOException, InterruptedException {
        receive(pass, TransferConnection.over(from, TransferConnection.TIMEOUT), staging, progress);
    }

    /// Receives one copy pass of a moving volume into `_data` in `staging`.
    static void receive(Pass pass, TransferConnection wire, Path staging, Progress progress)
            throws IOException, InterruptedException {
        receive(pass, wire, staging, progress, DiskSpacePolicy.OF_TARGET);
    }

    /// Runs the receiving side of a volume copy whose source is on this same node. Leaves enough disk space for
    /// the containers that use the volume.
    static void receiveLocally(Pass pass, TransferConnection wire, Path staging)
            throws IOException, InterruptedException {
        receive(pass, wire, staging, (_, _) -> {}, DiskSpacePolicy.OF_SOURCE);
    }

    /// Receives one copy pass of a volume into `_data` in `staging`, and leaves the disk space free that `space`
    /// requires.
    private static void receive(
            Pass pass, TransferConnection wire, Path staging, Progress progress, DiskSpacePolicy space)
            throws IOException, InterruptedException {
        Path place = staging.toAbsolutePath().normalize();
        wire.run(() -> {
            if (!ACTIVE_STAGING_DIRECTORIES.add(place)) {
                throw new IOException("an earlier copy to %s has not ended yet".formatted(place));
            }
            try (var blocks = new BlockReader()) {
                new VolumeReceiver(pass, wire, place, progress, space).serve(blocks);
            } catch (IOException failure) {
                throw space.translateDiskFull(failure);
            } finally {
                ACTIVE_STAGING_DIRECTORIES.remove(place);
            }
        });
    }

    /// Receives the initial bulk copy for a volume's new standby replica, as a first pass. Must be called inside
    /// [TransferConnection#run].
    static void seed(TransferConnection wire, Path staging, BlockReader blocks)
            throws IOException, InterruptedException {
        new VolumeReceiver(Pass.FIRST, wire, staging, (_, _) -> {}, DiskSpacePolicy.OF_STANDBY).serve(blocks);
    }

    /// Performs the handshake, opens the stored checksums, and executes the source node's commands for one copy
    /// pass.
    private void serve(BlockReader blocks) throws IOException, InterruptedException {
        handshake();
        try (ChecksumStore checksums = ChecksumStore.open(workDirectory.resolve("sums"), blocks);
                var budget = new ListBudget()) {
            serve(blocks, checksums, budget);
        }
    }

    /// Executes the source node's copy commands until `FINISH`.
    private void serve(BlockReader blocks, ChecksumStore checksums, ListBudget budget)
            throws IOException, InterruptedException {
        var meter = new SpaceMeter(space, staging);
        Supplier<FileSyncTarget> fresh =
                () -> new FileSyncTarget(wire, tree, blocks, checksums, progressTracker, budget, meter);
        FileSyncTarget files = fresh.get();
        for (Request request = Request.OFFER; request != Request.FINISH; ) {
            request = Request.read(wire);
            switch (request) {
                case OFFER -> files.compare();
                case PATCH -> files.patch();
                case RSYNC -> files.rsync(pass, workDirectory.resolve("root"));
                case SETTLE -> recordStableDirectories(checksums);
                case SKIP -> {
                    negotiateSkippedDirectories();
                    files = fresh.get();
                }
                case VERIFY ->
                    tree.checksum(wire.in.readBoolean() ? checksums::checksumOf : _ -> Checksum.ZERO)
                            .write(wire.out);
                case FLUSH -> flush();
                case FINISH -> finish(checksums);
            }
            wire.out.flush();
        }
    }

    /// Checks that both nodes agree on the protocol version and the copy pass, and that rsync is installed.
    private void handshake() throws IOException {
        if (wire.in.readInt() != Request.PROTOCOL_VERSION) {
            throw new CopyRefusedException("the two nodes copy volumes in different ways: upgrade Panal on the older");
        }
        if (!wire.in.readUTF().equals(pass.name())) {
            throw new IOException("the two nodes are at different steps of the move");
        }
        Rsync.requireInstalled("target");
        Files.createDirectories(workDirectory);
        // The source waits for this byte, and ignores its value.
        wire.out.writeBoolean(false);
        wire.out.flush();
    }

    /// Saves the checksums of the copy's directories, so that the final pass can skip unchanged directories.
    private void recordStableDirectories(ChecksumStore checksums) throws IOException {
        var bytes = new ByteArrayOutputStream();
        StableDirectories.scan(
                        new VolumeTree(tree.top()),
                        (path, file) -> Optional.of(VolumeTree.entryChecksum(path, file, checksums::checksumOf)))
                .write(new DataOutputStream(bytes));
        stableDirectoriesFile().save(bytes.toByteArray());
        wire.out.writeBoolean(true);
    }

    /// Agrees with the source node on the directories that need no further copying, because they are unchanged and
    /// equal on both nodes.
    private void negotiateSkippedDirectories() throws IOException {
        Optional<byte[]> noted = wire.in.readBoolean() ? stableDirectoriesFile().load() : Optional.empty();
        StableDirectories settled = noted.isEmpty()
                ? StableDirectories.NONE
                : StableDirectories.read(new DataInputStream(new ByteArrayInputStream(noted.get())))
                        .filterUnchanged(new VolumeTree(tree.top()));
        settled.write(wire.out);
        wire.out.flush();
        tree = new VolumeTree(tree.top(), settled.findEqualDirectories(StableDirectories.read(wire.in)));
    }

    /// Returns the file that keeps the directory checksums between the first and the last copy pass.
    private DurableFile stableDirectoriesFile() {
        return new DurableFile(workDirectory.resolve("settled"));
    }

    /// Syncs the copy to disk, and sends an acknowledgement to the source node.
    private void flush() throws IOException {
        sync();

        wire.out.writeBoolean(true);
    }

    /// Ends and acknowledges a copy pass. The first pass saves the checksums; the last pass deletes temporary
    /// files and syncs the disk.
    private void finish(ChecksumStore checksums) throws IOException {
        switch (pass) {
            // Each round has ended with a flush.
            case FIRST -> checksums.save();
            case LAST -> {
                Subvolumes.delete(workDirectory);
                sync();
            }
        }
        progressTracker.complete();
        wire.out.writeBoolean(true);
    }

    /// Flushes the file system that holds the volume's copy to disk.
    private void sync() throws IOException {
        try (OpenFile open = OpenFile.directory(staging)) {
            open.syncFileSystem();
        }
    }
}
