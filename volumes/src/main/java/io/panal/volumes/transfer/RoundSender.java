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
    static final int PROTOCOL_VERSION = 1;

    private static final System.Logger LOG = System.getLogger(RoundSender.class.getName());
    private static final int VOLUMES_MAX = 1000;
    private static final int ATTEMPTS = 3;
    /// The age of a scan above which the live volume is scanned again before pausing. Another scan is then cheaper
    /// than a pause for all changes in the meantime.
    private static final Duration LONG_SCAN = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Stopwatch age = Stopwatch.start();
    private final List<RoundVolume> parts = new ArrayList<>();
    private final List<StandbyRoundScanner.Scan> scans = new ArrayList<>();
    private final TransferConnection wire;
    private final Source source;
    /// The time from the round's start to the beginning of the latest scan or snapshot.
    private Duration capturedAfter = Duration.ZERO;
    private Duration totalPause = Duration.ZERO;

    /// Gives a replication round access to the source node's volumes, memory and containers.
    public interface Source {
        /// Waits for the memory that the round needs, and returns the claim. The implementation closes the
        /// claim after the round.
        MemoryAccount.Claim reserveMemory() throws IOException, InterruptedException;

        /// Returns the directories of a volume that the standby's node has requested.
        ///
        /// @param volume the volume's ID
        /// @throws IOException if the other node may not have this volume
        VolumePaths find(String volume) throws IOException, InterruptedException;

        /// Returns whether all tasks of the volumes have ended, so that one scan without a pause is enough.
        boolean isStopped();

        /// Waits until the leader's orders allow pausing the tasks of the round's volumes.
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

    /// Sends a replication round to the [StandbyCopy] at the other end of a socket, and returns when the standby
    /// has received all changes.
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

    private void run(BlockReader blocks) throws IOException, InterruptedException {
        boolean isWhole = begin(blocks);
        scanLiveVolumes();
        if (source.isStopped()) {
            for (StandbyRoundScanner.Scan scan : scans) {
                scan.requireUnchanged();
            }
        } else if (!(isWhole && scans.stream().allMatch(StandbyRoundScanner.Scan::isUnchanged))
                && !isUnchangedOnRescan()) {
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

    /// Checks the protocol version, sends a first copy of each volume that the standby lacks, and reads the
    /// standby's file listings.
    ///
    /// @return whether the standby already had a complete copy of each volume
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
            parts.add(
                    new RoundVolume(place, checksums, new StandbyRoundScanner(fileSystem, checksums, blocks, memory)));
            parts.getLast().scanner().readStandbyListing(wire.in);
        }
        return isWhole;
    }

    private void scan(Function<VolumePaths, Path> top, DataOutputStream out, Optional<DataInputStream> responses)
            throws IOException {
        scans.clear();
        out.writeBoolean(true);
        for (RoundVolume part : parts) {
            scans.add(part.scanner().scan(new VolumeTree(top.apply(part.place())), out, responses));
        }
    }

    private void scanLiveVolumes() throws IOException {
        capturedAfter = age.elapsed();
        scan(VolumePaths::data, wire.out, Optional.of(wire.in));
    }

    /// Scans the volumes again, and returns whether nothing has changed since the previous scan, so that the round
    /// needs no pause.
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

    private void deleteSnapshots() throws IOException {
        for (RoundVolume part : parts) {
            Subvolumes.delete(part.place().snapshot());
        }
    }

    /// Scans the volumes while the containers are paused. Buffers the changes in a local file, and sends the file
    /// after the pause.
    private void scanPaused() throws IOException, InterruptedException {
        source.awaitPausePermission();
        for (int left = ATTEMPTS; left > 0 && age.hasReached(capturedAfter.plus(LONG_SCAN)); left--) {
            scanLiveVolumes();
        }
        Path scratch = parts.getFirst().place().scratch();
        Path changes = scratch.resolve("changes");
        try {
            try (DataOutputStream out =
                    new SpaceMeter(DiskSpacePolicy.OF_PAUSE, scratch).create(changes, SpaceMeter.BUFFER_BYTES)) {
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

    /// Runs an action while the volumes' containers are paused, and retries if an update or a restart disturbs the
    /// pause.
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
