package io.panal.containers.specification;

import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.store.LayerFiles;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.MountProbes;
import io.panal.kernel.system.NetworkNamespace;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps volume subpaths, and volumes with a separate file system such as NFS, mounted while containers use them.
public final class VolumeMounts {
    private static final System.Logger LOG = System.getLogger(VolumeMounts.class.getName());
    /// The subdirectory of a container's state directory that contains the mount points of volume subpaths.
    private static final String SUBPATH_DIRECTORY = "parts";

    /// The references that keep a volume mounted: container IDs, and tokens of callers that access the volume's
    /// files.
    private static final class VolumeUsers {
        /// The container IDs and callers' tokens that currently keep the volume mounted.
        private final Set<Object> users = new HashSet<>();
    }

    /// Locates each container's state directory.
    private final ContainersSettings settings;
    /// Mounts and unmounts the images for mounts of type `image`.
    private final ImageMounts images;
    /// The references that keep each volume mounted, by data directory. A [VolumeUsers] is never locked during a
    /// wait for a file server.
    private final Map<Path, VolumeUsers> uses = new ConcurrentHashMap<>();

    /// Creates an instance that holds no references to volumes or images yet.
    public VolumeMounts(ContainersSettings settings, LayerFiles layers) {
        this.settings = settings;
        this.images = new ImageMounts(settings, layers);
    }

    /// Returns the host path that a container mounts for a volume: the data directory, or the mount point of the
    /// requested subpath.
    ///
    /// @param directory the container's state directory
    static Path source(ContainerPlan plan, MountPlan.Volume volume, Path directory) {
        if (volume.subpathOrEmpty().isEmpty()) {
            return Path.of(volume.source());
        }
        // Containers of earlier releases are mounted under the bare hash, so only a collision adds a suffix.
        int hash = volume.target().hashCode();
        long collisions = volumes(plan).stream()
                .takeWhile(other -> !other.equals(volume))
                .filter(other ->
                        !other.subpathOrEmpty().isEmpty() && other.target().hashCode() == hash)
                .count();
        return directory
                .resolve(SUBPATH_DIRECTORY)
                .resolve(Integer.toHexString(hash) + (collisions == 0 ? "" : "-" + collisions));
    }

    /// Returns a container's mounts of type `volume`.
    private static List<MountPlan.Volume> volumes(ContainerPlan plan) {
        return plan.mounts().stream()
                .filter(MountPlan.Volume.class::isInstance)
                .map(MountPlan.Volume.class::cast)
                .toList();
    }

    /// Checks that no volume of a container is being moved or replaced.
    ///
    /// @throws ContainersException if a volume is leaving this node, so that writes would be lost
    public static void requireNotFrozen(ContainerPlan plan) throws ContainersException {
        for (MountPlan.Volume volume : volumes(plan)) {
            Path data = Path.of(volume.source());
            if (Files.exists(Volumes.frozenMark(data))) {
                throw ContainersException.conflict(
                        "volume %s is being moved or replaced: `panal volume ls` on a manager shows where it is"
                                .formatted(Volumes.nameOf(data)));
            }
        }
    }

    /// Returns a mount's host path if the path could be on a network share. This applies to bind mounts, and to
    /// volumes with a separate file system.
    public static Optional<Path> possiblyRemotePath(MountPlan mount) throws IOException {
        if (mount instanceof MountPlan.Volume volume) {
            return Volumes.findByDataPath(Path.of(volume.source()))
                    .filter(Volumes.Volume::hasOwnFileSystem)
                    .map(found -> found.boundPath().orElse(found.data()));
        }
        return mount instanceof MountPlan.Bind bind ? Optional.of(Path.of(bind.source())) : Optional.empty();
    }

    /// Probes each possibly remote file system that a container mounts.
    ///
    /// @throws IOException if a file system does not respond
    public static void requireResponsiveMounts(ContainerPlan plan) throws IOException {
        for (MountPlan mount : plan.mounts()) {
            Optional<Path> path = possiblyRemotePath(mount);
            if (path.isPresent()) {
                MountProbes.requireResponsive(path.get());
            }
        }
    }

    /// Restores a container's references to its volumes after a daemon restart, so that the volumes stay mounted.
    ///
    /// Mounts no volume, because the daemon's start must not wait for a file server. A container that is still
    /// running already has the mounts.
    public void retainAll(ContainerPlan plan) throws IOException {
        for (MountPlan.Volume volume : volumes(plan)) {
            var _ = retain(Path.of(volume.source()), plan.id());
        }
        images.acquire(plan, plan.id());
    }

    /// Mounts a container's images, volumes and volume subpaths before the container starts.
    ///
    /// @throws ContainersException with dockerd's message, if a volume cannot be mounted
    public void acquireAll(ContainerPlan plan) throws IOException {
        images.acquire(plan, plan.id());
        for (MountPlan.Volume volume : volumes(plan)) {
            acquire(Path.of(volume.source()), plan.id());
            Path place = source(plan, volume, settings.directory(plan.id()));
            if (!volume.subpathOrEmpty().isEmpty() && !HostMounts.isMounted(place)) {
                try {
                    HostMounts.bindBelow(Path.of(volume.source()), volume.subpathOrEmpty(), place);
                } catch (IOException missing) {
                    throw ContainersException.invalid("cannot access path %s/%s: %s"
                            .formatted(volume.source(), volume.subpathOrEmpty(), missing.getMessage()));
                }
            }
        }
    }

    /// Unmounts the namespaces, images and volumes that only this container used, after an exit or a failed start.
    /// Failures are only logged.
    public void releaseAll(ContainerPlan plan) {
        try {
            SharedNamespaces.unmount(plan, settings.directory(plan.id()));
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "cannot unmount namespace id=" + plan.id(), failed);
        }
        try {
            images.release(plan, plan.id());
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "cannot unmount image id=" + plan.id(), failed);
        }
        for (MountPlan.Volume volume : volumes(plan)) {
            try {
                unmountSubpath(plan, volume);
                release(Path.of(volume.source()), plan.id());
            } catch (IOException failed) {
                LOG.log(Level.WARNING, "cannot unmount volume path=" + volume.source(), failed);
            }
        }
    }

    /// Unmounts everything below a container's state directory. Otherwise deleting the directory would delete
    /// files of volumes.
    public void unmountContainerDirectory(ContainerPlan plan) throws IOException {
        SharedNamespaces.unmount(plan, settings.directory(plan.id()));
        images.release(plan, plan.id());
        for (MountPlan.Volume volume : volumes(plan)) {
            unmountSubpath(plan, volume);
        }
    }

    /// Detaches the host's bind mount of a volume subpath, if any.
    private void unmountSubpath(ContainerPlan plan, MountPlan.Volume volume) throws IOException {
        if (!volume.subpathOrEmpty().isEmpty()) {
            HostMounts.detach(source(plan, volume, settings.directory(plan.id())));
        }
    }

    /// Runs an action on a container's files with the volumes mounted, whether or not the container is running.
    ///
    /// @throws ContainersException if a volume is frozen, or a stopped container uses a volume subpath
    public <T> T withVolumesMounted(Container container, NetworkNamespace.NamespaceAction<T> action)
            throws IOException {
        requireNotFrozen(container.plan());
        requireResponsiveMounts(container.plan());
        var user = new Object();
        List<MountPlan.Volume> volumes = volumes(container.plan());
        if (!container.state().isRunning()
                && volumes.stream().anyMatch(volume -> !volume.subpathOrEmpty().isEmpty())) {
            throw ContainersException.conflict(
                    "container %s uses a part of a volume, which is mounted only while it runs: start it first"
                            .formatted(container.id()));
        }
        try {
            images.acquire(container.plan(), user);
            for (MountPlan.Volume volume : volumes) {
                acquire(Path.of(volume.source()), user);
            }
            return action.run();
        } finally {
            images.release(container.plan(), user);
            for (MountPlan.Volume volume : volumes) {
                release(Path.of(volume.source()), user);
            }
        }
    }

    /// Adds a reference to a volume with a separate file system, and mounts the file system unless already
    /// mounted.
    ///
    /// A mount that succeeds after the timeout stays for the next attempt, or until the volume is removed.
    ///
    /// @param data the volume's directory
    /// @param user the reference's key for [#release]
    public void acquire(Path data, Object user) throws IOException {
        Optional<VolumeDevice> device = retain(data, user);
        if (device.isEmpty()) {
            return;
        }
        try {
            MountProbes.mount(data, () -> {
                if (!HostMounts.isMounted(data)) {
                    device.get().mount(data);
                }
            });
        } catch (IOException failed) {
            release(data, user);
            throw failed;
        }
    }

    /// Registers a user of a volume, so that the volume's own file system, such as NFS, stays mounted. Returns
    /// that file system; empty for a volume that is a plain directory.
    private Optional<VolumeDevice> retain(Path data, Object user) throws IOException {
        Optional<VolumeDevice> device = findDevice(data);
        if (device.isPresent()) {
            VolumeUsers use = uses.computeIfAbsent(data, _ -> new VolumeUsers());
            synchronized (use) {
                use.users.add(user);
            }
        }
        return device;
    }

    /// Drops a reference to a volume, and unmounts the volume when no reference remains.
    public void release(Path data, Object user) throws IOException {
        Optional<VolumeDevice> device = findDevice(data);
        if (device.isPresent()) {
            VolumeUsers use = uses.computeIfAbsent(data, _ -> new VolumeUsers());
            synchronized (use) {
                use.users.remove(user);
                // The next user may join a mount that is about to return, and would then get the bare directory.
                if (use.users.isEmpty() && !MountProbes.isMounting(data)) {
                    device.get().unmount(data);
                }
            }
        }
    }

    /// Returns the file system to mount on a volume's data directory; empty if the volume is a plain directory.
    private static Optional<VolumeDevice> findDevice(Path data) throws IOException {
        return Volumes.findByDataPath(data)
                .filter(Volumes.Volume::hasOwnFileSystem)
                .map(VolumeDevice::of);
    }
}
