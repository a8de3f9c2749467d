package io.panal.volumes.transfer;

import io.panal.containers.specification.Subvolumes;
import io.panal.core.codec.Codec;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// The copies of one standby on its node. One small file commits a round for all of them: until then they are as
/// they were, and from then on their [Journal]s are applied, again if need be.
///
/// Only one thread at a time may change it; any may ask.
public final class StandbyCopy {
    private static final System.Logger LOG = System.getLogger(StandbyCopy.class.getName());
    private static final String MARKER_FILE = "standby";

    private final DurableFile stateFile;
    private final Function<String, Path> directoryOfVolume;
    private final Runnable afterStep;

    /// The last whole round.
    ///
    /// @param number 0 if there is none
    /// @param capturedAfter the time from its start to the moment that it shows, at most
    public record Round(long number, List<String> volumes, Duration capturedAfter, Duration pause) {}

    /// The directory of a volume.
    record RootDirectory(long modifiedNanos, boolean isFilled) {}

    /// @param volumes also those that have left the group, whose copies stay as they are
    /// @param isApplied false while the journals of the round's volumes count
    record State(Round round, Map<String, RootDirectory> volumes, boolean isApplied) {
        State withJournalsApplied(Collection<String> completeVolumes) {
            Map<String, RootDirectory> kept = new TreeMap<>(volumes);
            kept.keySet().retainAll(completeVolumes);
            return new State(round, kept, true);
        }
    }

    /// @param directoryOfVolume the directory of each volume, in which its copy is `_data`; all on the file system
    /// of `state`
    public StandbyCopy(Path state, Function<String, Path> directoryOfVolume) {
        this(state, directoryOfVolume, () -> {});
    }

    /// @param afterStep called after each change on the disk
    StandbyCopy(Path state, Function<String, Path> directoryOfVolume, Runnable afterStep) {
        this.stateFile = new DurableFile(state);
        this.directoryOfVolume = directoryOfVolume;
        this.afterStep = afterStep;
    }

    /// Whether a directory belongs to a standby, whole or not.
    public static boolean isStandbyDirectory(Path place) {
        return Files.exists(place.resolve(MARKER_FILE));
    }

    /// Returns whether the files are still those of the last round, also after the directory has become a volume.
    public static boolean isUnchanged(Path place) throws IOException {
        return new StandbyFingerprint(place).isUnchanged();
    }

    /// Makes a directory no standby any more, as before it is deleted.
    public static void unmark(Path place) throws IOException {
        new DurableFile(place.resolve(MARKER_FILE)).remove();
    }

    private State readState() throws IOException {
        return stateFile.load()
                .map(bytes -> Codec.JSON.read(bytes, State.class))
                .orElseGet(() -> new State(new Round(0, List.of(), Duration.ZERO, Duration.ZERO), Map.of(), true));
    }

    private void save(State state) throws IOException {
        stateFile.save(Codec.JSON.write(state));
        afterStep.run();
    }

    public Round lastRound() throws IOException {
        return readState().round();
    }

    /// Returns whether the last round has found no file in any of its volumes.
    public boolean isEmpty() throws IOException {
        State state = readState();
        return state.volumes().entrySet().stream()
                .noneMatch(volume -> state.round().volumes().contains(volume.getKey())
                        && volume.getValue().isFilled());
    }

    /// The volumes that have had a round, and whose copies nobody has deleted or emptied.
    public Set<String> completeVolumes() throws IOException {
        State state = readState();
        Set<String> whole = new TreeSet<>();
        for (var volume : state.volumes().entrySet()) {
            Path place = directoryOfVolume.apply(volume.getKey());
            Path data = place.resolve("_data");
            if (isStandbyDirectory(place)
                    && Files.isDirectory(data)
                    && !(volume.getValue().isFilled() && Directories.isEmpty(data))) {
                whole.add(volume.getKey());
            }
        }
        return whole;
    }

    /// Makes a round. An interrupt cancels it, unless it is committed.
    ///
    /// @param from connected to a [RoundSender]
    /// @throws CopyRefusedException also if the disk lacks room
    public void receive(long round, List<String> volumes, Socket from) throws IOException, InterruptedException {
        TransferConnection wire = TransferConnection.over(from, TransferConnection.TIMEOUT);
        var received = new AtomicReference<Optional<State>>(Optional.empty());
        Map<String, Journal> journals = new LinkedHashMap<>();
        try (var blocks = new BlockReader();
                var buffers = MemoryAccount.claim("the journals")) {
            try {
                wire.run(() -> {
                    buffers.take((long) volumes.size() * 2 * Journal.BUFFER_BYTES);
                    Stopwatch age = Stopwatch.start();
                    begin(volumes, wire, blocks, journals);
                    received.set(Optional.of(receiveChanges(round, wire, journals, age)));
                });
                runUninterruptibly(() -> {
                    sync();
                    save(received.get().orElseThrow());
                });
            } finally {
                runUninterruptibly(() -> finishJournals(journals));
            }
        } catch (IOException failure) {
            throw DiskSpacePolicy.OF_STANDBY.translateDiskFull(failure);
        } finally {
            journals.values().forEach(journal -> journal.checksums().close());
        }
    }

    private void begin(List<String> volumes, TransferConnection wire, BlockReader blocks, Map<String, Journal> journals)
            throws IOException, InterruptedException {
        Rsync.requireInstalled("standby's");
        recoverOrReset();
        Set<String> whole = completeVolumes();
        if (!whole.containsAll(volumes)) {
            save(readState().withJournalsApplied(whole));
        }
        State state = readState();
        wire.out.writeInt(RoundSender.PROTOCOL_VERSION);
        wire.out.writeInt(volumes.size());
        for (String volume : volumes) {
            Path place = directoryOfVolume.apply(volume);
            wire.out.writeUTF(volume);
            wire.out.writeBoolean(whole.contains(volume));
            wire.out.flush();
            if (!whole.contains(volume)) {
                new DurableFile(place.resolve(MARKER_FILE)).write(new byte[0]);
                VolumeReceiver.seed(wire, place, blocks);
                afterStep.run();
            }
            var journal = new Journal(place, blocks);
            journals.put(volume, journal);
            clear(volume, journal, state);
            journal.begin(wire.out);
        }
    }

    private State receiveChanges(long round, TransferConnection wire, Map<String, Journal> journals, Stopwatch age) throws IOException {
        while (wire.in.readBoolean()) {
            for (Journal journal : journals.values()) {
                journal.receive(wire, afterStep);
            }
        }
        Map<String, RootDirectory> tops = new TreeMap<>(readState().volumes());
        long growthBytes = 0;
        for (var journal : journals.entrySet()) {
            journal.getValue().receive(wire, afterStep);
            tops.put(journal.getKey(), new RootDirectory(wire.in.readLong(), wire.in.readBoolean()));
            growthBytes += journal.getValue().seal();
        }
        DiskSpacePolicy.OF_STANDBY.requireRoom(stateFile.path(), growthBytes);
        var made = new Round(
                round,
                List.copyOf(journals.keySet()),
                clampToElapsed(wire.in.readLong(), age),
                clampToElapsed(wire.in.readLong(), age));
        wire.out.writeBoolean(true);
        return new State(made, tops, false);
    }

    private static Duration clampToElapsed(long millis, Stopwatch age) {
        return Duration.ofMillis(Math.clamp(millis, 0, age.elapsed().toMillis()));
    }

    /// Applies the journals if the disk says that they are committed, and deletes them.
    private void finishJournals(Map<String, Journal> journals) throws IOException {
        if (journals.isEmpty()) {
            return;
        }
        State state = readState();
        for (var journal : journals.entrySet()) {
            if (!state.isApplied() && state.round().volumes().contains(journal.getKey())) {
                journal.getValue().replay(afterStep);
                new StandbyFingerprint(directoryOfVolume.apply(journal.getKey())).save();
            } else {
                journal.getValue().abandon();
            }
        }
        sync();
        if (!state.isApplied()) {
            save(state.withJournalsApplied(completeVolumes()));
        }
        State applied = readState();
        for (var journal : journals.entrySet()) {
            clear(journal.getKey(), journal.getValue(), applied);
            journal.getValue().checksums().saveIfPossible();
        }
    }

    private void clear(String volume, Journal journal, State state) throws IOException {
        journal.clear(state.volumes().getOrDefault(volume, new RootDirectory(0, false)).modifiedNanos());
        afterStep.run();
    }

    /// Ends the round that a crash has left.
    private void recover() throws IOException {
        runUninterruptibly(() -> {
            Map<String, Journal> journals = new LinkedHashMap<>();
            try (var blocks = new BlockReader()) {
                // A killed daemon's commit may not be on the disk yet.
                sync();
                for (String volume : completeVolumes()) {
                    journals.put(volume, new Journal(directoryOfVolume.apply(volume), blocks));
                }
                finishJournals(journals);
            } finally {
                journals.values().forEach(journal -> journal.checksums().close());
            }
        });
    }

    /// A journal that cannot be applied would fail every round. The source is there, so the copy begins again.
    private void recoverOrReset() throws IOException {
        try {
            if (!readState().isApplied()) {
                recover();
            }
        } catch (IOException failure) {
            if (DiskSpacePolicy.isDiskFullMessage(String.valueOf(failure.getMessage()))) {
                throw failure;
            }
            LOG.log(Level.WARNING, () -> "standby is damaged, and is copied again reason=" + failure.getMessage());
            stateFile.remove();
        }
    }

    /// Leaves the whole copies as the last round has found their volumes, and on the disk, for a take-over.
    public void prepareForFailover() throws IOException {
        if (completeVolumes().isEmpty()) {
            return;
        }
        try {
            recover();
            runUninterruptibly(() -> {
                for (String volume : completeVolumes()) {
                    new StandbyFingerprint(directoryOfVolume.apply(volume)).verify();
                    Subvolumes.delete(directoryOfVolume.apply(volume).resolve("incoming"));
                }
                sync();
            });
        } catch (IOException failure) {
            throw DiskSpacePolicy.OF_STANDBY.translateDiskFull(failure);
        }
    }

    private void sync() throws IOException {
        try (OpenFile open = OpenFile.directory(stateFile.path().resolveSibling(""))) {
            open.syncFileSystem();
        }
        afterStep.run();
    }

    private interface DiskOperation {
        void run() throws IOException;
    }

    private static void runUninterruptibly(DiskOperation work) throws IOException {
        boolean _ = SingleUseThread.run(() -> {
            work.run();
            return true;
        });
    }
}
