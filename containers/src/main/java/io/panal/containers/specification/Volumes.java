package io.panal.containers.specification;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.MountPlan;
import io.panal.core.codec.Codec;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.VolumeUse;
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

/// The local volumes of this host. Each has a directory with its files and a description.
public final class Volumes {
    private static final Pattern UNNAMED = Pattern.compile("[0-9a-f]{64}");
    private static final System.Logger LOG = System.getLogger(Volumes.class.getName());
    private static final Pattern ANONYMOUS = Pattern.compile("[0-9a-f]{64}");
    private static final List<String> SUPPORTED_OPTIONS = List.of("device", "o", "type");
    private static final String DATA_DIRECTORY = "_data";
    private static final String METADATA_FILE = "about.json";

    /// Has Docker's directory for a volume that was carried in either direction.
    private static final String DOCKER_PATH_FILE = "docker";

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path root;
    private final DockerPaths docker;

    /// @param root parent of all volumes, in the daemon's data root; created with the first volume
    public Volumes(Path root) {
        this(root, DockerPaths.of(root.toAbsolutePath().resolveSibling(""), Optional.empty()));
    }

    /// @param docker redirects mounts of Docker's own directories
    public Volumes(Path root, DockerPaths docker) {
        this.root = root;
        this.docker = docker;
    }

    /// A volume.
    ///
    /// @param options `type`, `device` and `o`, if the volume has a file system of its own
    /// @param data the directory of its files
    public record Volume(
            String name, Instant createdAt, Map<String, String> labels, Map<String, String> options, Path data) {
        /// Whether the volume has a file system of its own, which is mounted only while it is used.
        public boolean hasOwnFileSystem() {
            return !(options.getOrDefault("type", "") + options.getOrDefault("device", "")).isEmpty();
        }

        /// The host's directory that the options bind; empty for any other volume.
        public Optional<Path> boundPath() {
            return VolumeUse.boundPath(options).map(Path::of);
        }

        /// The size of the volume's files; zero for a volume with a file system of its own.
        public long measureBytes() throws IOException {
            return hasOwnFileSystem() ? 0 : SingleUseThread.run(() -> FileTrees.sizeBytes(data));
        }
    }

    private record VolumeMetadata(Instant createdAt, Map<String, String> labels, Map<String, String> options) {}

    /// The path on this host for the source of a bind mount, see [DockerPaths].
    public Path resolveBindSource(String source) throws IOException {
        return docker.redirect(Path.of(source));
    }

    /// The daemon's data root.
    public Path dataRoot() {
        return docker.panal();
    }

    /// A name for an anonymous volume: 64 hexadecimal digits.
    public static String randomName() {
        byte[] bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// A user's request for a volume. Options that are not supported are refused, because the data would otherwise
    /// not be where the user expects it.
    ///
    /// @param driver empty for the default
    /// @param options the options of the driver: `type`, `device` and `o`
    /// @param subpath the part of the volume to mount; empty for all of it
    public record RequestedVolume(String name, String driver, Map<String, String> options, String subpath) {
        /// A request without options.
        public static RequestedVolume of(String name) {
            return new RequestedVolume(name, "", Map.of(), "");
        }

        /// The request that a mount contains.
        ///
        /// @param source the volume's name; if empty, a new name is chosen
        public static RequestedVolume of(String source, Optional<ContainerSpec.Mount.VolumeOptions> volumeOptions) {
            Optional<ContainerSpec.Mount.LogDriverLike> driver =
                    volumeOptions.flatMap(ContainerSpec.Mount.VolumeOptions::driverConfig);
            return new RequestedVolume(
                    source.isEmpty() ? randomName() : source,
                    driver.map(ContainerSpec.Mount.LogDriverLike::name).orElse(""),
                    driver.map(ContainerSpec.Mount.LogDriverLike::options).orElse(Map.of()),
                    volumeOptions.map(ContainerSpec.Mount.VolumeOptions::subpath).orElse(""));
        }

        /// The mount for a container's plan.
        public MountPlan toMountPlan(Volume volume, ContainerSpec.Mount mount) {
            return new MountPlan.Volume(
                    volume.data().toString(),
                    mount.target(),
                    mount.readOnly(),
                    mount.volumeOptions().map(options -> !options.noCopy()).orElse(true),
                    Optional.of(subpath).filter(part -> !part.isEmpty()),
                    mount.source().isEmpty());
        }

        public boolean isLocal() {
            return driver.isEmpty() || driver.equals("local");
        }

        /// Why the request cannot be fulfilled, for users; empty if it can.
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

    /// Whether the text is a valid name for a volume.
    public static boolean isValidName(String name) {
        return VolumeUse.isValidName(name);
    }

    /// Finds or creates a volume. As in Docker, an existing volume keeps its labels and options.
    ///
    /// @throws IllegalArgumentException if the name is invalid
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
        // The description is written first, so that a volume with files always has one.
        new DurableFile(folder.resolve(METADATA_FILE)).replace(Codec.JSON.write(metadata));
        if (ANONYMOUS.matcher(name).matches()) {
            Files.createDirectories(folder.resolve(DATA_DIRECTORY));
        } else {
            Subvolumes.create(folder.resolve(DATA_DIRECTORY));
        }
        DurableFile.flush(folder);
        return volume(name, metadata);
    }

    /// Finds a volume by name. If it has no description, it has no labels, and its creation time is that of its
    /// directory.
    ///
    /// @throws IOException if its description is damaged. It may name another file system, so the volume must not
    ///     be used as a plain directory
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

    /// Reads only names, because a file system that does not answer may be mounted on the volume's directory.
    private static boolean hasData(Path folder) throws IOException {
        try (Stream<Path> entries = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return entries.anyMatch(entry -> entry.endsWith(DATA_DIRECTORY));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static VolumeMetadata read(Path file) throws IOException {
        try {
            return Objects.requireNonNull(Codec.JSON.read(Files.readAllBytes(file), VolumeMetadata.class), "it is empty");
        } catch (RuntimeException damaged) {
            throw ContainersException.failure(
                    "%s is damaged (%s): restore it, or delete it to keep the volume without labels and options"
                            .formatted(file, DamagedData.reason(damaged)));
        }
    }

    private Volume volume(String name, VolumeMetadata metadata) {
        Path data = root.resolve(name).resolve(DATA_DIRECTORY);
        return new Volume(name, metadata.createdAt(), metadata.labels(), metadata.options(), data);
    }

    /// The name of a container's first volume with driver options, which can make it a directory of the host.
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

    /// The volume whose directory is `data`.
    static Optional<Volume> findByDataPath(Path data) throws IOException {
        Path folder = data.getParent();
        return folder == null || folder.getParent() == null
                ? Optional.empty()
                : new Volumes(folder.getParent()).find(nameOf(data));
    }

    /// All volumes, ordered by name. One that cannot be read is left out, with a line in the log.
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

    /// Removes a volume with its files, if it exists.
    public synchronized void remove(String name) throws IOException {
        Path folder = root.resolve(name);
        if (!isValidName(name) || !Files.isDirectory(folder)) {
            return;
        }
        // A share that arrived during the removal would lose its files.
        if (MountProbes.isMounting(folder.resolve(DATA_DIRECTORY))) {
            throw ContainersException.conflict(
                    "volume %s is still being mounted: try again when its server responds, or the kernel has given up"
                            .formatted(name));
        }
        // A daemon may have died while the volume's own file system was mounted. It must be unmounted first,
        // otherwise its files would be deleted.
        HostMounts.detach(folder.resolve(DATA_DIRECTORY));
        // The description goes last, so that a volume whose removal failed still has it.
        Subvolumes.delete(folder.resolve(DATA_DIRECTORY));
        Subvolumes.delete(folder);
        DurableFile.flush(root);
    }

    /// While this file exists, no container starts with the volume whose directory is `data`.
    public static Path frozenMark(Path data) {
        return data.resolveSibling("frozen");
    }

    /// This file says which pinned volume of the swarm the directory `data` is.
    public static Path claimMark(Path data) {
        return data.resolveSibling("claim");
    }

    /// Files that arrive under a name are not the pinned volume that has left it.
    private static void dropClaim(Path data) throws IOException {
        new DurableFile(claimMark(data)).remove();
        new DurableFile(frozenMark(data)).remove();
    }

    /// The directory of Docker from which a volume has come, or to which it has gone.
    public Optional<Path> pathInDocker(String name) throws IOException {
        return new DurableFile(root.resolve(name).resolve(DOCKER_PATH_FILE))
                .read()
                .map(path -> Path.of(new String(path, StandardCharsets.UTF_8)));
    }

    /// Renames a directory to or from `data`.
    public interface Rename {
        void run(Path data) throws IOException;
    }

    /// Lets a volume's files come from Docker or go there. While they are there, [#ensure] makes no empty volume.
    ///
    /// @param labels for a volume that does not exist yet
    public synchronized void exchangeWithDocker(String name, Map<String, String> labels, Path inDocker, Rename rename)
            throws IOException {
        Path folder = root.resolve(name);
        new DurableFile(folder.resolve(DOCKER_PATH_FILE)).write(inDocker.toString().getBytes(StandardCharsets.UTF_8));
        if (!hasData(folder)) {
            dropClaim(folder.resolve(DATA_DIRECTORY));
            new DurableFile(folder.resolve(METADATA_FILE))
                    .write(Codec.JSON.write(new VolumeMetadata(Instant.now(), new TreeMap<>(labels), Map.of())));
            DurableFile.flush(root);
        }
        rename.run(folder.resolve(DATA_DIRECTORY));
    }

    /// The parent of all volumes. Names in it that begin with a dot belong to no volume.
    public Path root() {
        return root;
    }

    /// Gives a volume another name, which no volume has.
    public synchronized void rename(String name, String newName) throws IOException {
        DurableFile.rename(root.resolve(name), root.resolve(newName));
    }

    /// Makes a directory of the same file system a volume. Its files are in its subdirectory `_data`.
    ///
    /// @throws IOException also if a volume has the name
    public synchronized void install(Path folder, String name, Map<String, String> labels) throws IOException {
        new DurableFile(folder.resolve(METADATA_FILE))
                .write(Codec.JSON.write(new VolumeMetadata(Instant.now(), new TreeMap<>(labels), Map.of())));
        if (find(name).isEmpty()) {
            // What is left of a volume whose files somebody has deleted.
            remove(name);
        }
        DurableFile.rename(folder, root.resolve(name));
    }

    /// Name of the volume whose directory is `data`.
    public static String nameOf(Path data) {
        Path folder = data.getParent();
        return folder == null ? "" : String.valueOf(folder.getFileName());
    }

    /// Whether a volume is anonymous.
    public static boolean isAnonymous(String volume) {
        return UNNAMED.matcher(volume).matches();
    }

    /// Whether a container uses the volume whose files are at `data`.
    public static boolean isUsedBy(Container container, String data) {
        return sources(container).anyMatch(data::equals);
    }

    /// Whether files would be deleted with the container's anonymous volumes.
    public static boolean hasAnonymousFiles(Container container) {
        return container.plan().mounts().stream()
                .anyMatch(mount -> mount instanceof MountPlan.Volume volume
                        && volume.anonymous()
                        && hasFiles(Path.of(volume.source())));
    }

    private static boolean hasFiles(Path data) {
        try (Stream<Path> files =
                findByDataPath(data).filter(Volume::hasOwnFileSystem).isPresent() ? Stream.empty() : Files.list(data)) {
            return files.findAny().isPresent();
        } catch (IOException _) {
            // It was removed a moment ago.
            return false;
        }
    }

    /// Where the files of a container's volumes are.
    public static Stream<String> sources(Container container) {
        return container.plan().mounts().stream()
                .flatMap(mount ->
                        mount instanceof MountPlan.Volume volume ? Stream.of(volume.source()) : Stream.empty());
    }
}
