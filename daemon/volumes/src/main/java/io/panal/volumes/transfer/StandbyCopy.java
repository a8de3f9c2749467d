package io.panal.volumes.transfer;

import io.panal.api.codec.Codec;
import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.DiskSpace;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// Maintains the replicas of a group of volumes on the standby's node.
///
/// A small state file commits a replication round atomically for all volumes. Before the commit, the copies are
/// unchanged. After the commit, the [Journal]s are applied, and applied again after a crash.
///
/// Only one thread at a time may change the copies, while any thread may query the state.
public final class StandbyCopy {
    private static final System.Logger LOG = System.getLogger(StandbyCopy.class.getName());
    /// The name of the file that marks a directory as the replica of another node's volume.
    private static final String MARKER_FILE = "standby";

    /// The file with the replication state of the volumes that are replicated together. An atomic update of this
    /// file commits a replication pass for all these volumes.
    private final DurableFile stateFile;
    /// Maps a volume's ID to the directory that holds the replica as `_data`.
    private final Function<String, Path> directoryOfVolume;
    /// Runs after each change on disk, as a hook for observing intermediate states.
    private final Runnable afterStep;

    /// The last committed replication pass of a group of volume replicas.
    ///
    /// @param number the pass's number; 0 if there is none
    /// @param volumes the IDs of the replicated volumes
    /// @param capturedAfter the time from the pass's start to the moment that the copy shows, at most
    /// @param pause the time for which the source's containers were paused
    public record Round(long number, List<String> volumes, Duration capturedAfter, Duration pause) {}

    /// The state of a volume's root directory in a replication round.
    ///
    /// @param isFilled whether the directory contains any file
    record RootDirectory(long modifiedNanos, boolean isFilled) {}

    /// The persisted state of the standby replicas of volumes that are replicated together.
    ///
    /// @param volumes the root directories by volume ID; includes volumes that are no longer replicated with the
    ///     others, whose copies stay unchanged
    /// @param isApplied whether the journals of the last replication pass have been replayed
    record State(Round round, Map<String, RootDirectory> volumes, boolean isApplied) {
        /// Returns a copy which records that the received changes have been applied to the volume replicas.
        /// Only the volumes with the given IDs remain in the state.
        State withJournalsApplied(Collection<String> completeVolumes) {
            Map<String, RootDirectory> kept = new TreeMap<>(volumes);
            kept.keySet().retainAll(completeVolumes);
            return new State(round, kept, true);
        }
    }

    /// Opens a group of volume replicas with the given state file, without accessing the disk.
    ///
    /// @param directoryOfVolume the function from a volume's ID to the directory that holds the copy as `_data`;
    ///     all on the file system of `state`
    public StandbyCopy(Path state, Function<String, Path> directoryOfVolume) {
        this(state, directoryOfVolume, () -> {});
    }

    /// Opens a group of volume replicas, with a hook that observes each step.
    ///
    /// @param afterStep the callback to run after each change on disk
    StandbyCopy(Path state, Function<String, Path> directoryOfVolume, Runnable afterStep) {
        this.stateFile = new DurableFile(state);
        this.directoryOfVolume = directoryOfVolume;
        this.afterStep = afterStep;
    }

    /// Returns whether a directory is marked as the replica of another node's volume, complete or not.
    public static boolean isStandbyDirectory(Path place) {
        return Files.exists(place.resolve(MARKER_FILE));
    }

    /// Returns whether a volume replica's files are unchanged since the last replication pass. Also works after a
    /// failover has made the replica the volume.
    public static boolean isUnchanged(Path place) throws IOException {
        return new StandbyFingerprint(place).isUnchanged();
    }

    /// Removes the marker that identifies a directory as a volume's replica, for example before deleting the
    /// directory.
    public static void unmark(Path place) throws IOException {
        new DurableFile(place.resolve(MARKER_FILE)).remove();
    }

    /// Reads the replication state from disk, or returns the initial state if the file is missing.
    private State readState() throws IOException {
        return stateFile
                .load()
                .map(bytes -> Codec.JSON.read(bytes, State.class))
                .orElseGet(() -> new State(new Round(0, List.of(), Duration.ZERO, Duration.ZERO), Map.of(), true));
    }

    /// Writes the replication state to disk, atomically and durably.
    private void save(State state) throws IOException {
        stateFile.save(Codec.JSON.write(state));
        afterStep.run();
    }

    /// Reads the last committed replication round from disk. The number is 0 if there is none.
    public Round lastRound() throws IOException {
        return readState().round();
    }

    /// Returns whether all volumes were empty in the last replication round.
    public boolean isEmpty() throws IOException {
        State state = readState();
        return state.volumes().entrySet().stream()
                .noneMatch(volume -> state.round().volumes().contains(volume.getKey())
                        && volume.getValue().isFilled());
    }

    /// Returns the IDs of the volumes with a usable replica: replicated at least once, and not deleted or emptied
    /// since.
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

    /// Prepares a previous owner's files to be the whole copy of `volume`, without a round. That takes effect when
    /// the caller renames `folder` to the copy's directory.
    ///
    /// @param folder the directory that contains the files as `_data`
    public void inherit(String volume, Path folder) throws IOException {
        Path data = folder.resolve("_data");
        State state = readState();
        Map<String, RootDirectory> tops = new TreeMap<>(state.volumes());
        tops.put(
                volume,
                new RootDirectory(
                        Files.getLastModifiedTime(data).to(TimeUnit.NANOSECONDS), !Directories.isEmpty(data)));
        new StandbyFingerprint(folder).save();
        new DurableFile(folder.resolve(MARKER_FILE)).write(new byte[0]);
        save(new State(state.round(), tops, state.isApplied()));
    }

    /// Returns whether a committed round has yet to be applied to the files.
    public boolean hasUnappliedRound() throws IOException {
        return !readState().isApplied();
    }

    /// Receives, commits and applies a replication round. A thread interrupt cancels the round only before the
    /// commit.
    ///
    /// @param volumes the IDs of the volumes to replicate
    /// @param from a socket that is connected to a [RoundSender]
    /// @throws CopyRefusedException if a retry is pointless, as when the disk lacks room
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
            } catch (CopyRefusedException refused) {
                for (Journal journal : refused.isDiskFull() ? journals.values() : List.<Journal>of()) {
                    journal.discardKeptBlocks();
                }
                throw refused;
            } finally {
                runUninterruptibly(() -> finishJournals(journals));
            }
        } catch (IOException failure) {
            throw DiskSpacePolicy.OF_STANDBY.translateDiskFull(failure);
        } finally {
            journals.values().forEach(journal -> journal.checksums().close());
        }
    }

    /// Prepares the standby replicas for a replication pass. Recovers from any earlier crash, receives an initial
    /// copy of each incomplete volume, and opens a journal for each volume's changes.
    private void begin(List<String> volumes, TransferConnection wire, BlockReader blocks, Map<String, Journal> journals)
            throws IOException, InterruptedException {
        Rsync.requireInstalled("standby's");
        recoverOrReset();
        Set<String> whole = completeVolumes();
        if (!whole.containsAll(volumes)) {
            save(readState().withJournalsApplied(whole));
        }
        State state = readState();
        wire.announceRevision(RoundSender.REVISION_WITH_ROOM);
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
            // A daemon that died in a round has left its journal.
            journal.abandon();
            clear(volume, journal, state);
            journal.begin(wire.out);
        }
    }

    /// Receives the file changes of one replication pass into the volumes' journals. Checks that the disk has room
    /// to apply the changes, and returns the replica state to commit.
    private State receiveChanges(long round, TransferConnection wire, Map<String, Journal> journals, Stopwatch age)
            throws IOException {
        while (wire.in.readBoolean()) {
            for (Journal journal : journals.values()) {
                journal.receive(wire, afterStep);
            }
        }
        Map<String, RootDirectory> tops = new TreeMap<>(readState().volumes());
        RoundRoom.Need growth = RoundRoom.Need.NONE;
        for (var journal : journals.entrySet()) {
            journal.getValue().receive(wire, afterStep);
            tops.put(journal.getKey(), new RootDirectory(wire.in.readLong(), wire.in.readBoolean()));
            growth = growth.plus(journal.getValue().seal());
        }
        for (Journal journal : journals.values()) {
            journal.requireRoom(growth);
        }
        var made = new Round(
                round,
                List.copyOf(journals.keySet()),
                clampToElapsed(wire.in.readLong(), age),
                clampToElapsed(wire.in.readLong(), age));
        wire.out.writeBoolean(true);
        return new State(made, tops, false);
    }

    /// Limits an untrusted duration from the source node to the range from zero to the locally measured time.
    private static Duration clampToElapsed(long millis, Stopwatch age) {
        return Duration.ofMillis(Math.clamp(millis, 0, age.elapsed().toMillis()));
    }

    /// Replays the journals into the volume replicas if the replication pass was committed, and deletes the
    /// journals in any case.
    private void finishJournals(Map<String, Journal> journals) throws IOException {
        if (journals.isEmpty()) {
            return;
        }
        State state = readState();
        if (!state.isApplied()
                && journals.keySet().stream()
                        .anyMatch(volume -> new InheritedCopy(directoryOfVolume.apply(volume)).hasUnsavedWrites())) {
            journals.values().forEach(journal -> journal.checksums().saveIfPossible());
            return;
        }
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

    /// Deletes a volume replica's journal and staged files, and restores the root directory's modification time.
    private void clear(String volume, Journal journal, State state) throws IOException {
        journal.clear(state.volumes()
                .getOrDefault(volume, new RootDirectory(0, false))
                .modifiedNanos());
        afterStep.run();
    }

    /// Repairs the volume replicas after a crash: completes a committed replication pass, or discards an
    /// uncommitted pass.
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

    /// Recovers the standby replica after a crash, by applying the changes that were committed but not yet
    /// applied. If recovery fails for a reason other than a full disk, discards the replica's state to force a new
    /// copy.
    ///
    /// A damaged journal would otherwise fail every replication. Discarding is safe, because the source node is
    /// available at this point.
    private void recoverOrReset() throws IOException {
        try {
            if (!readState().isApplied()) {
                recover();
            }
        } catch (IOException failure) {
            if (DiskSpace.isDiskFullMessage(String.valueOf(failure.getMessage()))) {
                throw failure;
            }
            LOG.log(Level.WARNING, () -> "standby is damaged, and is copied again reason=" + failure.getMessage());
            stateFile.remove();
        }
    }

    /// Makes each complete volume replica ready to become the primary copy: applies the last committed replication
    /// pass, verifies the files, and syncs the disk.
    ///
    /// @throws IOException if a replica was changed from outside, or a journal cannot be applied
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

    /// Flushes the file system that holds the volume replicas to disk.
    private void sync() throws IOException {
        try (OpenFile open = OpenFile.directory(stateFile.path().resolveSibling(""))) {
            open.syncFileSystem();
        }
        afterStep.run();
    }

    /// A change to a volume replica's files that a thread interrupt must not abort.
    private interface DiskOperation {
        /// Changes a volume replica's files, on a thread that is never interrupted.
        void run() throws IOException;
    }

    /// Runs a disk operation on a separate thread and waits, so that an interrupt cannot abort the operation.
    private static void runUninterruptibly(DiskOperation work) throws IOException {
        boolean _ = SingleUseThread.run(() -> {
            work.run();
            return true;
        });
    }
}
