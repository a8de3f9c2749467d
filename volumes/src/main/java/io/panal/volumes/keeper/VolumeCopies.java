package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.INFO;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.core.agent.VolumeCustody;
import io.panal.core.agent.VolumeOrder;
import io.panal.core.codec.Codec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Volume;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.SingleUseThread;
import io.panal.kernel.system.WriteProbe;
import io.panal.volumes.transfer.DiskSpacePolicy;
import io.panal.volumes.transfer.StandbyCopy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// This node's copies of pinned volumes on its disk. Each change survives a power failure wholly or not at all.
///
/// Beside a volume's files, `claim` says which volume of the swarm and which epoch they are. Under the parent of all
/// volumes, `.incoming` has the copies of transfers, and `.removed` names the volumes that users have removed.
public final class VolumeCopies {
    private static final System.Logger LOG = System.getLogger(VolumeCopies.class.getName());
    private static final Duration RETENTION = Duration.ofDays(1);
    static final DateTimeFormatter NAME_TIMESTAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
    private static final String EXPIRY_FILE = "expiry";
    private static final String COMPLETE_MARKER = "whole";
    /// Has the last round of each standby, whose copies are in `.incoming`.
    private static final String STANDBYS_DIRECTORY = ".standbys";

    /// Has the inode of a volume's directory, from when that was seen with files.
    private static final String FILLED_MARKER = "filled";

    private final Volumes volumes;
    private final KeeperHost host;
    private final Id<Node> node;

    /// Counts only under this name and for this node: a host that joins again is another node.
    record Claim(Id<Node> node, Id<Volume> volume, String name, long epoch) {}

    /// Counts only under this name, because it is written before the volume gets it.
    private record Expiry(String name, Instant at) {}

    /// @param node this one
    VolumeCopies(KeeperHost host, Id<Node> node) {
        this.volumes = host.volumes();
        this.host = host;
        this.node = node;
    }

    /// Lets containers use all volumes again, after this node has left its swarm.
    public static void thawAll(Volumes volumes) throws IOException {
        for (String name : names(volumes.root())) {
            new DurableFile(Volumes.frozenMark(volumes.root().resolve(name).resolve("_data"))).remove();
        }
    }

    static List<String> names(Path directory) throws IOException {
        return Directories.listIfPresent(directory).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .filter(name -> !name.startsWith("."))
                .sorted()
                .toList();
    }

    /// The directory of a volume's files.
    Path data(String name) {
        return data(volumes, name);
    }

    static Path data(Volumes volumes, String name) {
        return volumes.root().resolve(name).resolve("_data");
    }

    private DurableFile file(String volume, String name) {
        return new DurableFile(volumes.root().resolve(volume).resolve(name));
    }

    DurableFile removalMarker(Id<Volume> volume, long epoch) {
        return new DurableFile(volumes.root().resolve(".removed").resolve(volume + "-" + epoch));
    }

    /// Where the copy of a transfer is made, as `_data`.
    Path incoming(Id<Volume> volume, String transfer) {
        return volumes.root().resolve(".incoming").resolve(volume + "-" + transfer);
    }

    StandbyCopy standby(String id) {
        return new StandbyCopy(volumes.root().resolve(STANDBYS_DIRECTORY).resolve(id), volume -> incoming(new Id<>(volume), id));
    }

    /// The room for standbys.
    long freeBytes() throws IOException {
        // On a frozen disk, even the attempt to create an existing directory waits.
        FileStore disk = Files.getFileStore(
                Files.isDirectory(volumes.root()) ? volumes.root() : Files.createDirectories(volumes.root()));
        return Math.max(0, disk.getUsableSpace() - DiskSpacePolicy.OF_STANDBY.reserveBytes(disk));
    }

    /// For the files that sending a volume needs.
    Path outgoing(Id<Volume> volume, String transfer) {
        return volumes.root().resolve(".outgoing").resolve(volume + "-" + transfer);
    }

    /// Returns the directory that replaces one of [#outgoing] while the disk takes no writes.
    Path offDisk(Path outgoing) {
        return host.execRoot().resolve("outgoing").resolve(outgoing.getFileName());
    }

    /// Returns why the disk of the volumes refuses writes; empty if it does not.
    Optional<String> findWriteFailure() throws IOException {
        return SingleUseThread.run(() -> WriteProbe.findFailure(volumes.root()));
    }

    /// Returns whether a volume that has failed over to this node is still as its standby's last round left it.
    ///
    /// @param isLast whether the result must stay true
    /// @throws IOException if it must, and a container runs with the volume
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

    Optional<Claim> readClaim(String name) throws IOException {
        return new DurableFile(Volumes.claimMark(data(name)))
                .load()
                .map(bytes -> Codec.JSON.read(bytes, Claim.class))
                .filter(claim ->
                        claim.node().equals(node) && claim.name().equals(name) && Files.isDirectory(data(name)));
    }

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

    /// Notes that a volume has files. Later, only its containers may have deleted the last of them: otherwise its disk
    /// is not mounted, or somebody has made a mistake.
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

    /// A start is noted a moment after the program has begun.
    private static boolean wasRunningAt(Container container, Instant time) {
        return switch (container.state()) {
            case ContainerState.Created _ -> false;
            case ContainerState.Running running ->
                time.isAfter(running.startedAt().minusSeconds(5));
            case ContainerState.Exited exited ->
                time.isAfter(exited.startedAt().minusSeconds(5)) && !time.isAfter(exited.finishedAt());
        };
    }

    /// Looks at the pinned volumes of a container, as long as that exists.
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

    Volume.Content content(String name) throws IOException {
        return content(volumes, name);
    }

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

    /// The names of this node's volumes, without the anonymous ones.
    List<String> listNamedVolumes() throws IOException {
        return names(volumes.root()).stream()
                .filter(name -> !Volumes.isAnonymous(name))
                .toList();
    }

    void claim(VolumeOrder order) throws IOException {
        host.create(order.name(), order.labels());
        file(order.name(), EXPIRY_FILE).remove();
        file(order.name(), FILLED_MARKER).remove();
        new DurableFile(Volumes.claimMark(data(order.name()))).save(serializeClaim(order));
    }

    private byte[] serializeClaim(VolumeOrder order) {
        return Codec.JSON.write(new Claim(node, order.volume(), order.name(), order.epoch()));
    }

    /// The copy of a transfer is verified and on the disk.
    void markComplete(Path incoming) throws IOException {
        new DurableFile(incoming.resolve(COMPLETE_MARKER)).write(new byte[0]);
    }

    void unmarkComplete(Path incoming) throws IOException {
        new DurableFile(incoming.resolve(COMPLETE_MARKER)).remove();
    }

    /// What a crash leaves of it does not count as a copy.
    void discard(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            unmarkComplete(directory);
            StandbyCopy.unmark(directory);
        }
        Subvolumes.delete(directory);
    }

    boolean isComplete(Path incoming) {
        return Files.exists(incoming.resolve(COMPLETE_MARKER));
    }

    void install(VolumeOrder order, String transfer) throws IOException {
        Path incoming = incoming(order.volume(), transfer);
        new DurableFile(Volumes.claimMark(incoming.resolve("_data"))).save(serializeClaim(order));
        volumes.install(incoming, order.name(), order.labels());
        LOG.log(INFO, () -> "volume arrived name=%s epoch=%d".formatted(order.name(), order.epoch()));
    }

    void freeze(String name) throws IOException {
        new DurableFile(Volumes.frozenMark(data(name))).write(new byte[0]);
    }

    void thaw(String name) throws IOException {
        new DurableFile(Volumes.frozenMark(data(name))).remove();
    }

    /// Waits for containers that are just starting.
    ///
    /// @throws IOException if a container that passes the test runs with the volume
    void requireNoRunningContainer(String name, Predicate<Container> filter) throws IOException {
        requireNoRunningContainer(host, name, filter);
    }

    static void requireNoRunningContainer(KeeperHost host, String name, Predicate<Container> filter) throws IOException {
        for (Container container : containersMounting(host, name)) {
            if (filter.test(container) && isRunning(host, container)) {
                throw new IOException("container %s runs with volume %s on its node: stop it"
                        .formatted(container.plan().name(), name));
            }
        }
    }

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

    private List<Container> containersMounting(String name) {
        return containersMounting(host, name);
    }

    private static List<Container> containersMounting(KeeperHost host, String name) {
        String data = data(host.volumes(), name).toString();
        return host.containers().list().stream()
                .filter(container -> Volumes.isUsedBy(container, data))
                .toList();
    }

    /// Whether a volume was set aside with data that its successor may lack.
    public static boolean isReplaced(String name) {
        return name.matches(".+\\.replaced-\\d{8}-\\d{6}x*");
    }

    /// Renames a volume to `NAME.moved-TIME` or `NAME.replaced-TIME`. Deletes it instead if it is empty.
    ///
    /// @param isMoved whether to delete it after a day
    void setAside(String name, boolean isMoved) throws IOException {
        freeze(name);
        requireNoRunningContainer(name, _ -> true);
        if (content(name) == Volume.Content.EMPTY) {
            host.remove(name);
            return;
        }
        Instant now = Instant.now();
        String next = "%s.%s-%s".formatted(name, isMoved ? "moved" : "replaced", NAME_TIMESTAMP.format(now));
        while (Files.exists(volumes.root().resolve(next))) {
            next += "x";
        }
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

    /// Deletes a volume. The containers of ended tasks do not hold it: they stay for their logs, and never run again.
    ///
    /// @throws IOException if a task runs with the volume, or a user's container has it, running or not
    void delete(String name) throws IOException {
        requireNoRunningContainer(name, Container::isOfTask);
        Optional<Container> user =
                containersMounting(name).stream().filter(container -> !container.isOfTask()).findFirst();
        if (user.isPresent()) {
            throw new IOException("container %s has volume %s on its node: remove the container"
                    .formatted(user.get().plan().name(), name));
        }
        host.remove(name);
    }

    /// A user removes the volume here, so its absence is no loss.
    void recordRemoval(Claim claim) throws IOException {
        removalMarker(claim.volume(), claim.epoch()).write(new byte[0]);
    }

    /// Deletes a volume that was moved away more than a day ago, unless somebody has put it to use.
    void deleteIfExpired(String name) throws IOException {
        Optional<Expiry> expiry = file(name, EXPIRY_FILE).load().map(bytes -> Codec.JSON.read(bytes, Expiry.class));
        if (expiry.filter(due -> due.name().equals(name) && due.at().isBefore(Instant.now()))
                        .isPresent()
                && containersMounting(name).isEmpty()) {
            host.remove(name);
            LOG.log(INFO, () -> "previous copy of a volume deleted name=" + name);
        }
    }

    /// Deletes what transfers and removals have left. A whole copy stays for a day: the orders may come from a
    /// leader
    /// that does not know yet that the copy has become the volume.
    ///
    /// @param isNeeded for a directory of [#incoming] or [#outgoing]
    void deleteLeftovers(Predicate<Path> isNeeded) throws IOException {
        for (String kind : List.of(".incoming", ".outgoing", ".removed")) {
            for (String name : names(volumes.root().resolve(kind))) {
                Path leftover = volumes.root().resolve(kind).resolve(name);
                boolean isKept = (kind.equals(".removed") || isComplete(leftover) || StandbyCopy.isStandbyDirectory(leftover)) && isRecent(leftover);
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

    private static boolean isRecent(Path path) throws IOException {
        return Files.getLastModifiedTime(path).toInstant().plus(RETENTION).isAfter(Instant.now());
    }
}
