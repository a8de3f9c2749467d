package io.panal.containers.specification;

import io.panal.kernel.disk.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Redirects bind mounts of Docker's directories and socket to Panal's, on a host without Docker. Monitoring
/// agents and log collectors mount these paths.
///
/// The daemon's data root contains `volumes` and `containers` in Docker's layout. A symlink on the host would also
/// work, but would outlive Panal's removal, and a later Docker installation would write through the symlink.
///
/// @param docker Docker's data root
/// @param panal the daemon's data root
/// @param socket the daemon's socket; empty if no socket has a path
public record DockerPaths(Path docker, Path panal, Optional<Path> socket) {
    private static final Path DEFAULT_DOCKER_ROOT = Path.of("/var/lib/docker");
    /// The standard paths of Docker's socket, whose bind mounts may be redirected to Panal's socket.
    private static final Set<Path> SOCKETS = Set.of(Path.of("/run/docker.sock"), Path.of("/var/run/docker.sock"));
    /// The subdirectories of Docker's data root whose bind mounts are redirected to Panal's data root.
    private static final List<String> REDIRECTED_DIRECTORIES = List.of("volumes", "containers");

    /// Creates the mapping that redirects bind mounts of Docker's paths to Panal's paths. Assumes Docker's default
    /// data root, `/var/lib/docker`.
    ///
    /// @param panal the daemon's data root
    /// @param socket the daemon's socket
    public static DockerPaths of(Path panal, Optional<Path> socket) {
        return new DockerPaths(DEFAULT_DOCKER_ROOT, panal, socket);
    }

    /// Returns the host path to mount for a bind source.
    ///
    /// @param source the source of a bind mount, as the user wrote it
    /// @return Panal's equivalent if the source is a Docker path and Docker is not installed; otherwise the source
    public Path redirect(Path source) throws IOException {
        Path plain = source.normalize();
        // If there was no socket, dockerd's `-v` may have created a directory with its name.
        if (SOCKETS.contains(plain) && (Files.isDirectory(plain) || !Files.exists(plain))) {
            return socket.orElse(source);
        }
        if (plain.equals(panal) || !plain.startsWith(docker)) {
            return source;
        }
        Path below = docker.relativize(plain);
        boolean isShared = plain.equals(docker)
                || REDIRECTED_DIRECTORIES.contains(below.getName(0).toString());
        return isShared && !isDockerInstalled() ? panal.resolve(below) : source;
    }

    /// Returns whether Docker's data root has content. Empty `volumes` and `containers` directories do not count,
    /// because an administrator may have created them for mounts.
    private boolean isDockerInstalled() throws IOException {
        for (Path entry : Directories.listIfPresent(docker)) {
            if (!REDIRECTED_DIRECTORIES.contains(entry.getFileName().toString()) || !isEmpty(entry)) {
                return true;
            }
        }
        return false;
    }

    /// Returns whether the path is an existing directory without entries.
    private static boolean isEmpty(Path directory) throws IOException {
        return Files.isDirectory(directory) && Directories.isEmpty(directory);
    }
}
