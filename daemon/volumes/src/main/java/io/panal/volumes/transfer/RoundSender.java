package io.panal.volumes.transfer;

import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.time.Stopwatch;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Runs the source side of a standby replication round, which sends a consistent state of a group of volumes.
/// [StandbyCopy] is the other side. Closing the socket cancels the round.
public final class RoundSender {
    /// The version of the volume replication protocol, which must be equal on both nodes.
    static final int PROTOCOL_VERSION = 1;
    /// The revision of the protocol from which a standby knows [Change#KEPT] and [Change#ROOM].
    static final int REVISION_WITH_ROOM = 1;

    private static final System.Logger LOG = System.getLogger(RoundSender.class.getName());
    /// The maximum number of volumes that another node may request in one replication pass.
    private static final int VOLUMES_MAX = 1000;
    /// Limits the attempts to get a consistent scan of a changing volume. Applies separately to scans with running
    /// containers and scans with paused containers.
    private static final int ATTEMPTS = 3;
    /// The maximum age of a volume's scan for changed files, when replication is about to pause the containers. An
    /// older scan is repeated first, so that fewer changes remain to copy during the pause.
    private static final Duration LONG_SCAN = Duration.ofSeconds(10);

    /// The delay before pausing the containers again, after a start or stop has disturbed the pause.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// Measures the time since this replication pass began.
    private final Stopwatch age = Stopwatch.start();
    /// The volumes that are sent to the standby replica together, in one consistent state.
    private final List<RoundVolume> parts = new ArrayList<>();
    /// The result of the latest scan of each replicated volume.
    private final List<StandbyRoundScanner.Scan> scans = new ArrayList<>();
    /// The connection to the node that keeps the volumes' replicas.
    private final TransferConnection wire;
    /// Provides the local volume paths, memory and container pauses for this replication pass.
    private final Source source;
    /// The point in time that the replicated data reflects: the beginning of the latest volume scan or snapshot.
    /// Measured from the start of the replication pass.
    private Duration capturedAfter = Duration.ZERO;
    /// The total time for which containers were paused in this replication pass.
    private Duration totalPause = Duration.ZERO;
    /// The bytes that the latest scan of the live volumes has sent.
    private long liveScanBytes;

    /// Gives a replication round access to the source node's volumes, memory and containers.
    public interface Source {
        /// Waits for the heap memory that a volume replication pass needs, and returns the reservation. The
        /// implementation releases the memory after the pass.
        MemoryAccount.Claim reserveMemory() throws IOException, InterruptedException;

        /// Returns the local directories of a volume that another node has asked to replicate.
        ///
        /// @param volume the volume's ID
        /// @throws IOException if the other node may not have this volume
        VolumePaths find(String volume) throws IOException, InterruptedException;

        /// Returns the node's tracker, which must outlive the round.
        WriteTracker tracker();

        /// Returns whether all tasks that mount the volumes have ended. A single scan of the files then gives
        /// a consistent copy, without pausing containers.
        boolean isStopped();

        /// Waits until the leader allows pausing the tasks whose volumes are being replicated.
        void awaitPausePermission() throws IOException, InterruptedException;

        /// Runs an action while the volumes' containers are paused, and returns the outcome of the pause.
        Pause runWhileFrozen(List<Path> data, Pause.Action work) throws IOException, InterruptedException;
    }

    /// The directories of a volume on the source node of a replication round.
    ///
    /// @param data the directory with the volume's files
    /// @param scratch a directory on the volume's file system that keeps checksums between rounds. The checksums
    ///     do not survive a power failure, so a new daemon deletes the directory
    public record VolumePaths(Path data, Path scratch) {
        /// Returns the path for the volume's temporary btrfs snapshot.
        private Path snapshot() {
            return scratch.resolve("snapshot");
        }
    }

    /// A volume of a replication round, with the volume's stored checksums and scanner.
    private record RoundVolume(VolumePaths place, ChecksumStore checksums, StandbyRoundScanner scanner) {}

    private RoundSender(TransferConnection wire, Source source) {
        this.wire = wire;
        this.source = source;
    }

    /// Sends the volumes' changes since the last replication pass to the [StandbyCopy] on another node. Returns
    /// when that node has received all changes.
    ///
    /// @throws CopyRefusedException if a retry is pointless, as with a full disk
    public static void send(Socket to, Source source) throws IOException, InterruptedException {
        var sender = new RoundSender(TransferConnection.over(to, TransferConnection.TIMEOUT), source);
        sender.wire.run(() -> {
            try (var blocks = new BlockReader()) {
                sender.run(blocks);
            } catch (IOException failure) {
                throw DiskSpacePolicy.OF_PAUSE.translateDiskFull(failure);
            } finally {
                sender.parts.forEach(part -> part.checksums().saveIfPossible());
                sender.parts.forEach(part -> part.checksums().close());
            }
        });
        LOG.log(
                Level.DEBUG,
                () -> "round of a standby sent bytes=%d pause=%s took=%s"
                        .formatted(sender.wire.sentBytes(), sender.totalPause, sender.age.elapsed()));
    }

    /// Sends one replication pass: scans the live volumes and, if files are changing, rescans a snapshot or the
    /// paused volumes for consistency.
    private void run(BlockReader blocks) throws IOException, InterruptedException {
        boolean isWhole = begin(blocks);
        if (wire.peerRevision() >= REVISION_WITH_ROOM && !source.isStopped()) {
            RoundRoom.negotiate(
                    parts.stream()
                            .map(part -> new RoundRoom.Part(
                                    new VolumeTree(part.place().data()), part.scanner()))
                            .toList(),
                    wire);
        }
        scanLiveVolumes();
        boolean equalsPreviousRound = isWhole && scans.stream().allMatch(StandbyRoundScanner.Scan::isUnchanged);
        if (source.isStopped()) {
            for (StandbyRoundScanner.Scan scan : scans) {
                scan.requireUnchanged();
            }
        } else if (!equalsPreviousRound && !isUnchangedOnRescan()) {
            boolean hasSnapshots = true;
            for (RoundVolume part : parts) {
                hasSnapshots &= Subvolumes.isSubvolume(part.place().data());
            }
            if (hasSnapshots) {
                scanSnapshots();
            } else {
                scanPaused();
            }
        }
        wire.out.writeBoolean(false);
        for (StandbyRoundScanner.Scan scan : scans) {
            StandbyCopy.RootDirectory top = scan.conclude(wire.out);
            wire.out.writeLong(top.modifiedNanos());
            wire.out.writeBoolean(top.isFilled());
        }
        wire.out.writeLong(capturedAfter.toMillis());
        wire.out.writeLong(totalPause.toMillis());
        wire.out.flush();
        wire.in.readBoolean();
    }

    /// Starts a replication pass: checks the protocol version, sends an initial copy of each volume that the other
    /// node lacks, and reads that node's file listings.
    ///
    /// @return whether the other node already had a complete copy of each volume
    private boolean begin(BlockReader blocks) throws IOException, InterruptedException {
        if (wire.in.readInt() != PROTOCOL_VERSION) {
            throw new CopyRefusedException("the two nodes keep standbys in different ways: upgrade Panal on the older");
        }
        Rsync.requireInstalled("source");
        MemoryAccount.Claim memory = source.reserveMemory();
        boolean isWhole = true;
        for (int left = TransferConnection.readLength(wire.in, VOLUMES_MAX); left > 0; left--) {
            VolumePaths place = source.find(wire.in.readUTF());
            if (parts.stream().anyMatch(part -> part.place().equals(place))) {
                throw new IOException("the standby's node asked for a volume twice");
            }
            if (!wire.in.readBoolean()) {
                isWhole = false;
                VolumeSender.seed(wire, place.data(), place.scratch());
            }
            Path stored = place.scratch().resolve("sums");
            OpenFile.FileSystem fileSystem = new VolumeTree(place.data()).fileSystem();
            ChecksumStore checksums = ChecksumStore.open(stored, blocks);
            WriteTracker.OfVolume tracker = source.tracker().forVolume(place.scratch(), fileSystem, source.isStopped());
            parts.add(new RoundVolume(
                    place, checksums, new StandbyRoundScanner(fileSystem, checksums, blocks, memory, tracker)));
            parts.getLast().scanner().readStandbyListing(wire.in);
        }
        return isWhole;
    }

    /// Scans each replicated volume once, and writes the changed contents to `out`.
    ///
    /// @param top the selector of the live directory or the snapshot
    /// @param responses the stream from the replica's node; empty if no checksums may be requested
    private void scan(Function<VolumePaths, Path> top, DataOutputStream out, Optional<DataInputStream> responses)
            throws IOException {
        scans.clear();
        out.writeBoolean(true);
        for (RoundVolume part : parts) {
            scans.add(part.scanner().scan(new VolumeTree(top.apply(part.place())), out, responses));
        }
    }

    /// Scans the volumes without pausing the containers, and sends the changes to the replica's node.
    private void scanLiveVolumes() throws IOException {
        capturedAfter = age.elapsed();
        long before = wire.sentBytes();
        scan(VolumePaths::data, wire.out, Optional.of(wire.in));
        liveScanBytes = wire.sentBytes() - before;
    }

    /// Scans the volumes again, and returns whether nothing has changed since the previous scan. The replica is
    /// then consistent without pausing the containers.
    private boolean isUnchangedOnRescan() throws IOException {
        List<Optional<Checksum>> before =
                scans.stream().map(StandbyRoundScanner.Scan::version).toList();
        if (before.contains(Optional.<Checksum>empty())) {
            return false;
        }
        scanLiveVolumes();
        return before.equals(
                scans.stream().map(StandbyRoundScanner.Scan::version).toList());
    }

    /// Sends the remaining changes from temporary btrfs snapshots. Pauses the containers only to snapshot several
    /// volumes at the same moment.
    private void scanSnapshots() throws IOException, InterruptedException {
        Pause.Action snapshots = () -> {
            deleteSnapshots();
            capturedAfter = age.elapsed();
            for (RoundVolume part : parts) {
                Subvolumes.snapshot(part.place().data(), part.place().snapshot());
            }
        };
        try {
            if (parts.size() == 1) {
                snapshots.run();
            } else {
                runPaused(snapshots);
            }
            scan(VolumePaths::snapshot, wire.out, Optional.empty());
        } finally {
            deleteSnapshots();
        }
    }

    /// Deletes the temporary btrfs snapshots of the replicated volumes.
    private void deleteSnapshots() throws IOException {
        for (RoundVolume part : parts) {
            Subvolumes.delete(part.place().snapshot());
        }
    }

    /// Scans the volumes while the containers are paused. Buffers the changes in a local file, and sends the file
    /// after the pause.
    private void scanPaused() throws IOException, InterruptedException {
        source.awaitPausePermission();
        Path scratch = parts.getFirst().place().scratch();
        var meter = new SpaceMeter(DiskSpacePolicy.OF_PAUSE, scratch);
        catchUp(meter);
        Path changes = scratch.resolve("changes");
        try {
            try (DataOutputStream out = meter.create(changes, SpaceMeter.BUFFER_BYTES)) {
                runPaused(() -> {
                    capturedAfter = age.elapsed();
                    scan(VolumePaths::data, out, Optional.empty());
                });
            }
            Files.copy(changes, wire.out);
        } finally {
            Files.deleteIfExists(changes);
        }
    }

    /// Scans the live volumes again while the pause would be long, or might put more aside than the disk has room
    /// for. Stops when the scans no longer shrink, as on a link that is slower than the tasks write.
    private void catchUp(SpaceMeter meter) throws IOException {
        long before = Long.MAX_VALUE;
        for (int left = ATTEMPTS; left > 0 && liveScanBytes < before - before / 4; left--) {
            if (!age.hasReached(capturedAfter.plus(LONG_SCAN)) && meter.hasRoom(liveScanBytes, 0)) {
                return;
            }
            before = liveScanBytes;
            scanLiveVolumes();
        }
    }

    /// Runs an action while the containers that use the volumes are paused. Retries if a container starts or stops
    /// during the pause, as in an update or restart.
    private void runPaused(Pause.Action work) throws IOException, InterruptedException {
        for (int left = ATTEMPTS; left > 0; left--) {
            source.awaitPausePermission();
            Pause pause = source.runWhileFrozen(
                    parts.stream().map(part -> part.place().data()).toList(), work);
            totalPause = totalPause.plus(pause.length());
            if (!pause.isDisturbed()) {
                return;
            }
            Thread.sleep(RETRY_DELAY);
        }
        throw new IOException("containers of the volume kept starting or stopping during its pauses");
    }
}
