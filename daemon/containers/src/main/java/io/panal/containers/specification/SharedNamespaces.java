package io.panal.containers.specification;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.IsolationPlan;
import io.panal.kernel.system.HostMounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Mounts the namespaces that a container shares with another container.
///
/// The runtime specification needs the namespaces' paths before the other container has a PID. So the namespaces
/// are bind-mounted in the container's state directory while the container runs.
public final class SharedNamespaces {
    /// The name of the mount point for `/dev/shm`, which containers with a common `ipc` namespace also share.
    private static final String SHM_NAME = "shm";

    /// Looks up the main process of a running container.
    public interface PidLookup {
        /// Returns the PID of a container's main process; empty if the container is not running.
        Optional<Integer> findPid(String id);
    }

    private SharedNamespaces() {}

    /// Returns the host path at which a shared namespace is bind-mounted.
    ///
    /// @param directory the container's state directory
    /// @param kind the namespace type, such as `ipc` or `pid`
    static Path mountPoint(Path directory, String kind) {
        return directory.resolve("spaces").resolve(kind);
    }

    /// Returns the host mount point of the container's `/dev/shm`; empty if `/dev/shm` is not shared between
    /// containers.
    static Optional<Path> shmMountPoint(IsolationPlan isolation, Path directory) {
        return isolation.isIpcShareable() || isolation.joinedNamespaces().containsKey("ipc")
                ? Optional.of(mountPoint(directory, SHM_NAME))
                : Optional.empty();
    }

    /// Mounts the shared namespaces and the shared `/dev/shm` before a container starts.
    ///
    /// @throws ContainersException if the other container is not running
    public static void mount(ContainerPlan plan, ContainersSettings settings, PidLookup processes) throws IOException {
        Path directory = settings.directory(plan.id());
        unmount(plan, directory);
        IsolationPlan isolation = plan.host().isolation();
        if (isolation.isIpcShareable()) {
            var size = "size=" + plan.host().limits().sharedMemoryBytes();
            List<String> options = List.of("nosuid", "nodev", "noexec", "mode=1777", size);
            HostMounts.mount("tmpfs", "shm", Files.createDirectories(mountPoint(directory, SHM_NAME)), options);
        }
        for (Map.Entry<String, String> shared : isolation.joinedNamespaces().entrySet()) {
            String kind = shared.getKey();
            int pid = processes
                    .findPid(shared.getValue())
                    .orElseThrow(
                            () -> ContainersException.failure("failed to join %s namespace: container %s is not running"
                                    .formatted(kind.toUpperCase(Locale.ROOT), shared.getValue())));
            Path place = mountPoint(directory, kind);
            if (!Files.exists(place)) {
                Files.createDirectories(place.getParent());
                Files.createFile(place);
            }
            HostMounts.mount("none", "/proc/%d/ns/%s".formatted(pid, kind), place, List.of("bind"));
            if (kind.equals("ipc")) {
                Path others = mountPoint(settings.directory(shared.getValue()), SHM_NAME);
                // A container that uses the host's `ipc` namespace has no `/dev/shm` of its own.
                Path theirs = Files.isDirectory(others) ? others : Path.of("/dev/shm");
                Path memory = Files.createDirectories(mountPoint(directory, SHM_NAME));
                HostMounts.mount("none", theirs.toString(), memory, List.of("bind"));
            }
        }
    }

    /// Unmounts the shared namespaces after the container has exited, and before the state directory is deleted.
    static void unmount(ContainerPlan plan, Path directory) throws IOException {
        IsolationPlan isolation = plan.host().isolation();
        for (String kind : isolation.joinedNamespaces().keySet()) {
            HostMounts.unmount(mountPoint(directory, kind));
        }
        var memory = shmMountPoint(isolation, directory);
        if (memory.isPresent()) {
            HostMounts.unmount(memory.get());
        }
    }
}
