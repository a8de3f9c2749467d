package io.panal.volumes.docker;

import io.panal.api.codec.Codec;
import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// Locates this server's Docker installation and volumes by reading files only.
///
/// A request to dockerd could hang, or could start a stopped dockerd through systemd's socket activation.
public final class DockerHost {
    /// The environment variable that overrides Docker's data root. The value `none` makes Panal ignore Docker.
    static final String ROOT_VARIABLE = "PANAL_DOCKER_ROOT";
    /// The environment variable that overrides the path of dockerd's Unix socket.
    static final String SOCKET_VARIABLE = "PANAL_DOCKER_HOST";
    /// The runtime directory of the server's regular Panal daemon, as opposed to a test instance.
    private static final Path DEFAULT_EXEC_ROOT = Path.of("/run/panal");

    /// The daemon's environment variables, which may override Docker's data root and socket.
    private final Map<String, String> environment;
    /// Records whether this is the server's regular Panal daemon. A test instance ignores the server's Docker by
    /// default.
    private final boolean isSystemDaemon;

    /// The last known command line of dockerd, which is kept while dockerd is stopped.
    private volatile List<String> lastArguments = List.of();

    /// Creates a locator that honours the environment variables `PANAL_DOCKER_ROOT` and `PANAL_DOCKER_HOST`.
    ///
    /// @param execRoot the daemon's `exec-root`. A daemon with a non-default value is an experiment or a test, and
    ///     by default ignores the server's Docker
    public DockerHost(Path execRoot, Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
        this.isSystemDaemon = execRoot.equals(DEFAULT_EXEC_ROOT);
    }

    /// Returns the parent directory of Docker's volumes with symlinks resolved, or empty if there is none or
    /// Docker is ignored.
    Optional<Path> volumesRoot() {
        String named = environment.getOrDefault(ROOT_VARIABLE, "");
        if (named.equals("none") || (named.isEmpty() && !isSystemDaemon)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    Path.of(named.isEmpty() ? dataRoot() : named, "volumes").toRealPath());
        } catch (IOException | InvalidPathException _) {
            return Optional.empty();
        }
    }

    /// Returns Docker's data root from dockerd's flags or `daemon.json`, or else `/var/lib/docker`.
    private String dataRoot() {
        readDockerdArguments().ifPresent(running -> lastArguments = running);
        Path settings = Path.of(dockerdFlag("--config-file").orElse("/etc/docker/daemon.json"));
        return dockerdFlag("--data-root")
                .or(() -> readJsonField(settings, "data-root"))
                .orElse("/var/lib/docker");
    }

    /// Returns a flag's value from dockerd's last known command line.
    private Optional<String> dockerdFlag(String name) {
        return lastArguments.stream()
                .dropWhile(word -> !word.equals(name))
                .skip(1)
                .findFirst();
    }

    /// Returns the command line of the running dockerd, split at each `=` too, or empty if dockerd is not running.
    private static Optional<List<String>> readDockerdArguments() {
        return readIfPresent(Path.of("/run/docker.pid"))
                .map(String::strip)
                .filter(pid -> pid.matches("\\d+"))
                .flatMap(pid -> readIfPresent(Path.of("/proc", pid, "cmdline")))
                .map(line -> List.of(line.split("[\0=]", -1)))
                .filter(words -> words.getFirst().contains("dockerd"));
    }

    /// Returns a client for dockerd's socket, or empty while dockerd is stopped.
    Optional<DockerEngine> engine() {
        String named = environment.getOrDefault(SOCKET_VARIABLE, "").replaceFirst("^unix://", "");
        if (!named.isEmpty()) {
            return Optional.of(Path.of(named)).filter(Files::exists).map(DockerEngine::new);
        }
        return readDockerdArguments().map(_ -> new DockerEngine(Path.of("/run/docker.sock")));
    }

    /// Returns whether a volume's data directory has files, is empty or missing, or stands for a device. The
    /// directory of a volume with a device is not accessed, because a network share may hang.
    static DockerVolume.State state(Path data) throws IOException {
        if (readJsonField(data.resolveSibling("opts.json"), "MountDevice").isPresent()) {
            return DockerVolume.State.ELSEWHERE;
        }
        try {
            return Directories.isEmpty(data) ? DockerVolume.State.EMPTY : DockerVolume.State.FILLED;
        } catch (NoSuchFileException | NotDirectoryException _) {
            return DockerVolume.State.CARRIED;
        }
    }

    /// Returns a non-empty top-level string from a JSON file; empty if the field is missing or the file is
    /// unreadable.
    private static Optional<String> readJsonField(Path file, String name) {
        try {
            return readIfPresent(file)
                    .map(json -> Codec.JSON
                            .parse(json.getBytes(StandardCharsets.UTF_8))
                            .path(name))
                    .filter(JsonNode::isString)
                    .map(JsonNode::asString)
                    .filter(text -> !text.isEmpty());
        } catch (Codec.Malformed _) {
            return Optional.empty();
        }
    }

    /// Returns a file's text, or empty if the file is missing or unreadable.
    private static Optional<String> readIfPresent(Path file) {
        try {
            return Files.isRegularFile(file) ? Optional.of(Files.readString(file)) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
