package io.panal.volumes.backup;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.specification.Subvolumes;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.text.Sizes;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.OpenFile;
import io.panal.volumes.transfer.Progress;
import io.panal.volumes.transfer.Space;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Fetches backups for this node, to replace a volume or to try them. An interrupt cancels a call.
public final class VolumeRestores {
    private static final String DATA = VolumeBackups.DATA;
    private static final String DUMP = VolumeBackups.DUMP;

    private final Containers containers;
    private final VolumeCommands commands;
    private final Path root;
    private final Restic.Setup setup;
    private final Trials trials;

    VolumeRestores(Containers containers, VolumeCommands commands, Path root, Restic.Setup setup, Trials trials) {
        this.containers = containers;
        this.commands = commands;
        this.root = root;
        this.setup = setup;
        this.trials = trials;
    }

    /// Makes `_data` in `staging` from a snapshot, verified and on disk. A dump is loaded by a trial, so that no
    /// client meets a database that is half empty.
    public void restore(
            VolumeOrder.FromBackup source, Optional<VolumeOrder.Trial> loader, Path staging, Progress progress)
            throws IOException, InterruptedException {
        RepositorySeries.Found found = find(source);
        if (isDump(found.backup()) && loader.isEmpty()) {
            throw noLoader(found.backup());
        }
        unpack(found, staging, progress);
        if (isDump(found.backup())) {
            load(loader.orElseThrow(), staging);
        }
        try (OpenFile directory = OpenFile.directory(staging)) {
            directory.syncFileSystem();
        }
    }

    private static boolean isDump(Backup backup) {
        return backup.method().equals(DUMP);
    }

    private static IOException noLoader(Backup backup) {
        return new IOException(
                "snapshot %s is a dump: first deploy a service whose volume has the label io.panal.backup.load, with the command that reads it"
                        .formatted(backup.brief()));
    }

    private void load(VolumeOrder.Trial loader, Path staging) throws IOException, InterruptedException {
        Path data = staging.resolve(DATA);
        try (Workplace work = Workplace.in(root, commands);
                Trials.Running trial = trials.start(loader.services(), Map.of(loader.volume(), data))) {
            new TrialSteps(containers, commands, trial, work.note()).load(data, loader.load(), staging.resolve(DUMP));
            List<String> others = trial.stop();
            if (!others.isEmpty() && !loader.isAlone()) {
                throw new IOException(
                        "while it loaded the dump, the service also wrote to its volume at %s, which a dump does not replace: restore with --only if the data does not need these files; otherwise back up by pause"
                                .formatted(String.join(", ", others)));
            }
        }
        Files.delete(staging.resolve(DUMP));
    }

    /// Restores the backups of one moment beside their volumes, tries them, and removes all again.
    ///
    /// @throws IOException if they are of no use, with the reason
    public void verify(List<VolumeOrder.Check> checks) throws IOException, InterruptedException {
        VolumeOrder.Check tried = checks.stream()
                .filter(check -> !check.trial().services().isEmpty())
                .findFirst()
                .orElseThrow(
                        () -> new IOException(
                                "no service may run the check: give the labels io.panal.backup.load and .check to the same service, and try again"));
        try (Workplace work = Workplace.in(root, commands)) {
            Map<String, Path> data = new LinkedHashMap<>();
            for (VolumeOrder.Check check : checks) {
                Path staging = Files.createDirectory(
                        work.path().resolve("of-" + check.source().volume()));
                unpackBeside(check, staging);
                data.put(check.source().volume(), staging.resolve(DATA));
            }
            if (FileTrees.sizeBytes(work.path()) == 0) {
                throw new IOException(
                        "the snapshot has no data: check that the service keeps its data where the volume is mounted");
            }
            List<Assignment> services = checks.stream()
                    .flatMap(check -> check.trial().services().stream())
                    .distinct()
                    .toList();
            try (Trials.Running trial = trials.start(services, data)) {
                var steps = new TrialSteps(containers, commands, trial, work.note());
                Path first = Objects.requireNonNull(data.get(tried.source().volume()));
                if (Files.exists(first.resolveSibling(DUMP))) {
                    steps.load(first, tried.trial().load(), first.resolveSibling(DUMP));
                }
                steps.check(first, tried.command());
            }
        }
    }

    private void unpackBeside(VolumeOrder.Check check, Path staging) throws IOException, InterruptedException {
        RepositorySeries.Found found = find(check.source());
        if (isDump(found.backup()) && check.trial().load().isEmpty()) {
            throw noLoader(found.backup());
        }
        FileStore disk = Files.getFileStore(staging);
        long needed = found.backup().sizeBytes().orElse(0L) + Space.reserveBeside(disk);
        if (needed > disk.getUsableSpace()) {
            throw new IOException("the check needs %s on the volume's disk, which has %s free: free some space"
                    .formatted(Sizes.decimal(needed), Sizes.decimal(disk.getUsableSpace())));
        }
        unpack(found, staging, (_, _) -> {});
    }

    private RepositorySeries.Found find(VolumeOrder.FromBackup source) throws IOException, InterruptedException {
        if (Workplace.followsLinksEverywhere()) {
            throw new IOException(
                    "a restore needs Linux 5.10 to keep restic inside the volume: choose another node with --node");
        }
        return new RepositorySeries(VolumeBackups.repository(source.repository()), setup)
                .find(VolumeBackups.tag(source.volume()), source.snapshot());
    }

    /// A dump is put beside an empty `_data`.
    ///
    /// Every node that has had the volume can write any snapshot of it. So restic follows no link, and only the
    /// expected file or directory gets into `staging`, whose other names are the daemon's.
    private void unpack(RepositorySeries.Found found, Path staging, Progress progress)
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
                Workplace work = Workplace.in(root, commands)) {
            restic.restore(
                    backup,
                    work.confined(Files.createDirectories(unpacked), "rw"),
                    done -> progress.at(done, backup.sizeBytes().orElse(0L)));
        }
        String name = isDump ? DUMP : DATA;
        Path content = unpacked.resolve(name);
        if (isDump
                ? !Files.isRegularFile(content, LinkOption.NOFOLLOW_LINKS)
                : !Files.isDirectory(content, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("snapshot %s has no %s %s, so Panal has not made it: name another snapshot"
                    .formatted(backup.brief(), isDump ? "file" : "directory", name));
        }
        DurableFile.rename(content, staging.resolve(name));
        Subvolumes.delete(unpacked);
        if (!backup.method().equals("live")
                && !backup.sizeBytes().equals(Optional.of(FileTrees.sizeBytes(staging.resolve(name))))) {
            throw new IOException(
                    "snapshot %s has not the size that was saved: check the repository with restic check, or name another snapshot"
                            .formatted(backup.brief()));
        }
    }
}
