package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.INFO;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Volume;
import io.panal.api.reason.KeeperText;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.specification.StorageSurvey;
import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.VolumeCustody;
import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.MountTable;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.system.WriteProbe;
import io.panal.volumes.transfer.DiskSpacePolicy;
import io.panal.volumes.transfer.InheritedCopy;
import io.panal.volumes.transfer.StandbyCopy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Manages the copies of pinned volumes on this node's disk. Each change is atomic, even across a power failure.
///
/// Beside a volume's files, the file `claim` records the swarm's volume ID and the ownership epoch. Under the
/// parent of all volumes, `.incoming` holds the copies of transfers, and `.removed` names the volumes that users
/// have removed.
public final class VolumeCopies {
    private static final System.Logger LOG = System.getLogger(VolumeCopies.class.getName());
    /// The time for which a moved volume's old copy, and a transfer's unused complete copy, are kept.
    private static final Duration RETENTION = Duration.ofDays(1);
    /// Formats the UTC time in the name of a retired volume copy, such as `NAME.moved-TIME`.
    static final DateTimeFormatter NAME_TIMESTAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
    /// The name of the file with the time at which a moved volume's old copy is deleted.
    private static final String EXPIRY_FILE = "expiry";
    /// The name of the file that marks a staged volume copy as verified and synced to disk.
    private static final String COMPLETE_MARKER = "whole";
    /// The directory whose state files record the last replication pass of each standby (replica of another node's
    /// volumes). The replicas' data is in `.incoming`.
    private static final String STANDBYS_DIRECTORY = ".standbys";

    /// The name of the file that records that a volume once had files, for detecting vanished data. Holds the
    /// inode number of the data directory.
    private static final String FILLED_MARKER = "filled";

    /// The directory beside a standby's `_data` in which [#saveDiscardedWrites] builds its clone.
    private static final String CLONE_DIRECTORY = "clone";

    /// This host's store of local volumes.
    private final Volumes volumes;
    /// Creates and removes volumes, and lists the daemon's containers.
    private final KeeperHost host;
    /// The ID of this node.
    private final Id<Node> node;

    /// The on-disk record that identifies a local volume as this node's copy of a swarm volume.
    ///
    /// The record is valid only under this volume name and on this node. A host that rejoins the swarm counts as
    /// another node.
    ///
    /// @param epoch the number of the ownership period to which the copy belongs
    record Claim(Id<Node> node, Id<Volume> volume, String name, long epoch) {}

    /// The scheduled deletion of the old copy that a moved volume leaves behind. The record is written before the
    /// copy is renamed to `name`, and so takes effect only after the rename.
    private record Expiry(String name, Instant at) {}

    /// Creates the accessor for the copies in the host's volume store.
    ///
    /// @param node the ID of this node
    VolumeCopies(KeeperHost host, Id<Node> node) {
        this.volumes = host.volumes();
        this.host = host;
        this.node = node;
    }

    /// Lets containers use all volumes again after this node has left the swarm. Removes the marker files that
    /// block the use of a volume during a move or replacement.
    public static void thawAll(Volumes volumes) throws IOException {
        for (String name : names(volumes.root())) {
            new DurableFile(Volumes.frozenMark(volumes.root().resolve(name).resolve("_data"))).remove();
        }
    }

    /// Returns the sorted names of a directory's entries, without dot files; empty if the directory is missing.
    static List<String> names(Path directory) throws IOException {
        return Directories.listIfPresent(directory).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .filter(name -> !name.startsWith("."))
                .sorted()
                .toList();
    }

    /// Returns the directory `_data`, which holds a volume's files.
    Path data(String name) {
        return data(volumes, name);
    }

    /// Returns the directory `_data`, which holds the named volume's files.
    static Path data(Volumes volumes, String name) {
        return volumes.root().resolve(name).resolve("_data");
    }

    /// Returns a metadata file beside a volume's `_data` directory.
    private DurableFile file(String volume, String name) {
        return new DurableFile(volumes.root().resolve(volume).resolve(name));
    }

    /// Returns the file that marks a volume as removed on purpose, so that the absence is not reported as data
    /// loss.
    DurableFile removalMarker(Id<Volume> volume, long epoch) {
        return new DurableFile(volumes.root().resolve(".removed").resolve(volume + "-" + epoch));
    }

    /// Returns the staging directory in which a move or a replication builds a volume's copy as `_data`.
    Path incoming(Id<Volume> volume, String transfer) {
        return volumes.root().resolve(".incoming").resolve(volume + "-" + transfer);
    }

    /// Returns the accessor for this node's volume replicas with the given standby ID.
    StandbyCopy standby(String id) {
        return new StandbyCopy(
                volumes.root().resolve(STANDBYS_DIRECTORY).resolve(id), volume -> incoming(new Id<>(volume), id));
    }

    /// Returns the disk space that is available for standby replicas, after subtracting the reserve.
    long freeBytes() throws IOException {
        // On a frozen disk, even the attempt to create an existing directory waits.
        return DiskSpacePolicy.roomForStandby(
                Files.isDirectory(volumes.root()) ? volumes.root() : Files.createDirectories(volumes.root()));
    }

    /// Returns the scratch directory for sending a volume to another node, in a move or for replication.
    Path outgoing(Id<Volume> volume, String transfer) {
        return volumes.root().resolve(".outgoing").resolve(volume + "-" + transfer);
    }

    /// Returns a fallback scratch directory for use while the volume's disk rejects writes. The fallback is in the
    /// daemon's exec-root, and replaces a directory from [#outgoing].
    Path offDisk(Path outgoing) {
        return host.execRoot().resolve("outgoing").resolve(outgoing.getFileName());
    }

    /// Makes a test write on the volumes' disk, and returns the error message, or empty if the write succeeds.
    Optional<String> findWriteFailure() throws IOException {
        return SingleUseThread.run(() -> WriteProbe.findFailure(volumes.root()));
    }

    /// Returns whether a volume that has failed over to this node is unchanged since the standby's last
    /// replication round.
    ///
    /// @param isLast whether this is the final check, whose result must stay true
    /// @throws IOException if a container runs with the volume during the final check
    boolean isUnwritten(VolumeOrder order, boolean isLast) throws IOException {
        String name = order.name();
        if (isLast) {
            requireNoRunningContainer(name, _ -> true);
        }
        boolean isInstalled = Files.notExists(incoming(order.volume(), ((VolumeOrder.Own) order.role()).arrival()));
        if (!isInstalled || Files.notExists(volumes.root().resolve(name))) {
            return true;
        }
        return SingleUseThread.run(() -> StandbyCopy.isUnchanged(volumes.root().resolve(name)));
    }

    /// Reads the marker file that identifies a local volume as a copy of a swarm volume. The marker holds the
    /// swarm volume's ID and ownership epoch. Returns empty without a valid marker for this node and name.
    Optional<Claim> readClaim(String name) throws IOException {
        return new DurableFile(Volumes.claimMark(data(name)))
                .load()
                .map(bytes -> Codec.JSON.read(bytes, Claim.class))
                .filter(claim ->
                        claim.node().equals(node) && claim.name().equals(name) && Files.isDirectory(data(name)));
    }

    /// Reads a volume's state on this node's disk, which [VolumeCustody] compares with the desired state to choose
    /// the next step.
    VolumeCustody.LocalState inspectLocalCopy(VolumeOrder order) throws IOException {
        String arrival = order.role() instanceof VolumeOrder.Own ownership ? ownership.arrival() : "";
        Volume.Content content = content(order.name());
        long epoch = readClaim(order.name())
                .filter(claim -> claim.volume().equals(order.volume()))
                .map(Claim::epoch)
                .orElse(0L);
        return new VolumeCustody.LocalState(
                content,
                epoch,
                Files.exists(Volumes.frozenMark(data(order.name()))),
                !arrival.isEmpty() && isComplete(incoming(order.volume(), arrival)),
                Files.exists(removalMarker(order.volume(), order.epoch()).path()),
                epoch > 0 && hasVanished(order.name(), content));
    }

    /// Returns whether a volume that once had files is now empty without explanation, and records when a volume
    /// has files.
    ///
    /// Only the volume's own containers may delete the last file. Otherwise the disk is not mounted, or a user has
    /// made a mistake.
    private boolean hasVanished(String name, Volume.Content content) throws IOException {
        DurableFile mark = file(name, FILLED_MARKER);
        byte[] inode =
                String.valueOf(Files.getAttribute(data(name), "unix:ino")).getBytes(StandardCharsets.UTF_8);
        Optional<Boolean> isSame = mark.read().map(seen -> Arrays.equals(seen, inode));
        if (content == Volume.Content.FILLED && !isSame.orElse(false)) {
            try {
                mark.write(inode);
            } catch (IOException full) {
                LOG.log(DEBUG, () -> "could not note that a volume has files reason=" + full.getMessage());
            }
        }
        if (content != Volume.Content.EMPTY || isSame.isEmpty()) {
            return false;
        }
        Instant emptied = Files.getLastModifiedTime(data(name)).toInstant();
        if (isSame.get() && containersMounting(name).stream().anyMatch(user -> wasRunningAt(user, emptied))) {
            mark.remove();
            return false;
        }
        return true;
    }

    /// Returns whether a container was running at a time. Allows 5 s before the recorded start, which is taken
    /// shortly after the program has begun.
    private static boolean wasRunningAt(Container container, Instant time) {
        return switch (container.state()) {
            case ContainerState.Created _ -> false;
            case ContainerState.Running running ->
                time.isAfter(running.startedAt().minusSeconds(5));
            case ContainerState.Exited exited ->
                time.isAfter(exited.startedAt().minusSeconds(5)) && !time.isAfter(exited.finishedAt());
        };
    }

    /// Records that a container has itself deleted all files of a volume, so that the empty volume is not reported
    /// as lost. Must run while the container still exists as evidence.
    void recordEmptiedVolumes(Container container) {
        for (String name : Volumes.sources(container)
                .map(source -> Volumes.nameOf(Path.of(source)))
                .toList()) {
            try {
                boolean _ = readClaim(name).isPresent() && hasVanished(name, content(name));
            } catch (IOException failed) {
                LOG.log(DEBUG, () -> "could not look at a volume reason=" + failed.getMessage());
            }
        }
    }

    /// Returns whether the named local volume is missing, is empty, has files, or uses separate storage.
    Volume.Content content(String name) throws IOException {
        return content(volumes, name);
    }

    /// Returns whether the named local volume is missing, is empty, has files, or uses separate storage.
    static Volume.Content content(Volumes volumes, String name) throws IOException {
        Optional<Volumes.Volume> volume = volumes.find(name);
        if (volume.isEmpty()) {
            return Volume.Content.NOTHING;
        }
        // Not by its labels: a volume keeps those of its first mount, also after the service has dropped them.
        if (volume.get().hasOwnFileSystem()) {
            return Volume.Content.SHARED;
        }
        return Directories.isEmpty(data(volumes, name)) ? Volume.Content.EMPTY : Volume.Content.FILLED;
    }

    /// Returns this node's shares, and its volumes with driver options; empty if they cannot be read.
    ///
    /// @param unclaimed the volumes that are not pinned here
    Optional<NodeStorage> surveyStorage(Map<String, Volume.Content> unclaimed) {
        List<String> names = unclaimed.keySet().stream()
                .filter(name -> unclaimed.get(name) == Volume.Content.SHARED)
                .toList();
        List<String> bindSources = host.containers().list().stream()
                .filter(container -> container.plan().origin().task().isPresent())
                .flatMap(container -> container.plan().mounts().stream())
                .flatMap(mount -> mount instanceof MountPlan.Bind bind && !bind.readOnly()
                        ? Stream.of(bind.source())
                        : Stream.empty())
                .distinct()
                .toList();
        try {
            return Optional.of(new StorageSurvey(MountTable.read()).describe(volumes, names, bindSources));
        } catch (IOException failed) {
            LOG.log(DEBUG, () -> "could not survey the storage reason=" + failed.getMessage());
            return Optional.empty();
        }
    }

    /// Returns the names of this node's volumes, except anonymous volumes.
    List<String> listNamedVolumes() throws IOException {
        return names(volumes.root()).stream()
                .filter(name -> !Volumes.isAnonymous(name))
                .toList();
    }

    /// Records on disk that this node owns a volume, and creates the local volume if missing. The record includes
    /// the ownership version (epoch) that the leader has assigned.
    void claim(VolumeOrder order) throws IOException {
        host.create(order.name(), order.labels());
        file(order.name(), EXPIRY_FILE).remove();
        file(order.name(), FILLED_MARKER).remove();
        new DurableFile(Volumes.claimMark(data(order.name()))).save(serializeClaim(order));
    }

    /// Returns the JSON content of the file that marks this node as a volume's owner. Includes the epoch, the
    /// ownership generation number that the leader has assigned.
    private byte[] serializeClaim(VolumeOrder order) {
        return Codec.JSON.write(new Claim(node, order.volume(), order.name(), order.epoch()));
    }

    /// Marks the copy in a staging directory as verified and synced to disk.
    void markComplete(Path incoming) throws IOException {
        new DurableFile(incoming.resolve(COMPLETE_MARKER)).write(new byte[0]);
    }

    /// Removes the marker that declares a staged volume copy verified.
    void unmarkComplete(Path incoming) throws IOException {
        new DurableFile(incoming.resolve(COMPLETE_MARKER)).remove();
    }

    /// Deletes a staging or scratch directory. Removes the markers first, so that the remains after a crash do not
    /// count as a copy. A standby with writes that no other copy has becomes `NAME.replaced-TIME` instead.
    void discard(Path directory) throws IOException {
        var inherited = new InheritedCopy(directory);
        Optional<String> name = inherited.findName().filter(unsaved -> Files.notExists(data(unsaved)));
        if (name.isPresent() && Files.isDirectory(directory.resolve("_data"))) {
            StandbyCopy.unmark(directory);
            inherited.dropRound();
            keepReplaced(directory, name.get());
            return;
        }
        if (Files.isDirectory(directory)) {
            unmarkComplete(directory);
            StandbyCopy.unmark(directory);
        }
        Subvolumes.delete(directory);
    }

    /// Returns whether the volume copy in a staging directory is marked as verified and synced to disk.
    boolean isComplete(Path incoming) {
        return Files.exists(incoming.resolve(COMPLETE_MARKER));
    }

    /// Moves a transfer's staged copy into place as the local volume, and records this node's ownership in the
    /// assigned epoch.
    void install(VolumeOrder order, String transfer) throws IOException {
        Path incoming = incoming(order.volume(), transfer);
        new DurableFile(Volumes.claimMark(incoming.resolve("_data"))).save(serializeClaim(order));
        // A standby that has inherited its directory may have these.
        Subvolumes.delete(incoming.resolve(CLONE_DIRECTORY));
        new DurableFile(incoming.resolve(FILLED_MARKER)).remove();
        volumes.install(incoming, order.name(), order.labels());
        LOG.log(INFO, () -> "volume arrived name=%s epoch=%d".formatted(order.name(), order.epoch()));
    }

    /// Prevents containers from starting with a volume, by writing a marker file.
    void freeze(String name) throws IOException {
        new DurableFile(Volumes.frozenMark(data(name))).write(new byte[0]);
    }

    /// Removes the marker that keeps containers from starting with a volume.
    void thaw(String name) throws IOException {
        new DurableFile(Volumes.frozenMark(data(name))).remove();
    }

    /// Checks that no matching container runs with a volume, after waiting for containers that are starting.
    ///
    /// @throws IOException if a container that matches the filter runs with the volume
    void requireNoRunningContainer(String name, Predicate<Container> filter) throws IOException {
        requireNoRunningContainer(host, name, filter);
    }

    /// Throws if a container that matches the filter runs with the named volume. Waits for containers that are
    /// starting.
    static void requireNoRunningContainer(KeeperHost host, String name, Predicate<Container> filter)
            throws IOException {
        for (Container container : containersMounting(host, name)) {
            if (filter.test(container) && isRunning(host, container)) {
                throw new IOException(KeeperText.CONTAINER_RUNS_WITH_VOLUME.format(
                        container.plan().name(), name));
            }
        }
    }

    /// Returns whether a container runs, after waiting for a start in progress. Returns false for a removed
    /// container.
    private static boolean isRunning(KeeperHost host, Container container) throws IOException {
        try {
            return host.awaitPendingStart(container.id()).state().isRunning();
        } catch (ContainersException failed) {
            if (host.containers().find(container.id()).isEmpty()) {
                return false;
            }
            throw failed;
        }
    }

    /// Returns all containers, running or not, that mount the named volume.
    private List<Container> containersMounting(String name) {
        return containersMounting(host, name);
    }

    /// Returns all containers, running or not, that mount the named volume.
    private static List<Container> containersMounting(KeeperHost host, String name) {
        String data = data(host.volumes(), name).toString();
        return host.containers().list().stream()
                .filter(container -> Volumes.isUsedBy(container, data))
                .toList();
    }

    /// Returns whether a volume's name has the form `NAME.replaced-TIME`. Such an old copy may hold data that the
    /// current volume lacks.
    public static boolean isReplaced(String name) {
        return name.matches(".+\\.replaced-\\d{8}-\\d{6}x*");
    }

    /// Renames a volume to `NAME.moved-TIME` or `NAME.replaced-TIME`, or deletes an empty volume.
    ///
    /// @param isMoved whether the volume has moved to another node, so that this copy is deleted after a day
    /// @throws IOException if a container runs with the volume
    void setAside(String name, boolean isMoved) throws IOException {
        freeze(name);
        requireNoRunningContainer(name, _ -> true);
        if (content(name) == Volume.Content.EMPTY) {
            host.remove(name);
            return;
        }
        Instant now = Instant.now();
        String next = chooseOldCopysName(name, isMoved, now);
        if (isMoved) {
            file(name, EXPIRY_FILE).save(Codec.JSON.write(new Expiry(next, now.plus(RETENTION))));
        }
        volumes.rename(name, next);
        thaw(next);
        LOG.log(
                INFO,
                "volume set aside name=%s as=%s kept=%s"
                        .formatted(name, next, isMoved ? "for a day" : "until it is removed"));
    }

    /// Returns an unused name of the form `NAME.moved-TIME` or `NAME.replaced-TIME`.
    private String chooseOldCopysName(String name, boolean isMoved, Instant now) {
        String next = "%s.%s-%s".formatted(name, isMoved ? "moved" : "replaced", NAME_TIMESTAMP.format(now));
        while (Files.exists(volumes.root().resolve(next))) {
            next += "x";
        }
        return next;
    }

    /// Turns the copy that this node has as a volume's previous owner into a whole standby, by one rename.
    ///
    /// @throws IOException if a container runs with the volume
    void makeStandby(VolumeOrder order, VolumeOrder.Release release) throws IOException {
        String name = order.name();
        freeze(name);
        requireNoRunningContainer(name, _ -> true);
        Path folder = volumes.root().resolve(name);
        Path place = incoming(order.volume(), release.standby());
        // The transfer that brought the volume here has left this marker.
        unmarkComplete(folder);
        if (release.isMoved() || content(name) == Volume.Content.EMPTY) {
            new InheritedCopy(folder).markSaved();
        } else {
            new InheritedCopy(folder).markUnsaved(chooseOldCopysName(name, false, Instant.now()));
        }
        standby(release.standby()).inherit(order.volume().value(), folder);
        Files.createDirectories(place.resolveSibling(""));
        DurableFile.flush(volumes.root());
        DurableFile.rename(folder, place);
        LOG.log(INFO, () -> "previous copy of a volume is now its standby name=" + name);
    }

    /// Clones the files of a standby to `NAME.replaced-TIME`, if they have writes that no other copy has.
    /// Idempotent.
    void saveDiscardedWrites(Path place) throws IOException {
        var inherited = new InheritedCopy(place);
        Optional<String> name = inherited.findName();
        if (name.isEmpty()) {
            return;
        }
        if (Files.notExists(data(name.get())) && Files.isDirectory(place.resolve("_data"))) {
            Path clone = place.resolve(CLONE_DIRECTORY);
            boolean _ = SingleUseThread.run(() -> {
                inherited.cloneTo(clone);
                return true;
            });
            volumes.copyMetadata(place, clone);
            keepReplaced(clone, name.get());
        }
        inherited.markSaved();
    }

    /// Renames a directory with a volume's old files and metadata to the volume `name`.
    private void keepReplaced(Path folder, String name) throws IOException {
        Subvolumes.delete(folder.resolve(CLONE_DIRECTORY));
        new DurableFile(Volumes.frozenMark(folder.resolve("_data"))).remove();
        DurableFile.rename(folder, volumes.root().resolve(name));
        LOG.log(INFO, () -> "writes that a failover has discarded are kept as=" + name);
    }

    /// Deletes a volume. The containers of ended tasks are no obstacle, because such containers stay only for
    /// their logs and never run again.
    ///
    /// @throws IOException if a task runs with the volume, or a standalone container mounts the volume, running or
    ///     not
    void delete(String name) throws IOException {
        requireNoRunningContainer(name, Container::isOfTask);
        Optional<Container> user = containersMounting(name).stream()
                .filter(container -> !container.isOfTask())
                .findFirst();
        if (user.isPresent()) {
            throw new IOException(
                    KeeperText.CONTAINER_HAS_VOLUME.format(user.get().plan().name(), name));
        }
        host.remove(name);
    }

    /// Records that a user removes a pinned volume on purpose, so that the absence is not reported as data loss.
    void recordRemoval(Claim claim) throws IOException {
        removalMarker(claim.volume(), claim.epoch()).write(new byte[0]);
    }

    /// Deletes the old copy of a volume that moved away more than a day ago, unless a container mounts the copy.
    void deleteIfExpired(String name) throws IOException {
        Optional<Expiry> expiry = file(name, EXPIRY_FILE).load().map(bytes -> Codec.JSON.read(bytes, Expiry.class));
        if (expiry.filter(due -> due.name().equals(name) && due.at().isBefore(Instant.now()))
                        .isPresent()
                && containersMounting(name).isEmpty()) {
            host.remove(name);
            LOG.log(INFO, () -> "previous copy of a volume deleted name=" + name);
        }
    }

    /// Deletes the temporary directories and marker files left by volume transfers and removals.
    ///
    /// A completely transferred copy is kept for a day: the copy may already be the volume's current data, which a
    /// stale leader would not report.
    ///
    /// @param isNeeded whether a directory from [#incoming] or [#outgoing] is still in use
    void deleteLeftovers(Predicate<Path> isNeeded) throws IOException {
        for (String kind : List.of(".incoming", ".outgoing", ".removed")) {
            for (String name : names(volumes.root().resolve(kind))) {
                Path leftover = volumes.root().resolve(kind).resolve(name);
                boolean isKept =
                        (kind.equals(".removed") || isComplete(leftover) || StandbyCopy.isStandbyDirectory(leftover))
                                && isRecent(leftover);
                if (!isKept && !isNeeded.test(leftover)) {
                    discard(leftover);
                }
            }
        }
        List<String> incoming = names(volumes.root().resolve(".incoming"));
        for (String id : names(volumes.root().resolve(STANDBYS_DIRECTORY))) {
            Path state = volumes.root().resolve(STANDBYS_DIRECTORY).resolve(id);
            if (!isRecent(state) && incoming.stream().noneMatch(name -> name.endsWith("-" + id))) {
                Files.delete(state);
            }
        }
    }

    /// Returns whether a file was modified within the last day, the [#RETENTION] period.
    private static boolean isRecent(Path path) throws IOException {
        return Files.getLastModifiedTime(path).toInstant().plus(RETENTION).isAfter(Instant.now());
    }
}
