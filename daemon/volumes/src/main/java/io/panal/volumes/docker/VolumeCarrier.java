package io.panal.volumes.docker;

import io.panal.api.text.Printable;
import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.core.volume.UncarriedVolumes;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.volumes.docker.DockerVolume.State;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Moves this server's volumes between Docker's and Panal's data roots, and finds the volumes whose files are
/// still in Docker.
public final class VolumeCarrier {
    /// Docker's label with the name of the stack that owns a volume or container.
    static final String STACK_LABEL = "com.docker.stack.namespace";
    /// Docker's label that marks a volume as anonymous, and so exposes the volume to `docker volume prune`.
    private static final String ANONYMOUS_LABEL = "com.docker.volume.anonymous";
    private static final System.Logger LOG = System.getLogger(VolumeCarrier.class.getName());

    /// Limits the listed Docker volumes to the number that fits into a single message between nodes.
    private static final int LISTED_MAX = 2000;

    /// Panal's store of local volumes.
    private final Volumes volumes;
    /// Locates Docker's data root and socket on this server.
    private final DockerHost docker;
    /// Checks that no Panal container runs with a volume that is about to be moved.
    private final UsageCheck users;
    /// Serializes the moves of volumes between Docker and Panal, and excludes volume reconciliation meanwhile.
    private final Lock lock = new ReentrantLock(true);
    /// The swarm's records of the volumes bound to this node; empty outside a swarm.
    private volatile Optional<Pins> pins = Optional.empty();

    /// Checks whether any of Panal's containers uses a volume.
    public interface UsageCheck {
        /// Checks that no Panal container runs with a volume, after waiting for containers that are starting.
        ///
        /// @throws IOException if such a container runs
        void requireNoRunningContainer(String name) throws IOException;
    }

    /// Coordinates a volume's move between Docker and Panal with the swarm's record of which node owns the volume.
    public interface Pins {
        /// Checks that the swarm currently allows moving a volume between Docker and Panal.
        ///
        /// @param isLeaving whether the volume moves from Panal to Docker
        /// @throws IOException if the swarm is moving, saving, restoring or removing the volume
        void requireIdle(String name, boolean isLeaving) throws IOException;

        /// Records that a volume is about to move to Docker, so that the swarm does not treat the absence as
        /// data loss.
        ///
        /// @return the marker file, if the volume is pinned
        Optional<DurableFile> recordDeparture(String name) throws IOException;

        /// Waits until a report of this node's current volumes has been sent to the leader.
        void awaitReport() throws InterruptedException;
    }

    /// A request to hand a volume over between Docker and Panal.
    ///
    /// @param name the volume's current name
    /// @param newName the volume's name on the other side
    /// @param isBack whether the volume moves from Panal back to Docker
    public record Carry(String name, String newName, boolean isBack) {
        /// Returns the volume's name in Panal, whether the handover is from Docker or back to Docker.
        public String nameInPanal() {
            return isBack ? name : newName;
        }
    }

    /// A node's result of listing Docker's volumes and containers, or of handing a volume over.
    ///
    /// @param volumes Docker's volumes; empty for a handover
    /// @param isChanged whether a volume has moved between Docker and Panal
    /// @param knowsUsers whether dockerd was found, and has named the containers of the listed volumes
    /// @param error the error message; empty after success
    /// @param containers Docker's containers outside services; an older node sends none
    public record Response(
            List<DockerVolume> volumes,
            boolean isChanged,
            boolean knowsUsers,
            String error,
            List<DockerContainer> containers) {
        public Response {
            volumes = List.copyOf(volumes);
            error = Printable.line(error);
            containers = List.copyOf(containers);
        }

        /// Interprets this response as the outcome of one volume's handover between Docker and Panal.
        public CarryResult result() {
            if (!error.isEmpty()) {
                return new CarryResult.Failed(error);
            }
            return isChanged ? new CarryResult.Carried() : new CarryResult.AlreadyThere();
        }

        /// Creates the response for a failed request.
        public static Response ofError(String error) {
            return new Response(List.of(), false, false, error, List.of());
        }
    }

    /// Creates a carrier between Panal's volume store and this server's Docker, initially without a swarm.
    public VolumeCarrier(Volumes volumes, DockerHost docker, UsageCheck users) {
        this.volumes = volumes;
        this.docker = docker;
        this.users = users;
    }

    /// Sets the swarm's records of the volumes bound to this node. Each move between Docker and Panal checks and
    /// updates the records.
    ///
    /// @param swarm the records; empty while this node is in no swarm
    public void attachSwarm(Optional<Pins> swarm) {
        pins = swarm;
    }

    /// Runs an action while no volume can move between Docker's and Panal's data roots, and returns the action's
    /// result.
    public <T> T runExclusively(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    /// Returns whether this server has a Docker volume directory that is separate from Panal's.
    public boolean hasDocker() {
        return dockerVolumesRoot().isPresent();
    }

    /// Returns the parent directory of Docker's volumes. Returns empty if there is none, or if Panal uses the same
    /// directory, directly or through a symlink.
    private Optional<Path> dockerVolumesRoot() {
        return docker.volumesRoot().filter(root -> {
            try {
                return !Files.isSameFile(root, volumes.root());
            } catch (IOException _) {
                return true;
            }
        });
    }

    /// Returns the sorted names of the named volumes that have files in Docker and none in Panal.
    public List<String> listUncarried() {
        Optional<Path> root = dockerVolumesRoot();
        if (root.isEmpty()) {
            return List.of();
        }
        return Stream.concat(names(root.get()), names(volumes.root()))
                .filter(name -> !Volumes.isAnonymous(name))
                .distinct()
                .sorted()
                .filter(name -> isUncarried(root.get(), name))
                .toList();
    }

    /// Prevents a task from starting with a volume whose data has not been migrated from Docker yet. The volume's
    /// labels can disable this check.
    ///
    /// @throws IOException if a task would start without the files that Docker has
    public void requireCarried(String name, Map<String, String> labels) throws IOException {
        if (Volumes.isValidName(name)
                && !UncarriedVolumes.ignoresDocker(labels)
                && dockerVolumesRoot().filter(root -> isUncarried(root, name)).isPresent()) {
            throw new IOException(UncarriedVolumes.localRefusal(name));
        }
    }

    /// Returns whether a volume's data still has to be migrated from Docker to Panal. Docker's volume must have
    /// files, and Panal's volume of that name must be missing, or empty and not yet claimed by the swarm.
    private boolean isUncarried(Path root, String name) {
        try {
            if (DockerHost.state(findDockerData(root, name)) != State.FILLED) {
                return false;
            }
            State here = stateInPanal(name);
            return here == State.CARRIED
                    || (here == State.EMPTY && !Files.exists(Volumes.claimMark(data(volumes.root(), name))));
        } catch (IOException unreadable) {
            LOG.log(Level.DEBUG, () -> "could not look at a volume reason=" + unreadable.getMessage());
            return false;
        }
    }

    /// Returns Docker's data directory for a volume name. The directory has another name if the volume was renamed
    /// when moved from Panal back to Docker.
    private Path findDockerData(Path root, String name) throws IOException {
        Path same = data(root, name);
        return DockerHost.state(same) == State.CARRIED
                ? volumes.pathInDocker(name).orElse(same)
                : same;
    }

    /// Returns whether Panal's volume of this name has files, is empty, is missing, or is stored outside the data
    /// root.
    private State stateInPanal(String name) throws IOException {
        return volumes.find(name).filter(Volumes.Volume::hasOwnFileSystem).isPresent()
                ? State.ELSEWHERE
                : DockerHost.state(data(volumes.root(), name));
    }

    /// Returns the `_data` directory of the named volume under Docker's or Panal's volume root.
    private static Path data(Path root, String name) {
        return root.resolve(name).resolve("_data");
    }

    /// Lists the valid volume names in a volume root directory; empty if the directory is unreadable.
    private static Stream<String> names(Path root) {
        try {
            return Directories.list(root).stream()
                    .map(folder -> String.valueOf(folder.getFileName()))
                    .filter(Volumes::isValidName);
        } catch (IOException _) {
            return Stream.empty();
        }
    }

    /// Moves a volume between Docker and Panal, or lists Docker's volumes and standalone containers. A failure is
    /// returned in the response.
    ///
    /// @param request the move; empty to get the lists
    public Response respond(Optional<Carry> request) throws InterruptedException {
        try {
            return request.isEmpty()
                    ? new Response(list(), false, hasDocker() && docker.engine().isPresent(), "", listContainers())
                    : new Response(List.of(), carry(request.get()), false, "", List.of());
        } catch (IOException failed) {
            return Response.ofError(String.valueOf(failed.getMessage()));
        }
    }

    /// Lists Docker's containers that belong to no service. Returns an empty list if dockerd is not found.
    private List<DockerContainer> listContainers() throws IOException {
        Optional<DockerEngine> engine = hasDocker() ? docker.engine() : Optional.empty();
        return engine.isEmpty() ? List.of() : engine.get().listPlainContainers();
    }

    /// Lists at most [#LISTED_MAX] of Docker's volumes, each with state, containers and any obstacle to a
    /// handover. Anonymous volumes without a container come last.
    private List<DockerVolume> list() throws IOException {
        Optional<Path> root = dockerVolumesRoot();
        if (root.isEmpty()) {
            return List.of();
        }
        Optional<DockerEngine> engine = docker.engine();
        Map<String, List<DockerVolume.User>> containers =
                engine.isEmpty() ? Map.of() : engine.get().containersByVolume();
        Map<String, State> states = new TreeMap<>();
        for (String name : names(root.get()).toList()) {
            if (Files.isDirectory(root.get().resolve(name))) {
                states.put(name, DockerHost.state(data(root.get(), name)));
            }
        }
        for (DockerEngine.VolumeInfo volume : engine.isEmpty()
                ? List.<DockerEngine.VolumeInfo>of()
                : engine.get().volumes()) {
            if (volume.isLocal()) {
                requireLocalUnder(root.get(), volume);
            } else {
                states.put(volume.name(), State.ELSEWHERE);
            }
        }
        DirectoryRenamer renames = DirectoryRenamer.read();
        List<DockerVolume> found = new ArrayList<>();
        for (var volume : states.entrySet()) {
            String name = volume.getKey();
            Optional<String> obstacle = isPresent(volume.getValue())
                    ? obstacleInPanal(data(root.get(), name), name, renames)
                    : Optional.empty();
            found.add(new DockerVolume(
                    name, volume.getValue(), obstacle.orElse(""), containers.getOrDefault(name, List.of())));
        }
        found.sort(Comparator.comparing(
                volume -> Volumes.isAnonymous(volume.name()) && volume.users().isEmpty()));
        return found.stream().limit(LISTED_MAX).toList();
    }

    /// Returns whether a volume in this state has a local data directory, with or without files.
    private static boolean isPresent(State state) {
        return state == State.FILLED || state == State.EMPTY;
    }

    /// Returns the reason why Docker's directory `from` cannot become Panal's volume `name`, if any.
    private Optional<String> obstacleInPanal(Path from, String name, DirectoryRenamer renames) throws IOException {
        Optional<String> taken = describeNameConflict("Panal", name, stateInPanal(name));
        return taken.isPresent() ? taken : renames.findObstacle(from, data(volumes.root(), name));
    }

    /// Returns an error message if the destination already has a volume of this name with files or driver options.
    ///
    /// @param side the destination, `Docker` or `Panal`
    private static Optional<String> describeNameConflict(String side, String name, State state) {
        return state == State.FILLED || state == State.ELSEWHERE
                ? Optional.of(
                        "%s has a volume %s with %s there, and nothing is overwritten: remove the one that you do not need, or give another name with --as"
                                .formatted(side, name, state == State.FILLED ? "files" : "driver options"))
                : Optional.empty();
    }

    /// Throws unless a Docker volume uses the `local` driver, and is stored in the directory `root`.
    private static void requireLocalUnder(Path root, DockerEngine.VolumeInfo volume) throws IOException {
        if (!volume.isLocal()) {
            throw new IOException("Docker's volume belongs to the plugin %s: copy the files with a container"
                    .formatted(volume.driver()));
        }
        Path actual = Path.of(volume.mountpoint()).resolveSibling("").resolveSibling("");
        if (!Files.isDirectory(actual) || !Files.isSameFile(actual, root)) {
            throw new IOException("Docker keeps its volumes in %s, not in %s: set %s=%s for Panal's daemon"
                    .formatted(actual, root, DockerHost.ROOT_VARIABLE, actual.getParent()));
        }
    }

    /// Moves a volume between Docker and Panal after validation, and reports the change to the leader. Idempotent.
    ///
    /// @return false if the volume was already at the destination
    private boolean carry(Carry carry) throws IOException, InterruptedException {
        for (String name : List.of(carry.name(), carry.newName())) {
            if (!Volumes.isValidName(name)) {
                throw new IOException(
                        "\"%s\" is no name for a volume: use 2 or more of [a-zA-Z0-9_.-]".formatted(name));
            }
        }
        Path root = dockerVolumesRoot()
                .orElseThrow(() -> new IOException(
                        "Panal finds no Docker on that server: give another node with --node, or name Docker's data root in the daemon's variable "
                                + DockerHost.ROOT_VARIABLE));
        // Docker is asked before the lock is taken, because it may hang.
        PreparedMove step = carry.isBack() ? prepareMoveToDocker(root, carry) : prepareMoveToPanal(root, carry);
        boolean isChanged;
        lock.lockInterruptibly();
        try {
            isChanged = step.run();
        } finally {
            lock.unlock();
        }
        if (isChanged) {
            LOG.log(
                    Level.INFO,
                    () -> "volume carried name=%s as=%s to=%s"
                            .formatted(carry.name(), carry.newName(), carry.isBack() ? "docker" : "panal"));
        }
        Optional<Pins> swarm = pins;
        if (swarm.isPresent()) {
            swarm.get().awaitReport();
        }
        return isChanged;
    }

    /// An action that moves a volume's directory between Docker's and Panal's data roots. Runs under the lock for
    /// such moves, after all queries to dockerd are done.
    private interface PreparedMove {
        /// Moves the volume's directory between Docker's and Panal's data roots.
        ///
        /// @return false if the volume was already at the destination
        boolean run() throws IOException;
    }

    /// Reads a volume's labels from dockerd, checks that the volume's containers are stopped, and returns the
    /// action that moves the files to Panal.
    private PreparedMove prepareMoveToPanal(Path root, Carry carry) throws IOException {
        Path from = findDockerData(root, carry.name());
        String name = Volumes.nameOf(from);
        Optional<DockerEngine> engine = docker.engine();
        Optional<DockerEngine.VolumeInfo> known =
                engine.isEmpty() ? Optional.empty() : engine.get().find(name);
        Map<String, String> labels = new TreeMap<>();
        if (known.isPresent()) {
            requireLocalUnder(root, known.get());
            labels.putAll(labelsFor(carry.newName(), known.get().labels()));
            // A deployer's service may mount only volumes of the same stack, and an anonymous volume has no stack
            // label.
            requireStoppedContainers(engine.orElseThrow(), name).stream()
                    .map(DockerVolume.User::stack)
                    .filter(stack ->
                            Volumes.isAnonymous(name) && carry.newName().startsWith(stack + "_"))
                    .forEach(stack -> labels.putIfAbsent(STACK_LABEL, stack));
        }
        return () -> moveToPanal(from, carry.newName(), labels);
    }

    /// Returns the labels for a volume that moves between Docker and Panal. A named volume loses Docker's label
    /// for anonymous volumes, because `docker volume prune` deletes volumes with that label.
    private static Map<String, String> labelsFor(String name, Map<String, String> labels) {
        Map<String, String> kept = new TreeMap<>(labels);
        if (!Volumes.isAnonymous(name)) {
            kept.remove(ANONYMOUS_LABEL);
        }
        return kept;
    }

    /// Returns the Docker containers that mount a volume, all of which must be stopped.
    ///
    /// @throws IOException if any of the containers runs
    private static List<DockerVolume.User> requireStoppedContainers(DockerEngine engine, String name)
            throws IOException {
        List<DockerVolume.User> containers = engine.containersByVolume().getOrDefault(name, List.of());
        throwIfPresent(containers.stream()
                .filter(DockerVolume.User::isRunning)
                .findFirst()
                .map(user -> "Docker's container %s runs with it: stop %s first"
                        .formatted(user.container(), user.service().isEmpty() ? "it" : "service " + user.service())));
        return containers;
    }

    /// Renames Docker's unused data directory into Panal's volume store. Returns false if the volume was already
    /// moved.
    private boolean moveToPanal(Path from, String name, Map<String, String> labels) throws IOException {
        State dockerState = DockerHost.state(from);
        boolean existsInPanal = isPresent(stateInPanal(name));
        if (dockerState != State.FILLED
                && existsInPanal
                && volumes.pathInDocker(name).equals(Optional.of(from))) {
            return false;
        }
        requirePresent("Docker", dockerState);
        DirectoryRenamer renames = DirectoryRenamer.read();
        throwIfPresent(obstacleInPanal(from, name, renames));
        requireUnused(name, false);
        renames.requireNotMounted(from);
        volumes.exchangeWithDocker(name, labels, from, to -> {
            renames.rename(from, to);
            try {
                // Docker may have started a container since the last check. After the rename, that is impossible.
                renames.requireNotMounted(to);
            } catch (IOException used) {
                renames.rename(to, from);
                if (existsInPanal) {
                    Subvolumes.create(to);
                }
                throw used;
            }
        });
        return true;
    }

    /// Checks that a volume is unused, creates the volume in dockerd, and returns the action that moves the files
    /// to Docker.
    private PreparedMove prepareMoveToDocker(Path root, Carry carry) throws IOException {
        Path to = data(root, carry.newName());
        Optional<Volumes.Volume> volume = volumes.find(carry.name());
        if (volume.isPresent()) {
            requirePresent("Panal", volume.get().hasOwnFileSystem() ? State.ELSEWHERE : State.FILLED);
            throwIfPresent(DirectoryRenamer.read().findObstacle(data(volumes.root(), carry.name()), to));
            requireUnused(carry.name(), true);
            DockerEngine engine = docker.engine()
                    .orElseThrow(() -> new IOException("Docker does not run on that server: start it first"));
            var _ = requireStoppedContainers(engine, carry.newName());
            requireLocalUnder(
                    root,
                    engine.create(
                            carry.newName(),
                            labelsFor(carry.newName(), volume.get().labels())));
        }
        return () -> moveToDocker(carry, to);
    }

    /// Renames the data directory of an unused Panal volume to Docker's path `to`. Returns false if the volume was
    /// already moved.
    private boolean moveToDocker(Carry carry, Path to) throws IOException {
        String name = carry.name();
        State panalState = stateInPanal(name);
        State dockerState = DockerHost.state(to);
        if (panalState == State.CARRIED
                && isPresent(dockerState)
                && volumes.pathInDocker(name).map(to::equals).orElse(name.equals(carry.newName()))) {
            return false;
        }
        requirePresent("Panal", panalState);
        throwIfPresent(describeNameConflict("Docker", carry.newName(), dockerState));
        requireUnused(name, true);
        DirectoryRenamer renames = DirectoryRenamer.read();
        Optional<Pins> swarm = pins;
        Optional<DurableFile> removalMarker =
                swarm.isEmpty() ? Optional.empty() : swarm.get().recordDeparture(name);
        try {
            volumes.exchangeWithDocker(name, Map.of(), to, from -> renames.rename(from, to));
            try {
                // Panal may have started a container since the last check. After the rename, that is impossible.
                users.requireNoRunningContainer(name);
            } catch (IOException used) {
                renames.rename(to, data(volumes.root(), name));
                throw used;
            }
        } catch (IOException failed) {
            if (removalMarker.isPresent() && volumes.find(name).isPresent()) {
                removalMarker.get().remove();
            }
            throw failed;
        }
        return true;
    }

    /// Throws if a Panal container or a swarm operation, such as a backup, uses the volume.
    ///
    /// @param isLeaving whether the volume moves from Panal to Docker
    private void requireUnused(String name, boolean isLeaving) throws IOException {
        users.requireNoRunningContainer(name);
        Optional<Pins> swarm = pins;
        if (swarm.isPresent()) {
            swarm.get().requireIdle(name, isLeaving);
        }
    }

    /// Throws if the volume to move has no local data directory.
    ///
    /// @param side the source for the message, `Docker` or `Panal`
    private static void requirePresent(String side, State state) throws IOException {
        if (state == State.ELSEWHERE) {
            throw new IOException(
                    "its driver options say where its files are, so there is nothing to carry: give it the same options on the other side");
        }
        if (state == State.CARRIED) {
            throw new IOException(
                    "%s has no files under this name on that server: `panal volume carry --list` shows Docker's volumes, and `panal volume ls` Panal's"
                            .formatted(side));
        }
    }

    /// Throws an `IOException` with the reason as the message, if there is a reason.
    private static void throwIfPresent(Optional<String> reason) throws IOException {
        if (reason.isPresent()) {
            throw new IOException(reason.get());
        }
    }
}
