package io.panal.volumes.backup;

import io.panal.api.text.Sizes;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.specification.Subvolumes;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.time.Deadline;
import io.panal.volumes.transfer.DiskSpacePolicy;
import io.panal.volumes.transfer.Progress;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Restores backups on this node, to replace a volume or to verify the backups in temporary containers. A thread
/// interrupt cancels a call.
public final class VolumeRestores {
    /// The name of the directory with a volume's files, on disk and in a snapshot.
    private static final String DATA = VolumeBackups.DATA;
    /// The name of the database dump file in a snapshot, and of that backup method.
    private static final String DUMP = VolumeBackups.DUMP;

    /// The time for which a restore test retries failures after starting a required service. That service may have
    /// no health check, or may be healthy before listening.
    private static final Duration DEPENDENCY_STARTUP_GRACE = Duration.ofSeconds(45);

    /// This node's container runtime.
    private final Containers containers;
    /// Runs a volume's load and check commands in containers.
    private final VolumeCommands commands;
    /// The working directory for temporarily restored data, on the volumes' file system.
    private final Path root;
    /// The executable, key directory and timeouts for running restic.
    private final Restic.Setup setup;
    /// Starts temporary, isolated containers on restored data.
    private final BackupTrials trials;

    VolumeRestores(Containers containers, VolumeCommands commands, Path root, Restic.Setup setup, BackupTrials trials) {
        this.containers = containers;
        this.commands = commands;
        this.root = root;
        this.setup = setup;
        this.trials = trials;
    }

    /// Restores a snapshot to `_data` in `staging`, verified and synced to disk. A dump is loaded in an isolated
    /// trial container, so that no client sees a half-loaded database.
    ///
    /// @param loader the services and the command that load a dump; may be empty for other snapshots
    public void restore(
            VolumeOrder.FromBackup source, Optional<VolumeOrder.Trial> loader, Path staging, Progress progress)
            throws IOException, InterruptedException {
        RepositorySeries.LocatedBackup found = find(source);
        if (isDump(found.backup()) && loader.isEmpty()) {
            throw missingLoaderError(found.backup());
        }
        unpack(found, staging, progress);
        if (isDump(found.backup())) {
            load(loader.orElseThrow(), staging);
        }
        try (OpenFile directory = OpenFile.directory(staging)) {
            directory.syncFileSystem();
        }
    }

    /// Returns whether the snapshot contains a database dump in place of the volume's files.
    private static boolean isDump(Backup backup) {
        return backup.method().equals(DUMP);
    }

    /// Returns the error for a database dump that cannot be restored because no service defines a load command.
    private static IOException missingLoaderError(Backup backup) {
        return new IOException(
                "snapshot %s is a dump: first deploy a service whose volume has the label io.panal.backup.load, with the command that reads it"
                        .formatted(backup.shortId()));
    }

    /// Loads the restored dump in `staging` into the data directory through a temporary container, and then
    /// deletes the dump.
    private void load(VolumeOrder.Trial loader, Path staging) throws IOException, InterruptedException {
        Path data = staging.resolve(DATA);
        try (ScratchDirectory work = ScratchDirectory.createIn(root, commands);
                BackupTrials.OpenTrial trial = trials.open(loader.services())) {
            new TrialRun(work, trial, Map.of(loader.volume(), data))
                    .start(loader.services())
                    .load(data, loader.load(), staging.resolve(DUMP));
            List<String> others = trial.stop();
            if (!others.isEmpty() && !loader.isAlone()) {
                throw new IOException(
                        "while it loaded the dump, the service also wrote to its volume at %s, which a dump does not replace: restore with --only if the data does not need these files; otherwise back up by pause"
                                .formatted(String.join(", ", others)));
            }
        }
        Files.delete(staging.resolve(DUMP));
    }

    /// Verifies the backups of a single run: restores the snapshots beside their volumes, starts the services on
    /// that data in isolation, runs the check, and removes everything again. Records the result in the
    /// repositories.
    ///
    /// @return a warning, such as the dependencies that the trial lacked; empty if none
    /// @throws InconclusiveCheckException if the backups could not be tried
    /// @throws IOException with the reason, if the backups are unusable
    public String verify(List<VolumeOrder.Check> checks) throws IOException, InterruptedException {
        Map<VolumeOrder.Check, RepositorySeries.LocatedBackup> snapshots = new LinkedHashMap<>();
        try {
            for (VolumeOrder.Check check : checks) {
                snapshots.put(check, find(check.source()));
            }
        } catch (IOException unreachable) {
            throw new InconclusiveCheckException(unreachable);
        }
        List<String> warnings;
        try {
            warnings = runTrial(checks, snapshots);
        } catch (InconclusiveCheckException untried) {
            throw untried;
        } catch (IOException failed) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InconclusiveCheckException(failed);
            }
            // If the repository takes no record now, the next backup stores the result that the leader has.
            Optional<String> _ = recordResult(snapshots, false);
            throw failed;
        }
        return Stream.concat(warnings.stream(), recordResult(snapshots, true).stream())
                .collect(Collectors.joining("; "));
    }

    /// Stores the result of a check in this swarm's repository of each volume.
    ///
    /// @return a warning if a repository did not take the record
    private Optional<String> recordResult(
            Map<VolumeOrder.Check, RepositorySeries.LocatedBackup> snapshots, boolean hasPassed)
            throws InterruptedException {
        Optional<String> warning = Optional.empty();
        for (var entry : snapshots.entrySet()) {
            Backup checked = entry.getValue().backup();
            try (Restic restic = openForRecord(entry.getKey(), entry.getValue())) {
                restic.saveRecord(CheckRecord.of(checked, Instant.now(), hasPassed)
                        .toTags(entry.getKey().source().volume(), checked.author()));
            } catch (IOException failed) {
                warning = Optional.of("the repository has no record of this check, because " + failed.getMessage());
            }
        }
        return warning;
    }

    /// Opens the repository for the record of a check. A drill that checks another swarm's snapshot writes to its
    /// own repository.
    private Restic openForRecord(VolumeOrder.Check check, RepositorySeries.LocatedBackup checked)
            throws IOException, InterruptedException {
        // A leader of release 0.4.0 sends no author.
        return check.author().isEmpty()
                        || check.author().equals(checked.backup().author())
                ? new Restic(checked.repository(), setup)
                : new RepositorySeries(
                                VolumeBackups.parseRepository(check.source().repository()), setup)
                        .openForWriting(VolumeBackups.tag(check.source().volume()), check.author());
    }

    /// Runs the services and the check on the restored snapshots, and returns what the trial lacked.
    private List<String> runTrial(
            List<VolumeOrder.Check> checks, Map<VolumeOrder.Check, RepositorySeries.LocatedBackup> snapshots)
            throws IOException, InterruptedException {
        VolumeOrder.Check mainCheck = checks.stream()
                .filter(check -> !check.trial().services().isEmpty())
                .findFirst()
                .orElseThrow(
                        () -> new InconclusiveCheckException(
                                "no service may run the check: give the labels io.panal.backup.load and .check to the same service, and try again"));
        List<Assignment> services = checks.stream()
                .flatMap(check -> check.trial().services().stream())
                .distinct()
                .toList();
        List<VolumeOrder.Partner> partners = checks.stream()
                .flatMap(check -> check.partners().stream())
                .filter(partner -> !services.contains(partner.service()))
                .toList();
        List<String> gaps = new ArrayList<>(
                checks.stream().flatMap(check -> check.gaps().stream()).toList());
        try (ScratchDirectory work = ScratchDirectory.createIn(root, commands);
                BackupTrials.OpenTrial trial = trials.open(
                        Stream.concat(services.stream(), partners.stream().map(VolumeOrder.Partner::service))
                                .toList())) {
            var attempt = new TrialRun(work, trial, Map.of());
            for (VolumeOrder.Check check : checks) {
                attempt.restore(
                        new VolumeOrder.Copy(check.source(), check.trial().load()),
                        Objects.requireNonNull(snapshots.get(check)));
            }
            if (FileTrees.sizeBytes(work.path()) == 0) {
                throw new IOException(
                        "the snapshot has no data: check that the service keeps its data where the volume is mounted");
            }
            for (VolumeOrder.Partner partner : partners) {
                attempt.startDependency(partner).ifPresent(gaps::add);
            }
            try {
                TrialSteps steps = attempt.start(services);
                attempt.load(
                        new VolumeOrder.Copy(
                                mainCheck.source(), mainCheck.trial().load()),
                        steps);
                steps.check(attempt.dataOf(mainCheck.source()), mainCheck.command());
            } catch (IOException failed) {
                // The gaps come first: they are the likely cause, and a long text is cut.
                throw gaps.isEmpty() || failed instanceof InconclusiveCheckException
                        ? failed
                        : new IOException(String.join("; ", gaps) + "; then " + failed.getMessage(), failed);
            }
        }
        return gaps;
    }

    /// Runs one test of restored backups: starts the temporary containers, and tracks the directories restored so
    /// far.
    private final class TrialRun {
        /// The temporary directory into which the backups are restored for a test.
        private final ScratchDirectory work;
        /// The isolated environment that runs containers on the restored data.
        private final BackupTrials.OpenTrial trial;
        /// The restored data directories, by volume name.
        private final Map<String, Path> data;
        /// The deadline until which failures are retried, because a required service may still be starting.
        private Deadline startupGrace = Deadline.after(Duration.ZERO);

        TrialRun(ScratchDirectory work, BackupTrials.OpenTrial trial, Map<String, Path> data) {
            this.work = work;
            this.trial = trial;
            this.data = new LinkedHashMap<>(data);
        }

        /// Restores a volume's snapshot into the temporary directory, for the test containers to mount.
        void restore(VolumeOrder.Copy copy, RepositorySeries.LocatedBackup found)
                throws IOException, InterruptedException {
            Path staging = Files.createDirectories(
                    work.path().resolve("of-" + copy.source().volume()));
            unpackForCheck(copy, found, staging);
            data.put(copy.source().volume(), staging.resolve(DATA));
        }

        /// Returns the directory into which the volume's backup was restored.
        Path dataOf(VolumeOrder.FromBackup source) {
            return Objects.requireNonNull(data.get(source.volume()));
        }

        /// Starts an isolated container of each service on the restored data, and returns a handle for loading
        /// dumps and running checks.
        TrialSteps start(List<Assignment> services) throws IOException, InterruptedException {
            List<String> ids = new ArrayList<>();
            for (Assignment service : services) {
                ids.add(trial.start(service, data));
            }
            return new TrialSteps(containers, commands, ids, work.pidFile(), startupGrace);
        }

        /// Runs the volume's load command if the restored backup is a database dump.
        void load(VolumeOrder.Copy copy, TrialSteps steps) throws IOException, InterruptedException {
            Path dump = dataOf(copy.source()).resolveSibling(DUMP);
            if (Files.exists(dump)) {
                steps.load(dataOf(copy.source()), copy.load(), dump);
            }
        }

        /// Starts a dependency of the service whose backup is being verified. The dependency runs on restored
        /// backups too.
        ///
        /// A failure is not fatal, because the check may pass without the dependency.
        ///
        /// @return the reason why the dependency does not run; empty after success
        Optional<String> startDependency(VolumeOrder.Partner partner) throws InterruptedException {
            List<VolumeOrder.Copy> copies = partner.copies().stream()
                    .filter(copy -> !data.containsKey(copy.source().volume()))
                    .distinct()
                    .toList();
            String step = "could not get its backup, which needs a repository that this node reaches too";
            try {
                for (VolumeOrder.Copy copy : copies) {
                    restore(copy, find(copy.source()));
                }
                step = "did not run";
                TrialSteps steps = start(List.of(partner.service()));
                for (VolumeOrder.Copy copy : copies) {
                    load(copy, steps);
                }
                steps.awaitHealth();
                startupGrace = Deadline.after(DEPENDENCY_STARTUP_GRACE);
                return Optional.empty();
            } catch (IOException failed) {
                return Optional.of(
                        "%s %s (%s)".formatted(partner.service().service().name(), step, failed.getMessage()));
            }
        }
    }

    /// Restores a snapshot into `staging` for verification. Throws if disk space is short, or if a dump has no
    /// load command.
    private void unpackForCheck(VolumeOrder.Copy copy, RepositorySeries.LocatedBackup found, Path staging)
            throws IOException, InterruptedException {
        if (isDump(found.backup()) && copy.load().isEmpty()) {
            throw new InconclusiveCheckException(missingLoaderError(found.backup()));
        }
        FileStore disk = Files.getFileStore(staging);
        long needed = found.backup().sizeBytes().orElse(0L) + DiskSpacePolicy.reserveForServices(disk);
        if (needed > disk.getUsableSpace()) {
            throw new InconclusiveCheckException(
                    "the check needs %s on the volume's disk, which has %s free: free some space"
                            .formatted(Sizes.decimal(needed), Sizes.decimal(disk.getUsableSpace())));
        }
        unpack(found, staging, (_, _) -> {});
    }

    /// Looks up the requested snapshot in the volume's restic repositories, and throws if the snapshot is missing.
    private RepositorySeries.LocatedBackup find(VolumeOrder.FromBackup source)
            throws IOException, InterruptedException {
        return new RepositorySeries(VolumeBackups.parseRepository(source.repository()), setup)
                .find(VolumeBackups.tag(source.volume()), source.snapshot());
    }

    /// Restores a snapshot's directory `_data` into `staging`, or a dump beside an empty `_data`, and verifies the
    /// size.
    ///
    /// The snapshot is untrusted, because every node that has had the volume can write any snapshot. So restic
    /// follows no symlink, and only the expected file or directory enters `staging`, whose other names belong to
    /// the daemon.
    private void unpack(RepositorySeries.LocatedBackup found, Path staging, Progress progress)
            throws IOException, InterruptedException {
        Backup backup = found.backup();
        boolean isDump = isDump(backup);
        Path unpacked = staging.resolve("unpacked");
        // restic would leave the files of an earlier attempt in place.
        Subvolumes.delete(unpacked);
        Subvolumes.delete(staging.resolve(DATA));
        FileTrees.delete(staging.resolve(DUMP));
        Subvolumes.create((isDump ? staging : unpacked).resolve(DATA));
        try (var restic = new Restic(found.repository(), setup);
                ScratchDirectory work = ScratchDirectory.createIn(root, commands)) {
            restic.restore(
                    backup,
                    work.mountConfined(Files.createDirectories(unpacked), "rw"),
                    done -> progress.onProgress(done, backup.sizeBytes().orElse(0L)));
        }
        String name = isDump ? DUMP : DATA;
        Path content = unpacked.resolve(name);
        if (isDump
                ? !Files.isRegularFile(content, LinkOption.NOFOLLOW_LINKS)
                : !Files.isDirectory(content, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("snapshot %s has no %s %s, so Panal has not made it: name another snapshot"
                    .formatted(backup.shortId(), isDump ? "file" : "directory", name));
        }
        DurableFile.rename(content, staging.resolve(name));
        Subvolumes.delete(unpacked);
        if (!backup.method().equals("live")
                && !backup.sizeBytes().equals(Optional.of(FileTrees.sizeBytes(staging.resolve(name))))) {
            throw new IOException(
                    "snapshot %s has not the size that was saved: check the repository with restic check, or name another snapshot"
                            .formatted(backup.shortId()));
        }
    }
}
