package io.panal.node.engine.cluster;

import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.reason.KeeperText;
import io.panal.api.reason.RequestText;
import io.panal.api.volume.Repositories;
import io.panal.containers.specification.Volumes;
import io.panal.core.access.Deployer;
import io.panal.core.access.Stacks;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.store.View;
import io.panal.core.volume.StackTags;
import io.panal.core.volume.VolumeClaims;
import io.panal.http.HttpRefusal;
import io.panal.node.swarm.Swarm;
import io.panal.volumes.backup.Backup;
import io.panal.volumes.backup.BackupListing;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.keeper.VolumeInquiries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Lists the backup snapshots of volumes, and selects the snapshots for a restore.
///
/// Any node that once had a volume can write snapshots with arbitrary timestamps. A restore therefore uses the
/// snapshot recorded in the Raft log.
///
/// @param requestedSecret the name of the repository's secret; empty to use the volume's labels
/// @param reader the node that reads a directory repository; if empty, the volume's node, or else this node
/// @param deployer the user who asks, and gets only the snapshots of the user's stacks; empty for an administrator
record VolumeSnapshots(
        Swarm swarm,
        View view,
        Restic.Setup setup,
        String requestedSecret,
        Optional<Node> reader,
        Optional<Deployer> deployer) {
    /// The keyword that a user gives in place of a snapshot ID to restore this swarm's newest backup, even if the
    /// cluster state has no record of that backup.
    static final String LATEST = "latest";

    /// The backup snapshot selected for a restore.
    ///
    /// @param newer a more recent snapshot in the repository, of which the cluster state has no record; empty if
    ///     there is none
    /// @param warning a message about snapshots that cannot be read; empty if there is none
    record Choice(Backup backup, Optional<Backup> newer, String warning) {}

    /// Returns the name of the secret that defines a volume's backup repository.
    String secretName(String volume) throws HttpRefusal {
        return secret(volume).spec().name();
    }

    /// Returns the secret that defines the backup repository of the named volume.
    Secret secret(String name) throws HttpRefusal {
        if (!Volumes.isValidName(name)) {
            throw new HttpRefusal(400, RequestText.NO_VOLUME_NAME.format(name));
        }
        if (deployer.isPresent()) {
            requireUsable(name, deployer.get());
        }
        Map<String, String> labels =
                view.volumeNamed(name).map(Volume::labels).orElseGet(() -> VolumeClaims.labels(name, view));
        String secret = requestedSecret.isEmpty() ? VolumeSettings.of(labels).repository() : requestedSecret;
        if (secret.isEmpty()) {
            throw new HttpRefusal(400, RequestText.VOLUME_NAMES_NO_REPOSITORY.format(name));
        }
        return view.repositoryNamed(secret, labels)
                .orElseThrow(() -> new HttpRefusal(404, BackupRuns.missingRepositoryMessage(secret)));
    }

    /// Fails with 404 unless the deployer sees the volume, and with 403 unless the deployer may change it.
    private void requireUsable(String name, Deployer user) throws HttpRefusal {
        Volume volume = view.volumeNamed(name)
                .filter(found -> user.user().rights().canView(Stacks.of(found, view)))
                .orElseThrow(() -> new HttpRefusal(404, "volume %s not found".formatted(name)));
        Optional<String> refusal = user.refusalToUse(volume);
        if (refusal.isPresent()) {
            throw new HttpRefusal(403, refusal.get());
        }
    }

    /// Returns the snapshots of the named volume, oldest first, with the verdicts of their checks.
    BackupListing list(String name) throws IOException, InterruptedException {
        BackupListing stored = read(name);
        return view.volumeNamed(name)
                .map(volume -> new BackupListing(
                        CheckVerdicts.addRecorded(stored.backups(), volume.backups()).stream()
                                .filter(backup -> isVisible(backup, volume))
                                .toList(),
                        stored.unreadable()))
                .orElse(stored);
    }

    /// Returns whether the caller may see a snapshot. Another swarm's stack of the same name has other deployers.
    private boolean isVisible(Backup backup, Volume volume) {
        return deployer.isEmpty() || (isOwn(backup) && StackTags.isOfStack(volume, backup.tags(), backup.time()));
    }

    /// Reads the snapshots of the named volume. A directory repository is read on the node that has the directory.
    private BackupListing read(String name) throws IOException, InterruptedException {
        Secret secret = secret(name);
        Optional<Volume> volume = view.volumeNamed(name);
        boolean isDirectory = Repository.of(secret).isDirectory();
        Optional<Node> node = reader.or(() -> volume.flatMap(Volume::owner).flatMap(view.nodes()::find));
        var question = new VolumeInquiries.Snapshots(name, secret.spec().name(), Repositories.ofVolume(secret, name));
        if (node.isEmpty() || !isDirectory) {
            return question.read(setup);
        }
        if (node.get().isDown()) {
            // All nodes may mount the directory from a server.
            if (Files.isDirectory(Path.of(Repositories.location(secret).orElseThrow(), Repositories.pathOf(name)))) {
                return question.read(setup);
            }
            throw new HttpRefusal(
                    409, KeeperText.REPOSITORY_NODE_DOWN.format(node.get().hostname(), name));
        }
        VolumeInquiries.Response response = swarm.queryVolume(node.get().id(), question);
        if (!response.error().isEmpty()) {
            throw new IOException(response.error());
        }
        return new BackupListing(response.backups(), response.unreadable());
    }

    /// Returns the identifier with which this swarm tags snapshots.
    String author() {
        return view.cluster().map(Repositories::author).orElse("");
    }

    /// Returns whether a backup snapshot was made by this swarm, or by an earlier swarm from which this swarm was
    /// restored.
    private boolean isOwn(Backup backup) {
        return Repositories.isAncestor(backup.author(), author());
    }

    /// Selects the snapshot from which to restore a volume.
    ///
    /// @param requested a snapshot ID, [#LATEST], or empty for the last successful backup
    /// @throws HttpRefusal if the snapshot is missing, the implicitly selected backup has shrunk or is in doubt
    ///     after a failed check, or an unreadable snapshot may be the one to select
    Choice choose(String name, String requested) throws IOException, InterruptedException {
        BackupListing listing = list(name);
        Choice choice = select(name, requested, listing);
        Optional<String> refusal = explainFailedCheck(name, requested, listing);
        if (refusal.isPresent()) {
            throw new HttpRefusal(409, refusal.get());
        }
        return choice;
    }

    /// Returns why a failed check forbids the restore that [#choose] would select; empty if none does, or if there
    /// is nothing to select.
    Optional<String> explainFailedCheck(String name, String requested, BackupListing listing) {
        if (!requested.isEmpty() && !requested.equals(LATEST)) {
            return Optional.empty();
        }
        List<Backup> all = listing.backups();
        Optional<Volume.Outcome> recorded = requested.isEmpty() ? lastSuccessfulBackup(name) : Optional.empty();
        return (recorded.isPresent() ? Backup.findByIdPrefix(all, recorded.get().result()) : findNewest(all))
                .flatMap(backup -> CheckVerdicts.explainRefusal(name, backup, all));
    }

    /// Returns the newest snapshot of this swarm, or else of the only other swarm.
    private Optional<Backup> findNewest(List<Backup> all) {
        return all.reversed().stream().filter(this::isOwn).findFirst().or(() -> Backup.newest(all));
    }

    /// Selects a snapshot as [#choose] does, whatever the checks say.
    private Choice select(String name, String requested, BackupListing listing) throws HttpRefusal {
        List<Backup> all = listing.backups();
        Optional<String> recorded = lastSuccessfulBackup(name).map(Volume.Outcome::result);
        String id = requested.isEmpty() ? recorded.orElse("") : requested;
        if (!listing.isComplete() && Backup.findByIdPrefix(all, id).isEmpty()) {
            throw new HttpRefusal(
                    409, RequestText.SNAPSHOT_UNREADABLE.format(String.join(", ", listing.unreadable()), name));
        }
        if (!requested.isEmpty() && !requested.equals(LATEST)) {
            return new Choice(
                    Backup.findByIdPrefix(all, requested)
                            .orElseThrow(
                                    () -> new HttpRefusal(404, RequestText.NO_SUCH_SNAPSHOT.format(requested, name))),
                    Optional.empty(),
                    listing.warning());
        }
        Optional<Backup> newest = findNewest(all);
        if (requested.isEmpty() && recorded.isPresent()) {
            rejectIfShrunk(name, name);
            Backup backup = Backup.findByIdPrefix(all, recorded.get())
                    .orElseThrow(() -> new HttpRefusal(
                            404,
                            "the repository lacks snapshot %1$.8s, the last good backup of volume %2$s; a directory stays on the node that made the backup. Give that node with --node, or name one of `panal volume snapshots %2$s`"
                                    .formatted(recorded.get(), name)));
            for (String other : VolumeClaims.group(name, view).names()) {
                if (backup.companions().contains(other)) {
                    rejectIfShrunk(other, name);
                }
            }
            return new Choice(backup, newest.filter(other -> other.time().isAfter(backup.time())), listing.warning());
        }
        return new Choice(
                newest.orElseThrow(() -> new HttpRefusal(
                        404,
                        (all.isEmpty()
                                        ? "the repository has no snapshot of volume %s: check its name, and the secret"
                                        : "several other swarms have saved volume %1$s: name one of `panal volume snapshots %1$s`")
                                .formatted(name))),
                Optional.empty(),
                "");
    }

    private Optional<Volume.Outcome> lastSuccessfulBackup(String name) {
        return view.volumeNamed(name).flatMap(volume -> volume.backups().lastGood());
    }

    /// Prevents a restore from defaulting to a volume's latest backup if that backup has shrunk in size. Fails
    /// with 409, so that the user must select a snapshot explicitly.
    private void rejectIfShrunk(String name, String requestedVolume) throws HttpRefusal {
        if (lastSuccessfulBackup(name)
                .flatMap(Volume.Outcome::size)
                .filter(size -> Volume.Size.isShrunken(size.bytes(), size.formerBytes()))
                .isPresent()) {
            throw new HttpRefusal(409, RequestText.LAST_BACKUP_HAS_SHRUNK.format(name, requestedVolume));
        }
    }

    /// Returns the IDs of the snapshots of related volumes that were taken together with the given snapshot, by
    /// volume name.
    ///
    /// @throws HttpRefusal if a related volume has no snapshot of the same moment
    Map<String, String> companions(String name, Backup backup) throws IOException, InterruptedException {
        Set<String> others = new TreeSet<>(backup.companions());
        if (!backup.method().equals("dump")) {
            others.addAll(VolumeClaims.savedTogether(name, view));
        }
        others.remove(name);
        Map<String, String> found = new TreeMap<>();
        for (String other : others) {
            // A node writes the tags, so they must not lead to the volumes of other services.
            boolean isRelated = view.mounts().usersOf(other).isEmpty()
                    ? view.mounts().usersOf(name).isEmpty()
                    : VolumeClaims.group(name, view).names().contains(other);
            if (isRelated) {
                Optional<Backup> same = backup.companions().contains(other)
                        ? forCompanion(name, other).list(other).backups().stream()
                                .filter(backup::isFromSameRun)
                                .findFirst()
                        : Optional.empty();
                found.put(
                        other,
                        same.orElseThrow(() ->
                                        new HttpRefusal(409, RequestText.COMPANION_LACKS_SNAPSHOT.format(name, other)))
                                .id());
            }
        }
        return found;
    }

    /// Returns access to the backups of the volume `other`, which is restored together with the volume `name`.
    /// Uses the repository of `name` unless `other` has a repository label.
    private VolumeSnapshots forCompanion(String name, String other) throws HttpRefusal {
        boolean hasOwn = view.volumeNamed(other)
                .filter(volume -> !VolumeSettings.of(volume).repository().isEmpty())
                .isPresent();
        return hasOwn ? this : new VolumeSnapshots(swarm, view, setup, secretName(name), reader, deployer);
    }
}
