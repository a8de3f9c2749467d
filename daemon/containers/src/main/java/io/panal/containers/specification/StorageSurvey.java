package io.panal.containers.specification;

import io.panal.api.model.NodeStorage;
import io.panal.api.model.NodeStorage.Backing;
import io.panal.kernel.system.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Finds this host's shares, and what its volumes with driver options mount. Accesses no share, so a server that
/// does not respond blocks nothing.
public final class StorageSurvey {
    /// The most symbolic links that the resolution of one path follows, as in Linux.
    private static final int LINKS_MAX = 40;

    /// The directories in which programs mount for their own use.
    private static final List<String> SYSTEM_DIRECTORIES = List.of("/proc", "/sys", "/dev", "/run", "/var/lib/docker");

    /// The mount points of the shares. A root file system on a server belongs to this host alone.
    private final List<Path> shares;

    /// Prepares a survey of the host whose mounts these are.
    public StorageSurvey(MountTable table) {
        shares = table.mounts().stream()
                .filter(mount -> Backing.isSharedType(mount.type()))
                .map(MountTable.Mount::mountPoint)
                .filter(point -> point.getNameCount() > 0)
                .toList();
    }

    /// Returns the host's storage, as the leader needs to know it.
    ///
    /// @param names the volumes that have driver options
    /// @param bindSources the host paths to which tasks write; they may lead to a share by a symbolic link
    public NodeStorage describe(Volumes volumes, Collection<String> names, Collection<String> bindSources)
            throws IOException {
        Map<String, Backing> backings = new TreeMap<>();
        for (String name : names) {
            volumes.find(name)
                    .flatMap(volume ->
                            Backing.of(volume.options(), path -> findShare(path).isPresent()))
                    .ifPresent(backing -> backings.put(name, backing));
        }
        // The paths in use come first, because the list is truncated.
        Set<String> paths = new LinkedHashSet<>();
        for (String source : bindSources) {
            findShare(source)
                    .map(share -> Path.of(source).startsWith(share) ? share : Path.of(source))
                    .ifPresent(path -> paths.add(path.toString()));
        }
        shares.stream()
                .filter(share -> !share.startsWith(volumes.dataRoot())
                        && SYSTEM_DIRECTORIES.stream().noneMatch(share::startsWith))
                .forEach(share -> paths.add(share.toString()));
        return new NodeStorage(backings, List.copyOf(paths), List.of());
    }

    /// Returns the mount point of the share to which a path leads. Follows symbolic links only until it meets one.
    private Optional<Path> findShare(String source) {
        try {
            Optional<Path> path = shares.isEmpty() ? Optional.empty() : Optional.of(Path.of(source));
            for (int links = 0; links < LINKS_MAX && path.isPresent(); links++) {
                Path plain = path.get().normalize();
                Optional<Path> share = shares.stream().filter(plain::startsWith).findFirst();
                if (share.isPresent()) {
                    return share;
                }
                path = followFirstLink(plain);
            }
            return Optional.empty();
        } catch (IOException | InvalidPathException _) {
            // No task can mount such a path.
            return Optional.empty();
        }
    }

    /// Returns the path with its first symbolic link resolved; empty if it has none.
    private static Optional<Path> followFirstLink(Path path) throws IOException {
        Path prefix = Path.of("/");
        for (Path name : path) {
            prefix = prefix.resolve(name);
            if (Files.isSymbolicLink(prefix)) {
                return Optional.of(
                        prefix.resolveSibling(Files.readSymbolicLink(prefix)).resolve(prefix.relativize(path)));
            }
        }
        return Optional.empty();
    }
}
