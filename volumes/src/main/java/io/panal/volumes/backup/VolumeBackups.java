package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.containers.lifecycle.Containers;
import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.volume.VolumeSettings;
import io.panal.core.volume.VolumeSettings.Method;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.OpenFile;
import io.panal.kernel.system.SingleUseThread;
import io.panal.volumes.transfer.CopyRefusedException;
import io.panal.volumes.transfer.Pass;
import io.panal.volumes.transfer.Progress;
import io.panal.volumes.transfer.VolumeSender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Backs up this node's volumes, and fetches backups for it. An interrupt cancels a call.
///
/// A snapshot contains either the directory `_data` or the file `dump`.
public final class VolumeBackups {
    private static final System.Logger LOG = System.getLogger(VolumeBackups.class.getName());
    private static final String TAG = "volume=";
    private static final String DATA = "_data";
    private static final String DUMP = "dump";
    private static final String VIEW = "view/" + DATA;
    private static final String UNPACKED = "unpacked";
    private static final String PROCESS = "process";

    private final Path root;
    private final Restic.Setup setup;
    private final VolumeUsers users;
    private final Dumps dumps;
    private final Loads loads = new Loads();

    /// @param root an own directory on the volumes' file system
    public VolumeBackups(Containers containers, Path root, Restic.Setup setup) {
        this.root = root;
        this.setup = setup;
        users = new VolumeUsers(containers, root.resolve("paused"));
        dumps = new Dumps(containers, users);
    }

    /// Thaws the containers that a killed daemon has left frozen, and removes its files. Call it once, at the
    /// start.
    public void recover() {
        try {
            users.thaw();
            setup.clear();
            if (Files.isDirectory(root)) {
                try (Stream<Path> works = Files.list(root)) {
                    for (Path work : works.toList()) {
                        clear(work);
                    }
                }
            }
        } catch (IOException failed) {
            LOG.log(WARNING, () -> "could not clear what a backup has left reason=" + failed.getMessage());
        }
    }

    private Path begin() throws IOException {
        return Files.createTempDirectory(Files.createDirectories(root), "");
    }

    private void clear(Path work) throws IOException {
        boolean _ = SingleUseThread.run(() -> {
            if (Files.isDirectory(work)) {
                dumps.endLeftover(new DurableFile(work.resolve(PROCESS)));
                HostMounts.unmount(work.toRealPath().resolve(VIEW));
            }
            Subvolumes.delete(work);
            return true;
        });
    }

    /// A volume's snapshots, oldest first.
    public static List<Backup> list(Restic restic, String volume) throws IOException, InterruptedException {
        return restic.list(TAG + volume);
    }

    /// Reads the repository of an order.
    ///
    /// @param content of its secret, base 64; empty if that was removed
    public static Repository repository(String content) throws IOException {
        if (content.isEmpty()) {
            throw new IOException("the repository's secret was removed: create it again");
        }
        return Repository.decoded("the backups' secret", content);
    }

    /// Makes a backup, and then deletes those that the settings do not keep.
    ///
    /// @param data the volume's directory `_data`
    public Saved backUp(Path data, Repository repository, VolumeSettings settings)
            throws IOException, InterruptedException {
        if (awaitsLoad(data)) {
            throw new IOException(
                    "the restored dump is not loaded yet: see `panal volume inspect`, and try again later");
        }
        Method method = method(data, settings);
        String tag = TAG + Volumes.nameOf(data);
        try (var restic = new Restic(repository, setup)) {
            // First, so that a wrong password pauses nothing.
            restic.create();
            String snapshot;
            Path work = begin();
            try {
                Path source = switch (method) {
                    case DUMP -> dumped(data, settings.dump(), work);
                    case PAUSE -> confined(copied(data, work), work, "ro");
                    case SNAPSHOT -> confined(snapshot(data, work), work, "ro");
                    case LIVE -> confined(data, work, "ro");
                };
                List<String> tags = List.of(
                        tag,
                        Backup.METHOD + method.name().toLowerCase(Locale.ROOT),
                        Backup.BYTES + FileTrees.sizeBytes(source));
                snapshot = restic.save(source, tags, method == Method.LIVE);
            } finally {
                clear(work);
            }
            return Saved.retaining(restic, snapshot, tag, settings.keep());
        }
    }

    private static Method method(Path data, VolumeSettings settings) throws IOException {
        boolean isSubvolume = Subvolumes.isSubvolume(data);
        Method method = settings.method().orElse(isSubvolume ? Method.SNAPSHOT : Method.PAUSE);
        if (method == Method.SNAPSHOT && !isSubvolume) {
            throw new IOException(
                    "the volume is no subvolume of btrfs: set its label io.panal.backup.by to pause or dump");
        }
        if (method == Method.LIVE && followsLinksEverywhere()) {
            throw new IOException(
                    "a live backup needs Linux 5.10 to keep restic inside the volume: set the label io.panal.backup.by to pause or dump");
        }
        return method;
    }

    /// Linux before 5.10 passes over `nosymfollow`.
    private static boolean followsLinksEverywhere() {
        return System.getProperty("os.version").matches("5\\.\\d\\..*");
    }

    private Path dumped(Path data, String command, Path work) throws IOException, InterruptedException {
        dumps.dump(data, command, work.resolve(DUMP), new DurableFile(work.resolve(PROCESS)));
        return work.resolve(DUMP);
    }

    /// The containers rest only for the last local copy, never for the repository.
    private Path copied(Path data, Path work) throws IOException, InterruptedException {
        Path copy = work.resolve("copy");
        try (var sender = new VolumeSender(data, work.resolve("scratch"))) {
            sender.copyTo(Pass.FIRST, copy);
            users.whileFrozen(data, () -> sender.copyTo(Pass.LAST, copy));
        } catch (CopyRefusedException refused) {
            throw new IOException(
                    "a backup by pause makes a second copy on the volume's node, which failed: " + refused.getMessage(),
                    refused);
        }
        return copy.resolve(DATA);
    }

    private static Path snapshot(Path data, Path work) throws IOException {
        Subvolumes.snapshot(data, work.resolve("snapshot"));
        Optional<String> nested = Subvolumes.nested(data);
        if (nested.isPresent()) {
            throw new IOException(
                    "a snapshot would lack the subvolume %s inside the volume: make it a directory, or back up by dump"
                            .formatted(nested.get()));
        }
        return work.resolve("snapshot");
    }

    /// Shows a tree in a mount where the kernel follows no link and opens no device. restic goes by paths, so a
    /// container could otherwise swap in a link to the host's files, and find them in its volume after a restore.
    ///
    /// @param access `ro` or `rw`
    private static Path confined(Path tree, Path work, String access) throws IOException {
        Path view = Files.createDirectories(work.resolve(VIEW)).toRealPath();
        HostMounts.mount("none", tree.toString(), view, List.of("bind", access, "nodev", "nosymfollow"));
        return view;
    }

    /// Makes `_data` in `staging` from a snapshot, verified and on disk. A dump is put beside an empty `_data`.
    ///
    /// @param settings of the volume that gets the data
    public void restore(VolumeOrder.FromBackup source, VolumeSettings settings, Path staging, Progress progress)
            throws IOException, InterruptedException {
        if (followsLinksEverywhere()) {
            throw new IOException(
                    "a restore needs Linux 5.10 to keep restic inside the volume: choose another node with --node");
        }
        Repository repository = repository(source.repository());
        String volume = source.volume();
        String snapshot = source.snapshot();
        try (var restic = new Restic(repository, setup)) {
            Backup backup = Backup.among(list(restic, volume), snapshot)
                    .orElseThrow(() ->
                            new IOException("%s has no snapshot %s of volume %s: see `panal volume snapshots %3$s`"
                                    .formatted(repository, snapshot, volume)));
            boolean isDump = backup.method().equals(DUMP);
            if (isDump && settings.load().isEmpty()) {
                throw new IOException(
                        "snapshot %s is a dump: first deploy a service whose volume has the label io.panal.backup.load, with the command that reads it"
                                .formatted(backup.id()));
            }
            unpack(restic, backup, isDump, staging, progress);
            long size = FileTrees.sizeBytes(staging.resolve(isDump ? DUMP : DATA));
            if (!backup.method().equals("live") && !backup.sizeBytes().equals(Optional.of(size))) {
                throw new IOException(
                        "snapshot %s has not the size that was saved: check the repository with restic check, or name another snapshot"
                                .formatted(backup.id()));
            }
        }
        try (OpenFile directory = OpenFile.directory(staging)) {
            directory.syncFileSystem();
        }
    }

    /// Every node that has made a backup can write any snapshot. So restic follows no link of it, and only the
    /// expected file or directory gets into `staging`, whose other names are the daemon's.
    private void unpack(Restic restic, Backup backup, boolean isDump, Path staging, Progress progress)
            throws IOException, InterruptedException {
        Path unpacked = staging.resolve(UNPACKED);
        // restic would leave the files of an earlier attempt in place.
        Subvolumes.delete(unpacked);
        Subvolumes.delete(staging.resolve(DATA));
        FileTrees.delete(staging.resolve(DUMP));
        Subvolumes.create((isDump ? staging : unpacked).resolve(DATA));
        Path work = begin();
        try {
            restic.restore(
                    backup,
                    confined(Files.createDirectories(unpacked), work, "rw"),
                    done -> progress.at(done, backup.sizeBytes().orElse(0L)));
        } finally {
            clear(work);
        }
        String name = isDump ? DUMP : DATA;
        Path found = unpacked.resolve(name);
        if (isDump
                ? !Files.isRegularFile(found, LinkOption.NOFOLLOW_LINKS)
                : !Files.isDirectory(found, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("snapshot %s has no %s %s, so Panal has not made it: name another snapshot"
                    .formatted(backup.id(), isDump ? "file" : "directory", name));
        }
        DurableFile.rename(found, staging.resolve(name));
        Subvolumes.delete(unpacked);
    }

    /// Whether a restored dump waits beside a volume's directory `_data`.
    private static boolean awaitsLoad(Path data) {
        return Files.exists(data.resolveSibling(DUMP), LinkOption.NOFOLLOW_LINKS);
    }

    /// Begins to load a restored dump, if one waits. Does not block.
    ///
    /// @param changed called when this is to be called again
    /// @return what must still happen before the volume is whole; empty if nothing
    public String notice(Path data, Map<String, String> labels, Runnable changed) {
        return awaitsLoad(data) ? loads.pursue(data, () -> load(data, VolumeSettings.orNone(labels)), changed) : "";
    }

    /// Feeds a restored dump to the volume's `load` command, and deletes it if that succeeds.
    public void load(Path data, VolumeSettings settings) throws IOException, InterruptedException {
        if (!awaitsLoad(data)) {
            return;
        }
        if (settings.load().isEmpty()) {
            throw new IOException("the volume has no label io.panal.backup.load: add it");
        }
        Path work = begin();
        try {
            dumps.load(data, settings.load(), data.resolveSibling(DUMP), new DurableFile(work.resolve(PROCESS)));
        } finally {
            clear(work);
        }
        // What the command wrote must be on disk before the dump is gone.
        try (OpenFile directory = OpenFile.directory(data)) {
            directory.syncFileSystem();
        }
        new DurableFile(data.resolveSibling(DUMP)).remove();
    }
}
