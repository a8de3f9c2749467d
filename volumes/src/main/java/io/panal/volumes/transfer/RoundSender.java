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

/// The source's side of one round of a standby; [StandbyCopy] is the other. The socket's closing cancels it.
public final class RoundSender {
    static final int VERSION = 1;

    private static final System.Logger LOG = System.getLogger(RoundSender.class.getName());
    private static final int VOLUMES_MAX = 1000;
    private static final int ATTEMPTS = 3;
    /// After a longer scan, another one is cheaper than a pause for all that has changed meanwhile.
    private static final Duration LONG_SCAN = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Stopwatch age = Stopwatch.started();
    private final List<Part> parts = new ArrayList<>();
    private final List<Capture.Scan> scans = new ArrayList<>();
    private final Wire wire;
    private final Source source;
    private Duration capturedAfter = Duration.ZERO;
    private Duration paused = Duration.ZERO;

    /// What a round needs of its node.
    public interface Source {
        /// Waits for the round's memory, and returns its claim. The source closes that after the round.
        MemoryAccount.Claim reserveMemory() throws IOException, InterruptedException;

        /// @throws IOException if the other node may not have this volume
        Place find(String volume) throws IOException, InterruptedException;

        /// Returns whether all tasks of the volumes have ended, so that one scan without a pause is enough.
        boolean isStopped();

        /// Waits until the tasks may be paused.
        void awaitPermission() throws IOException, InterruptedException;

        /// Runs work while nothing writes to the volumes.
        Pause whileFrozen(List<Path> data, Pause.Work work) throws IOException, InterruptedException;
    }

    /// @param scratch a directory on the volume's file system that keeps sums between rounds; they do not
    ///     survive a power failure, so a new daemon deletes it
    public record Place(Path data, Path scratch) {
        private Path snapshot() {
            return scratch.resolve("snapshot");
        }
    }

    private record Part(Place place, StoredSums sums, Capture capture) {}

    private RoundSender(Wire wire, Source source) {
        this.wire = wire;
        this.source = source;
    }

    public static void send(Socket to, Source source) throws IOException, InterruptedException {
        var sender = new RoundSender(Wire.over(to, Wire.TIMEOUT), source);
        sender.wire.run(() -> {
            try (var blocks = new Blocks()) {
                sender.run(blocks);
            } catch (IOException failure) {
                throw Space.OF_PAUSE.explained(failure);
            } finally {
                sender.parts.forEach(part -> part.sums().saveIfPossible());
                sender.parts.forEach(part -> part.sums().close());
            }
        });
        LOG.log(
                Level.DEBUG,
                () -> "round of a standby sent bytes=%d pause=%s took=%s"
                        .formatted(sender.wire.sentBytes(), sender.paused, sender.age.elapsed()));
    }

    private void run(Blocks blocks) throws IOException, InterruptedException {
        boolean isWhole = begin(blocks);
        scanRunning();
        if (source.isStopped()) {
            for (Capture.Scan scan : scans) {
                scan.requireUnchanged();
            }
        } else if (!(isWhole && scans.stream().allMatch(Capture.Scan::isUnchanged)) && !holdsStill()) {
            boolean hasSnapshots = true;
            for (Part part : parts) {
                hasSnapshots &= Subvolumes.isSubvolume(part.place().data());
            }
            if (hasSnapshots) {
                scanSnapshots();
            } else {
                scanPaused();
            }
        }
        wire.out.writeBoolean(false);
        for (Capture.Scan scan : scans) {
            StandbyCopy.Top top = scan.conclude(wire.out);
            wire.out.writeLong(top.modifiedNanos());
            wire.out.writeBoolean(top.isFilled());
        }
        wire.out.writeLong(capturedAfter.toMillis());
        wire.out.writeLong(paused.toMillis());
        wire.out.flush();
        wire.in.readBoolean();
    }

    /// @return whether the standby has a whole copy of each volume
    private boolean begin(Blocks blocks) throws IOException, InterruptedException {
        if (wire.in.readInt() != VERSION) {
            throw new CopyRefusedException("the two nodes keep standbys in different ways: upgrade Panal on the older");
        }
        Rsync.require("source");
        MemoryAccount.Claim memory = source.reserveMemory();
        boolean isWhole = true;
        for (int left = Wire.length(wire.in, VOLUMES_MAX); left > 0; left--) {
            Place place = source.find(wire.in.readUTF());
            if (parts.stream().anyMatch(part -> part.place().equals(place))) {
                throw new IOException("the standby's node asked for a volume twice");
            }
            if (!wire.in.readBoolean()) {
                isWhole = false;
                VolumeSender.seed(wire, place.data(), place.scratch());
            }
            Path stored = place.scratch().resolve("sums");
            OpenFile.FileSystem fileSystem = new Tree(place.data()).fileSystem();
            StoredSums sums = StoredSums.take(stored, blocks);
            parts.add(new Part(place, sums, new Capture(fileSystem, sums, blocks, memory)));
            parts.getLast().capture().begin(wire.in);
        }
        return isWhole;
    }

    private void scan(Function<Place, Path> top, DataOutputStream out, Optional<DataInputStream> responses)
            throws IOException {
        scans.clear();
        out.writeBoolean(true);
        for (Part part : parts) {
            scans.add(part.capture().scan(new Tree(top.apply(part.place())), out, responses));
        }
    }

    private void scanRunning() throws IOException {
        capturedAfter = age.elapsed();
        scan(Place::data, wire.out, Optional.of(wire.in));
    }

    /// Whether a second scan finds that nothing has changed since the first, which then needs no pause.
    private boolean holdsStill() throws IOException {
        List<Optional<Sum>> before = scans.stream().map(Capture.Scan::version).toList();
        if (before.contains(Optional.<Sum>empty())) {
            return false;
        }
        scanRunning();
        return before.equals(scans.stream().map(Capture.Scan::version).toList());
    }

    private void scanSnapshots() throws IOException, InterruptedException {
        Pause.Work snapshots = () -> {
            deleteSnapshots();
            capturedAfter = age.elapsed();
            for (Part part : parts) {
                Subvolumes.snapshot(part.place().data(), part.place().snapshot());
            }
        };
        try {
            if (parts.size() == 1) {
                snapshots.run();
            } else {
                pause(snapshots);
            }
            scan(Place::snapshot, wire.out, Optional.empty());
        } finally {
            deleteSnapshots();
        }
    }

    private void deleteSnapshots() throws IOException {
        for (Part part : parts) {
            Subvolumes.delete(part.place().snapshot());
        }
    }

    private void scanPaused() throws IOException, InterruptedException {
        source.awaitPermission();
        for (int left = ATTEMPTS; left > 0 && age.hasReached(capturedAfter.plus(LONG_SCAN)); left--) {
            scanRunning();
        }
        Path scratch = parts.getFirst().place().scratch();
        Path changes = scratch.resolve("changes");
        try {
            try (DataOutputStream out =
                    new SpaceMeter(Space.OF_PAUSE, scratch).create(changes, SpaceMeter.BUFFER_BYTES)) {
                pause(() -> {
                    capturedAfter = age.elapsed();
                    scan(Place::data, out, Optional.empty());
                });
            }
            Files.copy(changes, wire.out);
        } finally {
            Files.deleteIfExists(changes);
        }
    }

    /// Tries again if an update or a restart comes between.
    private void pause(Pause.Work work) throws IOException, InterruptedException {
        for (int left = ATTEMPTS; left > 0; left--) {
            source.awaitPermission();
            Pause pause = source.whileFrozen(
                    parts.stream().map(part -> part.place().data()).toList(), work);
            paused = paused.plus(pause.length());
            if (!pause.isDisturbed()) {
                return;
            }
            Thread.sleep(RETRY_DELAY);
        }
        throw new IOException("containers of the volume kept starting or stopping during its pauses");
    }
}
