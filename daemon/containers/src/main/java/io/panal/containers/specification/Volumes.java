package io.panal.containers.specification;

import io.panal.api.codec.Codec;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.VolumeUse;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.core.volume.UncarriedVolumes;
import io.panal.kernel.disk.DamagedData;
import io.panal.kernel.disk.Directories;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.MountProbes;
import io.panal.kernel.system.SingleUseThread;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Stores this host's local volumes. Each volume is a directory with the files in `_data` and the metadata in
/// `about.json`.
public final class Volumes {
    /// Matches the generated name of an anonymous volume.
    private static final Pattern UNNAMED = Pattern.compile("[0-9a-f]{64}");
    private static final System.Logger LOG = System.getLogger(Volumes.class.getName());
    /// Matches the names of anonymous volumes, which get a plain directory instead of a btrfs subvolume.
    private static final Pattern ANONYMOUS = Pattern.compile("[0-9a-f]{64}");
    /// The accepted options of the `local` volume driver.
    private static final List<String> SUPPORTED_OPTIONS = List.of("device", "o", "type");
    /// The subdirectory of a volume that contains the user's files.
    private static final String DATA_DIRECTORY = "_data";
    /// The file with a volume's creation time, labels and driver options.
    private static final String METADATA_FILE = "about.json";

    /// The file that stores a volume's path in Docker's data root, after the volume was moved between Docker and
    /// Panal.
    private static final String DOCKER_PATH_FILE = "docker";

    /// Generates the names of anonymous volumes.
    private static final SecureRandom RANDOM = new SecureRandom();

    /// The parent directory of all volumes.
    private final Path root;
    /// Redirects bind mounts of Docker's directories and socket to Panal's equivalents.
    private final DockerPaths docker;

    /// Creates a volume store whose data root is the parent of `root`, without redirection of Docker's socket.
    ///
    /// @param root the parent directory of all volumes; created with the first volume
    public Volumes(Path root) {
        this(root, DockerPaths.of(root.toAbsolutePath().resolveSibling(""), Optional.empty()));
    }

    /// Creates a volume store below `root`.
    ///
    /// @param docker the redirection for bind mounts of Docker's directories
    public Volumes(Path root, DockerPaths docker) {
        this.root = root;
        this.docker = docker;
    }

    /// A local volume with its metadata.
    ///
    /// @param options the driver options `type`, `device` and `o`, if the volume has a separate file system
    /// @param data the directory of the volume's files
    public record Volume(
            String name, Instant createdAt, Map<String, String> labels, Map<String, String> options, Path data) {
        /// Returns whether driver options back the volume with a separate file system, which is mounted only
        /// while in use.
        public boolean hasOwnFileSystem() {
            return !(options.getOrDefault("type", "") + options.getOrDefault("device", "")).isEmpty();
        }

        /// Returns the host directory that the driver options bind-mount; empty for any other volume.
        public Optional<Path> boundPath() {
            return VolumeUse.boundPath(options).map(Path::of);
        }

        /// Sums the sizes of the volume's files; returns 0 for a volume with a separate file system.
        public long measureBytes() throws IOException {
            return hasOwnFileSystem() ? 0 : SingleUseThread.run(() -> FileTrees.sizeBytes(data));
        }
    }

    /// The content of a volume's `about.json`: creation time, labels and driver options.
    private record VolumeMetadata(Instant createdAt, Map<String, String> labels, Map<String, String> options) {}

    /// Returns the host path for the source of a bind mount, with Docker's paths redirected by [DockerPaths].
    public Path resolveBindSource(String source) throws IOException {
        return docker.redirect(Path.of(source));
    }

    /// Returns the root directory of the daemon's persistent data.
    public Path dataRoot() {
        return docker.panal();
    }

    /// Generates a name for an anonymous volume: 64 random hexadecimal digits.
    public static String randomName() {
        byte[] bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// A user's request for a volume. Unsupported options are rejected, because the data would otherwise end up in
    /// an unexpected place.
    ///
    /// @param driver the driver's name; empty for the default
    /// @param options the driver options: `type`, `device` and `o`
    /// @param subpath the path within the volume to mount; empty for the whole volume
    public record RequestedVolume(String name, String driver, Map<String, String> options, String subpath) {
        /// Creates a request for a local volume without driver options or subpath.
        public static RequestedVolume of(String name) {
            return new RequestedVolume(name, "", Map.of(), "");
        }

        /// Creates the request from a mount's source and volume options.
        ///
        /// @param source the volume's name; if empty, a random name is generated
        public static RequestedVolume of(String source, Optional<ContainerSpec.Mount.VolumeOptions> volumeOptions) {
            Optional<ContainerSpec.Mount.LogDriverLike> driver =
                    volumeOptions.flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig);
            return new RequestedVolume(
                    source.isEmpty() ? randomName() : source,
                    driver.map(ContainerSpec.Mount.LogDriverLike::name).orElse(""),
                    driver.map(ContainerSpec.Mount.LogDriverLike::options).orElse(Map.of()),
                    volumeOptions
                            .map(ContainerSpec.Mount.VolumeOptions::subpath)
                            .orElse(""));
        }

        /// Returns the entry for a container's plan that mounts the volume, or the requested subpath, at the
        /// mount's target.
        public MountPlan toMountPlan(Volume volume, ContainerSpec.Mount mount) {
            return new MountPlan.Volume(
                    volume.data().toString(),
                    mount.target(),
                    mount.readOnly(),
                    mount.volumeOptions().map(options -> !options.noCopy()).orElse(true),
                    Optional.of(subpath).filter(part -> !part.isEmpty()),
                    mount.source().isEmpty());
        }

        /// Returns whether the request uses the `local` driver, explicitly or by default.
        public boolean isLocal() {
            return driver.isEmpty() || driver.equals("local");
        }

        /// Validates the driver, name, subpath and options, and returns the error message for the user; empty
        /// if the request is valid.
        public Optional<String> findError() {
            if (!isLocal()) {
                return Optional.of("create %s: error looking up volume plugin %s: plugin \"%s\" not found"
                        .formatted(name, driver, driver));
            }
            if (!isValidName(name)) {
                return Optional.of(
                        "create %s: \"%s\" includes invalid characters for a local volume name, only \"[a-zA-Z0-9][a-zA-Z0-9_.-]\" are allowed. If you intended to pass a host directory, use absolute path"
                                .formatted(name, name));
            }
            Path part = Path.of(subpath).normalize();
            return part.isAbsolute() || part.startsWith("..")
                    ? Optional.of(
                            "invalid mount config for type \"volume\": subpath must be a relative path within the volume")
                    : findOptionError().map(reason -> "create %s: %s".formatted(name, reason));
        }

        /// Returns dockerd's error message for an unsupported or missing driver option; empty if the options
        /// are valid.
        private Optional<String> findOptionError() {
            for (String option : new TreeSet<>(options.keySet())) {
                if (option.equals("size")) {
                    return Optional.of("quota size requested but no quota support");
                }
                if (!SUPPORTED_OPTIONS.contains(option)) {
                    return Optional.of("invalid option: \"%s\"".formatted(option));
                }
            }
            return Stream.of("device", "type")
                    .filter(needed -> !options.isEmpty() && !options.containsKey(needed))
                    .findFirst()
                    .map("missing required option: \"%s\""::formatted);
        }
    }

    /// Returns whether a string is a valid volume name.
    public static boolean isValidName(String name) {
        return VolumeUse.isValidName(name);
    }

    /// Finds or creates a volume. As in Docker, an existing volume keeps its labels and options.
    ///
    /// @throws IllegalArgumentException if the name is invalid
    /// @throws ContainersException if the volume's files were handed over to Docker and are still there
    public synchronized Volume ensure(RequestedVolume request, Map<String, String> labels) throws IOException {
        String name = request.name();
        if (!isValidName(name)) {
            throw new IllegalArgumentException("invalid name for a volume: " + name);
        }
        Optional<Volume> present = find(name);
        if (present.isPresent()) {
            return present.get();
        }
        Path folder = root.resolve(name);
        Optional<Path> dockerPath = pathInDocker(name);
        if (dockerPath.isPresent()) {
            if (request.options().isEmpty() && !UncarriedVolumes.ignoresDocker(labels) && hasFiles(dockerPath.get())) {
                throw ContainersException.conflict(UncarriedVolumes.localRefusal(name));
            }
            dropClaim(folder.resolve(DATA_DIRECTORY));
            new DurableFile(folder.resolve(DOCKER_PATH_FILE)).remove();
        }
        var metadata = new VolumeMetadata(Instant.now(), new TreeMap<>(labels), new TreeMap<>(request.options()));
        // The metadata is written first, so that a volume with files always has metadata.
        new DurableFile(folder.resolve(METADATA_FILE)).replace(Codec.JSON.write(metadata));
        if (ANONYMOUS.matcher(name).matches()) {
            Files.createDirectories(folder.resolve(DATA_DIRECTORY));
        } else {
            Subvolumes.create(folder.resolve(DATA_DIRECTORY));
        }
        DurableFile.flush(folder);
        return volume(name, metadata);
    }

    /// Finds a volume by name. A volume without a metadata file has no labels, and uses the directory's
    /// modification time as creation time.
    ///
    /// @throws IOException if the metadata is corrupt. The metadata may name another file system, so the volume
    ///     must not be used as a plain directory
    public Optional<Volume> find(String name) throws IOException {
        if (!isValidName(name) || !hasData(root.resolve(name))) {
            return Optional.empty();
        }
        Path metadataFile = root.resolve(name).resolve(METADATA_FILE);
        return Optional.of(volume(
                name,
                Files.exists(metadataFile)
                        ? read(metadataFile)
                        : new VolumeMetadata(
                                Files.getLastModifiedTime(root.resolve(name)).toInstant(), Map.of(), Map.of())));
    }

    /// Returns whether a volume's folder contains `_data`. Lists only the names, because an unresponsive file
    /// system may be mounted on `_data`.
    private static boolean hasData(Path folder) throws IOException {
        try (Stream<Path> entries = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return entries.anyMatch(entry -> entry.endsWith(DATA_DIRECTORY));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// Parses a volume's `about.json`; fails with repair advice if the file is corrupt.
    private static VolumeMetadata read(Path file) throws IOException {
        try {
            return Objects.requireNonNull(
                    Codec.JSON.read(Files.readAllBytes(file), VolumeMetadata.class), "it is empty");
        } catch (RuntimeException damaged) {
            throw ContainersException.failure(
                    "%s is damaged (%s): restore it, or delete it to keep the volume without labels and options"
                            .formatted(file, DamagedData.reason(damaged)));
        }
    }

    /// Combines a volume's stored metadata with the path of the data directory.
    private Volume volume(String name, VolumeMetadata metadata) {
        Path data = root.resolve(name).resolve(DATA_DIRECTORY);
        return new Volume(name, metadata.createdAt(), metadata.labels(), metadata.options(), data);
    }

    /// Returns the name of a container's first volume with driver options, which can map a volume to a host
    /// directory.
    public static Optional<String> firstWithOptions(Container container) throws IOException {
        for (MountPlan mount : container.plan().mounts()) {
            if (mount instanceof MountPlan.Volume mounted) {
                Optional<Volume> volume = findByDataPath(Path.of(mounted.source()));
                if (volume.isPresent() && !volume.get().options().isEmpty()) {
                    return volume.map(Volume::name);
                }
            }
        }
        return Optional.empty();
    }

    /// Returns the volume whose data directory is `data`, if any.
    static Optional<Volume> findByDataPath(Path data) throws IOException {
        Path folder = data.getParent();
        return folder == null || folder.getParent() == null
                ? Optional.empty()
                : new Volumes(folder.getParent()).find(nameOf(data));
    }

    /// Returns all volumes, sorted by name. An unreadable volume is skipped with a warning in the log.
    public List<Volume> list() throws IOException {
        if (!Files.isDirectory(root)) {
            return List.of();
        }
        List<Volume> volumes = new ArrayList<>();
        for (Path folder : Directories.list(root).stream().sorted().toList()) {
            try {
                find(String.valueOf(folder.getFileName())).ifPresent(volumes::add);
            } catch (IOException damaged) {
                LOG.log(Level.WARNING, () -> "set aside a volume reason=" + damaged.getMessage());
            }
        }
        return volumes;
    }

    /// Removes a volume and its files; does nothing if the volume does not exist.
    ///
    /// @throws ContainersException if the volume is still being mounted
    public synchronized void remove(String name) throws IOException {
        Path folder = root.resolve(name);
        if (!isValidName(name) || !Files.isDirectory(folder)) {
            return;
        }
        // If the mount of a share completed during the removal, the share's files would be deleted.
        if (MountProbes.isMounting(folder.resolve(DATA_DIRECTORY))) {
            throw ContainersException.conflict(
                    "volume %s is still being mounted: try again when its server responds, or the kernel has given up"
                            .formatted(name));
        }
        // A daemon may have died while the volume's own file system was mounted. It must be unmounted first,
        // otherwise its files would be deleted.
        HostMounts.detach(folder.resolve(DATA_DIRECTORY));
        // The metadata is deleted last, so that a volume whose removal failed still has metadata.
        Subvolumes.delete(folder.resolve(DATA_DIRECTORY));
        Subvolumes.delete(folder);
        DurableFile.flush(root);
    }

    /// Returns the path of the marker file that blocks containers from starting with the volume at `data`.
    public static Path frozenMark(Path data) {
        return data.resolveSibling("frozen");
    }

    /// Returns the path of the marker file that links the local directory `data` to the swarm's record of a
    /// node-bound (pinned) volume.
    public static Path claimMark(Path data) {
        return data.resolveSibling("claim");
    }

    /// Detaches a local data directory from a swarm-managed volume, so that a new volume is not mistaken for an
    /// older volume of the same name. Deletes the marker file that records the link, and the marker file that
    /// blocks container starts.
    private static void dropClaim(Path data) throws IOException {
        new DurableFile(claimMark(data)).remove();
        new DurableFile(frozenMark(data)).remove();
    }

    /// Returns a volume's directory in Docker's data root, if the volume was moved between Docker and Panal.
    public Optional<Path> pathInDocker(String name) throws IOException {
        return new DurableFile(root.resolve(name).resolve(DOCKER_PATH_FILE))
                .read()
                .map(path -> Path.of(new String(path, StandardCharsets.UTF_8)));
    }

    /// A callback that moves a volume's files between Docker and Panal by renaming a directory.
    public interface Rename {
        /// Renames Docker's directory to the volume's data directory `data`, or the reverse.
        void run(Path data) throws IOException;
    }

    /// Moves a volume's files from Docker to Panal or back, by running `rename`. First records the volume's
    /// directory in Docker, so that [#ensure] does not create an empty volume while Docker has the files.
    ///
    /// @param labels the labels to use if the volume does not exist yet
    public synchronized void exchangeWithDocker(String name, Map<String, String> labels, Path inDocker, Rename rename)
            throws IOException {
        Path folder = root.resolve(name);
        new DurableFile(folder.resolve(DOCKER_PATH_FILE))
                .write(inDocker.toString().getBytes(StandardCharsets.UTF_8));
        if (!hasData(folder)) {
            dropClaim(folder.resolve(DATA_DIRECTORY));
            new DurableFile(folder.resolve(METADATA_FILE))
                    .write(Codec.JSON.write(new VolumeMetadata(Instant.now(), new TreeMap<>(labels), Map.of())));
            DurableFile.flush(root);
        }
        rename.run(folder.resolve(DATA_DIRECTORY));
    }

    /// Returns the parent directory of all volumes. Entries whose names begin with a dot are not volumes.
    public Path root() {
        return root;
    }

    /// Renames a volume durably. The new name must be unused.
    public synchronized void rename(String name, String newName) throws IOException {
        DurableFile.rename(root.resolve(name), root.resolve(newName));
    }

    /// Moves a prepared directory on the same file system into place as a volume. The files must be in the
    /// subdirectory `_data`.
    ///
    /// @throws IOException if the move fails, or a volume with the name exists
    public synchronized void install(Path folder, String name, Map<String, String> labels) throws IOException {
        new DurableFile(folder.resolve(METADATA_FILE))
                .write(Codec.JSON.write(new VolumeMetadata(Instant.now(), new TreeMap<>(labels), Map.of())));
        if (find(name).isEmpty()) {
            // Removes the leftovers of a volume whose data directory was deleted.
            remove(name);
        }
        DurableFile.rename(folder, root.resolve(name));
    }

    /// Copies a volume's creation time, labels and options, if any, from one folder to another.
    public void copyMetadata(Path from, Path to) throws IOException {
        Optional<byte[]> metadata = new DurableFile(from.resolve(METADATA_FILE)).read();
        if (metadata.isPresent()) {
            new DurableFile(to.resolve(METADATA_FILE)).write(metadata.get());
        }
    }

    /// Returns the name of the volume whose data directory is `data`.
    public static String nameOf(Path data) {
        Path folder = data.getParent();
        return folder == null ? "" : String.valueOf(folder.getFileName());
    }

    /// Returns whether a name has the form of an anonymous volume's name: 64 hexadecimal digits.
    public static boolean isAnonymous(String volume) {
        return UNNAMED.matcher(volume).matches();
    }

    /// Returns whether a container mounts the volume whose data directory is `data`.
    public static boolean isUsedBy(Container container, String data) {
        return sources(container).anyMatch(data::equals);
    }

    /// Returns whether removing a container's anonymous volumes would delete any file.
    public static boolean hasAnonymousFiles(Container container) {
        return container.plan().mounts().stream()
                .anyMatch(mount -> mount instanceof MountPlan.Volume volume
                        && volume.anonymous()
                        && !InheritanceMark.exists(Path.of(volume.source()))
                        && hasFiles(Path.of(volume.source())));
    }

    /// Returns whether a volume's data directory has any entry; false if the volume is missing or has a separate
    /// file system.
    private static boolean hasFiles(Path data) {
        try (Stream<Path> files =
                findByDataPath(data).filter(Volume::hasOwnFileSystem).isPresent() ? Stream.empty() : Files.list(data)) {
            return files.findAny().isPresent();
        } catch (IOException _) {
            // It was removed a moment ago.
            return false;
        }
    }

    /// Returns the data directories of the volumes that a container mounts.
    public static Stream<String> sources(Container container) {
        return container.plan().mounts().stream()
                .flatMap(mount ->
                        mount instanceof MountPlan.Volume volume ? Stream.of(volume.source()) : Stream.empty());
    }
}
