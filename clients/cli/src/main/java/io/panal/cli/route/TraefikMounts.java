package io.panal.cli.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Reads files by path in Traefik's container, through the bind mounts and configs that the CLI can access.
final class TraefikMounts {
    /// The maximum size of a Traefik configuration file on this host.
    private static final int BYTES_MAX = 1 << 20;
    /// Marks a `--traefik-file` value as the name of a swarm config instead of a path.
    private static final String CONFIG_PREFIX = "config:";

    /// The origin of a file or directory that is mounted into Traefik's container.
    private sealed interface Source {
        /// A mount whose source is a path on the CLI's host.
        record Local(Path path) implements Source {}

        /// A mounted swarm config, whose content is fetched from the daemon.
        record Config(String name) implements Source {}

        /// A mounted file whose content is inline in a compose file.
        record Text(String text) implements Source {}

        /// A mount that the CLI cannot read, such as a secret or a volume.
        ///
        /// @param place the description of the source, for the error message
        record Unreadable(String place) implements Source {}
    }

    /// The origin of each mount, by target path in Traefik's container.
    private final NavigableMap<Path, Source> sources = new TreeMap<>();
    /// The daemon from which swarm configs are fetched; empty when reading compose files.
    private final Optional<EngineClient> engine;
    /// The working directory of Traefik's container, against which relative paths are resolved.
    private final Path workingDirectory;

    TraefikMounts(ContainerSpecView container, ServiceSource swarm) {
        engine = swarm.engine();
        workingDirectory = Path.of("/").resolve(container.workingDirectory());
        for (MountView mount : container.mounts()) {
            String source = mount.source();
            sources.put(
                    containerPath(mount.target()),
                    switch (mount.type()) {
                        case ServiceSource.INLINE_MOUNT_TYPE -> new Source.Text(source);
                        case "bind", "" ->
                            swarm.isLocal()
                                    ? new Source.Local(Path.of(source))
                                    : new Source.Unreadable(source + " on a node");
                        default -> new Source.Unreadable("the %s %s".formatted(mount.type(), source));
                    });
        }
        for (ContainerSpecView.Reference config : container.configs()) {
            sources.put(Path.of("/").resolve(config.fileName()), new Source.Config(config.configName()));
        }
        for (ContainerSpecView.Reference secret : container.secrets()) {
            sources.put(
                    Path.of("/run/secrets").resolve(secret.fileName()),
                    new Source.Unreadable("the secret " + secret.secretName()));
        }
    }

    /// Substitutes a user-supplied copy for a path in Traefik's container.
    ///
    /// @param copy a path on this host, or `config:NAME`
    void replace(String target, String copy) throws CommandFailure {
        boolean isConfig = copy.startsWith(CONFIG_PREFIX);
        if (!isConfig && !Files.exists(Path.of(copy))) {
            throw CommandFailure.because("--traefik-file: there is no file " + copy);
        }
        sources.put(
                containerPath(target),
                isConfig ? new Source.Config(copy.substring(CONFIG_PREFIX.length())) : new Source.Local(Path.of(copy)));
    }

    /// Returns whether the path is exactly the target of a mount.
    boolean isMounted(String path) {
        return sources.containsKey(containerPath(path));
    }

    /// Reads the file at a path in Traefik's container.
    ///
    /// @return empty if no mount contains the file
    /// @throws CommandFailure if the path lies in an unreadable mount
    Optional<TraefikDocument> readFile(String path) throws CommandFailure, IOException {
        Optional<Map.Entry<Path, Source>> mount = mountOf(containerPath(path));
        if (mount.isEmpty()) {
            return Optional.empty();
        }
        Path target = mount.get().getKey();
        return switch (mount.get().getValue()) {
            case Source.Text(String text) -> Optional.of(new TraefikDocument(path, text));
            case Source.Unreadable(String place) -> throw unreadableError(target, place);
            case Source.Config(String name) -> Optional.of(readConfig(name, target));
            case Source.Local(Path top) -> {
                Path file = top.resolve(target.relativize(containerPath(path)));
                if (!Files.isReadable(top)) {
                    throw unreadableError(target, top + " on a node");
                }
                yield Files.isDirectory(file) || (Files.notExists(file) && !Files.isSymbolicLink(file))
                        ? Optional.empty()
                        : Optional.of(readLocalFile(file, target));
            }
        };
    }

    /// Reads a single file, or all YAML and TOML files under a directory of Traefik's container.
    List<TraefikDocument> readFiles(String path) throws CommandFailure, IOException {
        Optional<TraefikDocument> single = readFile(path);
        if (single.isPresent()) {
            return List.of(single.get());
        }
        Path top = containerPath(path);
        Set<Path> paths = new TreeSet<>(namesBelow(top));
        for (Path target : sources.keySet()) {
            if (target.startsWith(top)) {
                paths.add(target);
                paths.addAll(namesBelow(target));
            }
        }
        if (paths.isEmpty()) {
            throw unreadableError(top, "its image, or missing");
        }
        List<TraefikDocument> documents = new ArrayList<>();
        for (Path below : paths) {
            if (below.toString().matches("(?i).*\\.(ya?ml|toml)")) {
                readFile(below.toString()).ifPresent(documents::add);
            } else if (sources.containsKey(below)
                    && !String.valueOf(below.getFileName()).contains(".")) {
                // Fails for a directory that cannot be read.
                var _ = readFile(below.toString());
            }
        }
        return documents;
    }

    /// Lists all container paths under a directory of a local bind mount, recursively; empty for other mounts.
    private List<Path> namesBelow(Path path) throws CommandFailure {
        Optional<Map.Entry<Path, Source>> mount = mountOf(path);
        if (mount.isEmpty() || !(mount.get().getValue() instanceof Source.Local(Path top))) {
            return List.of();
        }
        Path local = top.resolve(mount.get().getKey().relativize(path)).resolve(".");
        try (Stream<Path> all = Files.isDirectory(local) ? Files.walk(local) : Stream.empty()) {
            return all.map(file -> path.resolve(local.relativize(file))).toList();
        } catch (IOException | UncheckedIOException _) {
            throw unreadableError(path, local.normalize() + ", which you may not list");
        }
    }

    /// Fetches a Traefik file from a swarm config.
    ///
    /// @param target the path in the container, for error messages
    private TraefikDocument readConfig(String name, Path target) throws CommandFailure, IOException {
        SecretView config = engine.isEmpty()
                ? SecretView.none()
                : new SecretView(engine.get().get(Operation.CONFIG_INSPECT, name));
        if (engine.isEmpty() || config.labels().containsKey(Label.COPY_OF.key())) {
            throw unreadableError(target, "the config " + name);
        }
        return new TraefikDocument(
                CONFIG_PREFIX + name, new String(Base64.getDecoder().decode(config.data()), UTF_8));
    }

    /// Reads a Traefik file of at most 1 MiB from this host.
    ///
    /// @param target the mount point in the container, for error messages
    private static TraefikDocument readLocalFile(Path file, Path target) throws CommandFailure, IOException {
        if (!Files.isReadable(file)) {
            throw unreadableError(target, file + ", which you may not read");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw CommandFailure.because(file + " is larger than 1 MiB: name a shorter copy with --traefik-file");
            }
            return new TraefikDocument(file.toString(), new String(bytes, UTF_8));
        }
    }

    /// Returns the target and origin of the innermost mount that contains a container path.
    private Optional<Map.Entry<Path, Source>> mountOf(Path path) {
        return sources.descendingMap().entrySet().stream()
                .filter(mount -> path.startsWith(mount.getKey()))
                .findFirst();
    }

    /// Resolves a path against the working directory of Traefik's container.
    private Path containerPath(String path) {
        return workingDirectory.resolve(path).normalize();
    }

    /// Returns the error that asks the user for a copy of an inaccessible Traefik file.
    ///
    /// @param place the description of the file's real location
    static CommandFailure unreadableError(Path target, String place) {
        return CommandFailure.because(
                "cannot read Traefik's %1$s, and it may have guards: it is in %2$s. Name a copy with --traefik-file %1$s=COPY"
                        .formatted(target, place));
    }
}
