package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Label;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeSettings.Method;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.Owner;
import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.system.FileTrees;
import io.panal.volumes.transfer.CopyRefusedException;
import io.panal.volumes.transfer.Pass;
import io.panal.volumes.transfer.Pause;
import io.panal.volumes.transfer.VolumeSender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Backs up this node's volumes with restic. A thread interrupt cancels a call.
///
/// A snapshot contains either the directory `_data` or the file `dump`.
public final class VolumeBackups {
    private static final System.Logger LOG = System.getLogger(VolumeBackups.class.getName());
    /// The name of the directory with a volume's files, on disk and in a snapshot.
    static final String DATA = "_data";
    /// The name of the file with the dump command's output in a snapshot.
    static final String DUMP = "dump";

    /// The default time for which a volume's command, such as a dump, may run without any output.
    public static final Duration SILENCE_LIMIT = Duration.ofMinutes(5);

    /// This node's container runtime.
    private final Containers containers;
    /// The working directory for temporary copies and dumps, on the volumes' file system.
    private final Path root;
    /// The executable, key directory and timeouts for running restic.
    private final Restic.Setup setup;
    /// Finds and pauses the containers that mount a volume.
    private final VolumeContainers users;
    /// Runs a volume's dump and flush commands in containers.
    private final VolumeCommands commands;
    /// Serializes the local copies for backups, so that each copy sees the disk space that the other copies have
    /// taken.
    private final ReentrantLock localCopyLock = new ReentrantLock(true);
    /// Limits the concurrent restic processes. Many volumes have the same schedule, and each restic takes a CPU
    /// and several hundred megabytes.
    private final Semaphore resticPermits = new Semaphore(3, true);

    /// A volume to include in a backup run, with the volume's settings and the leader's backup instruction.
    ///
    /// @param data the volume's directory `_data`
    public record Part(Path data, VolumeSettings settings, VolumeOrder.Backup order) {
        /// Returns the name of the volume to back up.
        String name() {
            return Volumes.nameOf(data);
        }
    }

    /// A volume of a running backup, with the chosen consistency method, the open repository and the scratch
    /// directory.
    private record PreparedPart(Part part, Method method, Restic restic, ScratchDirectory work) {}

    /// Creates the backup service of this node.
    ///
    /// @param root a dedicated working directory on the volumes' file system
    /// @param silence the time for which a volume's command may print nothing, normally [#SILENCE_LIMIT]
    public VolumeBackups(Containers containers, Path root, Restic.Setup setup, Duration silence) {
        this.containers = containers;
        this.root = root;
        this.setup = setup;
        users = new VolumeContainers(containers, root.resolve("paused"));
        commands = new VolumeCommands(containers, users, silence);
    }

    /// Returns the service that restores and checks backups, with the same working directory and restic settings.
    public VolumeRestores restores(BackupTrials trials) {
        return new VolumeRestores(containers, commands, root, setup, trials);
    }

    /// Cleans up after a killed daemon: thaws the containers that were left frozen, and removes trial containers
    /// and temporary files. Call this method once, at the start. A failure is only logged.
    public void recover() {
        try {
            users.thaw();
            setup.clear();
            for (Container container : containers.list()) {
                if (container.plan().origin().owner() instanceof Owner.Trial) {
                    containers.removeWithVolumes(container.id(), true);
                }
            }
            if (Files.isDirectory(root)) {
                try (Stream<Path> works = Files.list(root)) {
                    for (Path work : works.toList()) {
                        new ScratchDirectory(work, commands).close();
                    }
                }
            }
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "could not clear what a backup has left reason=" + failed.getMessage());
        }
    }

    /// Returns the restic tag that all snapshots of a volume have.
    public static String tag(String volume) {
        return "volume=" + volume;
    }

    /// Parses the backup repository's settings, as sent by the leader.
    ///
    /// @param content the settings in Base64; empty if the secret was removed
    /// @throws IOException if the settings are empty or invalid
    static Repository parseRepository(String content) throws IOException {
        if (content.isEmpty()) {
            throw new IOException("the repository's secret was removed: create it again");
        }
        return Repository.ofOrder("the backups' secret", content);
    }

    /// Creates a [VolumeSender] for a volume's data directory, which runs the volume's flush command, if any.
    public VolumeSender sender(Path data, VolumeSettings settings, Path scratch) {
        VolumeSender.Flush flush = () -> flush(data, settings);
        return new VolumeSender(
                data,
                scratch,
                settings.stringValue(Label.VOLUME_FLUSH).isEmpty() ? Optional.empty() : Optional.of(flush));
    }

    /// Runs the command from the volume's flush label in the volume's container. Does nothing without that label.
    ///
    /// @throws CopyRefusedException if the command fails
    public void flush(Path data, VolumeSettings settings) throws IOException, InterruptedException {
        if (settings.stringValue(Label.VOLUME_FLUSH).isEmpty()) {
            return;
        }
        try (ScratchDirectory work = ScratchDirectory.createIn(root, commands)) {
            commands.flush(data, settings.stringValue(Label.VOLUME_FLUSH), work.pidFile());
        } catch (IOException failed) {
            throw new CopyRefusedException(String.valueOf(failed.getMessage()));
        }
    }

    /// Runs an action while all containers that use the volumes are paused. Only one pause happens at a time, and
    /// [#recover] ends the pause of a killed daemon.
    public Pause runWhileFrozen(List<Path> data, Pause.Action work) throws IOException, InterruptedException {
        return users.runWhileFrozen(data, work);
    }

    /// Backs up several volumes at the same point in time, and then deletes old snapshots according to each
    /// volume's retention rules. Keeps all snapshots if any volume has shrunk suspiciously.
    ///
    /// @param mayPause whether the leader currently allows pausing the containers; the call waits for that
    ///     permission
    /// @return the results, in the order of `parts`
    public List<BackupResult> backUp(List<Part> parts, BooleanSupplier mayPause)
            throws IOException, InterruptedException {
        try (var open = new ScratchDirectory.ResourceStack()) {
            List<PreparedPart> pieces = new ArrayList<>();
            for (Part part : parts) {
                // First, so that a wrong password pauses nothing.
                var series = new RepositorySeries(parseRepository(part.order().repository()), setup);
                pieces.add(new PreparedPart(
                        part,
                        chooseMethod(part),
                        open.add(runWithResticPermit(() -> series.openForWriting(
                                tag(part.name()), part.order().author()))),
                        open.add(ScratchDirectory.createIn(root, commands))));
            }
            capture(pieces, mayPause);
            List<BackupResult> saved = new ArrayList<>();
            boolean isShrunken = false;
            for (PreparedPart piece : pieces) {
                saved.add(save(piece, parts));
                long plausibleBytes = piece.part().order().plausibleBytes();
                isShrunken |= Volume.Size.isShrunken(saved.getLast().sizeBytes(), plausibleBytes);
            }
            boolean isVerified = parts.stream()
                    .anyMatch(part -> part.settings().verification().isPresent());
            // The good snapshots of a shrunken volume can only be restored with those of its companions.
            for (int at = 0; !isShrunken && at < pieces.size(); at++) {
                saved.set(at, applyRetention(pieces.get(at), saved.get(at), isVerified));
            }
            return saved;
        }
    }

    /// An operation that runs restic, and so counts against the limit of concurrent processes.
    private interface ResticCall<T> {
        /// Runs the restic operation, and returns the result.
        T run() throws IOException, InterruptedException;
    }

    /// Runs a restic call, after waiting until the limit of concurrent restic processes allows the call.
    private <T> T runWithResticPermit(ResticCall<T> call) throws IOException, InterruptedException {
        resticPermits.acquire();
        try {
            return call.run();
        } finally {
            resticPermits.release();
        }
    }

    /// Returns how a volume's backup is made consistent. Without a label, uses a btrfs snapshot if possible, and
    /// otherwise pauses the containers.
    private static Method chooseMethod(Part part) throws IOException {
        boolean isSubvolume = Subvolumes.isSubvolume(part.data());
        Method method = part.settings().method().orElse(isSubvolume ? Method.SNAPSHOT : Method.PAUSE);
        if (method == Method.SNAPSHOT && !isSubvolume) {
            throw new IOException(
                    "the volume is no subvolume of btrfs: set its label io.panal.backup.by to pause or dump");
        }
        return method;
    }

    /// Makes consistent local copies or btrfs snapshots of the volumes. The containers are paused only for the
    /// last local copy pass, never for the upload.
    private void capture(List<PreparedPart> pieces, BooleanSupplier mayPause) throws IOException, InterruptedException {
        List<PreparedPart> capturedParts = pieces.stream()
                .filter(piece -> piece.method() == Method.PAUSE || piece.method() == Method.SNAPSHOT)
                .toList();
        if (capturedParts.isEmpty()) {
            return;
        }
        localCopyLock.lockInterruptibly();
        try (var open = new ScratchDirectory.ResourceStack()) {
            List<Pause.Action> finalSteps = new ArrayList<>();
            for (PreparedPart piece : capturedParts) {
                Path work = piece.work().path();
                if (piece.method() == Method.SNAPSHOT) {
                    finalSteps.add(() -> Subvolumes.snapshot(piece.part().data(), work.resolve(DATA)));
                } else {
                    // A first copy from before a long wait would make the pause long.
                    awaitReleasingLock(mayPause);
                    VolumeSender sender =
                            open.add(sender(piece.part().data(), piece.part().settings(), work.resolve("scratch")));
                    sender.copyTo(Pass.FIRST, work);
                    finalSteps.add(() -> sender.copyTo(Pass.LAST, work));
                }
            }
            Pause.Action allFinalSteps = () -> {
                for (Pause.Action finalStep : finalSteps) {
                    finalStep.run();
                }
            };
            if (capturedParts.size() == 1 && capturedParts.getFirst().method() == Method.SNAPSHOT) {
                allFinalSteps.run();
            } else {
                awaitReleasingLock(mayPause);
                Pause pause = runWhileFrozen(
                        capturedParts.stream().map(piece -> piece.part().data()).toList(), allFinalSteps);
                LOG.log(INFO, () -> "containers were paused for a backup took=" + pause.length());
                if (pause.isDisturbed()) {
                    throw new IOException(
                            "a container of the volume started or stopped during the pause, so no backup was made: try again");
                }
            }
        } catch (CopyRefusedException refused) {
            throw new IOException(
                    "a backup by pause makes a second copy on the volume's node, which failed: %s. A dump needs less room"
                            .formatted(refused.getMessage()),
                    refused);
        } finally {
            localCopyLock.unlock();
        }
    }

    /// Polls until a condition is true, and releases [#localCopyLock] while waiting, so that other volumes can be
    /// copied.
    private void awaitReleasingLock(BooleanSupplier condition) throws InterruptedException {
        var unlocked = localCopyLock.newCondition();
        while (!condition.getAsBoolean()) {
            boolean _ = unlocked.await(200, TimeUnit.MILLISECONDS);
        }
    }

    /// Uploads one volume as a tagged restic snapshot, and deletes the temporary files.
    ///
    /// @param all the volumes of the same backup run, which the tags list
    private BackupResult save(PreparedPart piece, List<Part> all) throws IOException, InterruptedException {
        Part part = piece.part();
        Path source = prepareSource(piece);
        long sizeBytes = FileTrees.sizeBytes(source);
        List<String> tags = new ArrayList<>(List.of(
                tag(part.name()),
                Backup.AUTHOR_TAG + part.order().author(),
                Backup.RUN_TAG + part.order().run(),
                Backup.METHOD_TAG + piece.method().name().toLowerCase(Locale.ROOT),
                VolumeRetention.RECORDS_CHECKS_TAG,
                Backup.BYTES_TAG + sizeBytes));
        all.stream()
                .filter(other -> !other.equals(part))
                .forEach(other -> tags.add(Backup.COMPANION_TAG + other.name()));
        tags.addAll(part.order().tags());
        try (ScratchDirectory _ = piece.work()) {
            return new BackupResult(
                    runWithResticPermit(() -> piece.restic().save(source, tags, piece.method() == Method.LIVE)),
                    "",
                    sizeBytes);
        }
    }

    /// Returns the path that restic reads for a volume: a new dump, or a read-only mount of the local copy or the
    /// live data.
    private Path prepareSource(PreparedPart piece) throws IOException, InterruptedException {
        Path data = piece.part().data();
        ScratchDirectory work = piece.work();
        Optional<String> nested = piece.method() == Method.SNAPSHOT ? Subvolumes.findNested(data) : Optional.empty();
        if (nested.isPresent()) {
            throw new IOException(
                    "a snapshot would lack the subvolume %s inside the volume: make it a directory, or back up by dump"
                            .formatted(nested.get()));
        }
        return switch (piece.method()) {
            case DUMP -> {
                commands.dump(
                        data,
                        piece.part().settings().stringValue(Label.BACKUP_DUMP),
                        work.path().resolve(DUMP),
                        work.pidFile());
                yield work.path().resolve(DUMP);
            }
            case PAUSE, SNAPSHOT -> work.mountConfined(work.path().resolve(DATA), "ro");
            case LIVE -> work.mountConfined(data, "ro");
        };
    }

    /// Applies the retention rules to a volume's snapshots, unless the new snapshot is empty. Empty snapshots must
    /// not displace good snapshots.
    ///
    /// @param isVerified whether any volume of the run has a schedule of checks
    private BackupResult applyRetention(PreparedPart piece, BackupResult saved, boolean isVerified)
            throws IOException, InterruptedException {
        var retention = new VolumeRetention(
                piece.restic(), piece.part().name(), piece.part().order(), isVerified);
        return saved.sizeBytes() == 0 ? saved : runWithResticPermit(() -> saved.applyRetention(retention::apply));
    }
}
