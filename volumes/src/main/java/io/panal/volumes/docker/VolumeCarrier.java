package io.panal.volumes.docker;

import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.core.codec.Since;
import io.panal.core.text.Printable;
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

/// Hands this server's volumes over, and knows which ones are still Docker's.
public final class VolumeCarrier {
    static final String STACK_LABEL = "com.docker.stack.namespace";
    private static final String ANONYMOUS_LABEL = "com.docker.volume.anonymous";
    private static final System.Logger LOG = System.getLogger(VolumeCarrier.class.getName());

    /// As many as fit into one message.
    private static final int LISTED_MAX = 2000;

    private final Volumes volumes;
    private final DockerHost docker;
    private final UsageCheck users;
    private final Lock lock = new ReentrantLock(true);
    private volatile Optional<Pins> pins = Optional.empty();

    /// Panal's containers.
    public interface UsageCheck {
        /// @throws IOException if one runs with the volume, after waiting for those that are starting
        void requireNoRunningContainer(String name) throws IOException;
    }

    /// The swarm's part in this server's volumes.
    public interface Pins {
        /// @throws IOException if the swarm is working on the volume
        void requireIdle(String name, boolean isLeaving) throws IOException;

        /// Notes that the volume's absence will be no loss.
        ///
        /// @return the note, if the volume is pinned
        Optional<DurableFile> recordDeparture(String name) throws IOException;

        /// Returns when a report of the present state is on its way to the leader.
        void awaitReport() throws InterruptedException;
    }

    /// @param newName the name on the other side
    public record Carry(String name, String newName, boolean isBack) {
        /// Returns the name that the volume has in Panal, in either direction.
        public String nameInPanal() {
            return isBack ? name : newName;
        }
    }

    /// @param isChanged whether a volume has changed sides
    /// @param knowsUsers whether dockerd was found, and has named the containers of the listed volumes
    /// @param error empty after success
    /// @param containers Docker's containers outside services; an older node sends none
    public record Response(
            List<DockerVolume> volumes,
            boolean isChanged,
            boolean knowsUsers,
            String error,
            @Since("0.3.1") List<DockerContainer> containers) {
        public Response {
            volumes = List.copyOf(volumes);
            error = Printable.line(error);
            containers = List.copyOf(containers);
        }

        /// Converts the fields that nodes exchange to the outcome of a request to carry one volume.
        public CarryResult result() {
            if (!error.isEmpty()) {
                return new CarryResult.Failed(error);
            }
            return isChanged ? new CarryResult.Carried() : new CarryResult.AlreadyThere();
        }

        public static Response ofError(String error) {
            return new Response(List.of(), false, false, error, List.of());
        }
    }

    public VolumeCarrier(Volumes volumes, DockerHost docker, UsageCheck users) {
        this.volumes = volumes;
        this.docker = docker;
        this.users = users;
    }

    /// @param swarm empty while this node is in no swarm
    public void attachSwarm(Optional<Pins> swarm) {
        pins = swarm;
    }

    /// No volume changes sides during the work.
    public <T> T runExclusively(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    public boolean hasDocker() {
        return dockerVolumesRoot().isPresent();
    }

    /// Docker's directory may have become Panal's, or a link to it.
    private Optional<Path> dockerVolumesRoot() {
        return docker.volumesRoot().filter(root -> {
            try {
                return !Files.isSameFile(root, volumes.root());
            } catch (IOException _) {
                return true;
            }
        });
    }

    /// The named volumes of which Docker has files and Panal has none, in order.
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

    /// @throws IOException if a task would start without the files that Docker has
    public void requireCarried(String name, Map<String, String> labels) throws IOException {
        if (Volumes.isValidName(name)
                && !UncarriedVolumes.ignoresDocker(labels)
                && dockerVolumesRoot().filter(root -> isUncarried(root, name)).isPresent()) {
            throw new IOException(UncarriedVolumes.localRefusal(name));
        }
    }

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

    /// Where Docker has the files for a name: a volume may have gone back under another one.
    private Path findDockerData(Path root, String name) throws IOException {
        Path same = data(root, name);
        return DockerHost.state(same) == State.CARRIED
                ? volumes.pathInDocker(name).orElse(same)
                : same;
    }

    private State stateInPanal(String name) throws IOException {
        return volumes.find(name).filter(Volumes.Volume::hasOwnFileSystem).isPresent()
                ? State.ELSEWHERE
                : DockerHost.state(data(volumes.root(), name));
    }

    private static Path data(Path root, String name) {
        return root.resolve(name).resolve("_data");
    }

    private static Stream<String> names(Path root) {
        try {
            return Directories.list(root).stream()
                    .map(folder -> String.valueOf(folder.getFileName()))
                    .filter(Volumes::isValidName);
        } catch (IOException _) {
            return Stream.empty();
        }
    }

    /// @param request empty asks for the list
    public Response respond(Optional<Carry> request) throws InterruptedException {
        try {
            return request.isEmpty()
                    ? new Response(list(), false, hasDocker() && docker.engine().isPresent(), "", listContainers())
                    : new Response(List.of(), carry(request.get()), false, "", List.of());
        } catch (IOException failed) {
            return Response.ofError(String.valueOf(failed.getMessage()));
        }
    }

    private List<DockerContainer> listContainers() throws IOException {
        Optional<DockerEngine> engine = hasDocker() ? docker.engine() : Optional.empty();
        return engine.isEmpty() ? List.of() : engine.get().listPlainContainers();
    }

    /// Anonymous volumes without a container come last.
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

    private static boolean isPresent(State state) {
        return state == State.FILLED || state == State.EMPTY;
    }

    private Optional<String> obstacleInPanal(Path from, String name, DirectoryRenamer renames) throws IOException {
        Optional<String> taken = describeNameConflict("Panal", name, stateInPanal(name));
        return taken.isPresent() ? taken : renames.findObstacle(from, data(volumes.root(), name));
    }

    private static Optional<String> describeNameConflict(String side, String name, State state) {
        return state == State.FILLED || state == State.ELSEWHERE
                ? Optional.of(
                        "%s has a volume %s with %s there, and nothing is overwritten: remove the one that you do not need, or give another name with --as"
                                .formatted(side, name, state == State.FILLED ? "files" : "driver options"))
                : Optional.empty();
    }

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

    /// @return false if it was there already
    private boolean carry(Carry carry) throws IOException, InterruptedException {
        for (String name : List.of(carry.name(), carry.newName())) {
            if (!Volumes.isValidName(name)) {
                throw new IOException(
                        "\"%s\" is no name for a volume: use 2 or more of [a-zA-Z0-9_.-]".formatted(name));
            }
        }
        Path root = dockerVolumesRoot().orElseThrow(() -> new IOException(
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

    private interface PreparedMove {
        boolean run() throws IOException;
    }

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
            // A deployer's service mounts only volumes of its stack, and an anonymous one does not name that.
            requireStoppedContainers(engine.orElseThrow(), name).stream()
                    .map(DockerVolume.User::stack)
                    .filter(stack -> Volumes.isAnonymous(name) && carry.newName().startsWith(stack + "_"))
                    .forEach(stack -> labels.putIfAbsent(STACK_LABEL, stack));
        }
        return () -> moveToPanal(from, carry.newName(), labels);
    }

    /// `docker volume prune` deletes what has the label of an anonymous volume.
    private static Map<String, String> labelsFor(String name, Map<String, String> labels) {
        Map<String, String> kept = new TreeMap<>(labels);
        if (!Volumes.isAnonymous(name)) {
            kept.remove(ANONYMOUS_LABEL);
        }
        return kept;
    }

    /// @throws IOException if one of the volume's containers runs
    private static List<DockerVolume.User> requireStoppedContainers(DockerEngine engine, String name) throws IOException {
        List<DockerVolume.User> containers = engine.containersByVolume().getOrDefault(name, List.of());
        throwIfPresent(containers.stream()
                .filter(DockerVolume.User::isRunning)
                .findFirst()
                .map(user -> "Docker's container %s runs with it: stop %s first"
                        .formatted(user.container(), user.service().isEmpty() ? "it" : "service " + user.service())));
        return containers;
    }

    private boolean moveToPanal(Path from, String name, Map<String, String> labels) throws IOException {
        State dockerState = DockerHost.state(from);
        boolean existsInPanal = isPresent(stateInPanal(name));
        if (dockerState != State.FILLED && existsInPanal && volumes.pathInDocker(name).equals(Optional.of(from))) {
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
                // Docker may have started a container since the last look. From now on it cannot.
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
                // Panal may have started a container since the last look. From now on it cannot.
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

    private void requireUnused(String name, boolean isLeaving) throws IOException {
        users.requireNoRunningContainer(name);
        Optional<Pins> swarm = pins;
        if (swarm.isPresent()) {
            swarm.get().requireIdle(name, isLeaving);
        }
    }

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

    private static void throwIfPresent(Optional<String> reason) throws IOException {
        if (reason.isPresent()) {
            throw new IOException(reason.get());
        }
    }
}
