package io.panal.containers.specification;

import io.panal.api.Hashes;
import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.store.LayerFiles;
import io.panal.kernel.system.HostMounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Mounts images read-only on this host, for container mounts of type `image`.
public final class ImageMounts {
    /// The subdirectory of a container's state directory that contains the mount points of images.
    private static final String FOLDER = "images";

    /// Locates each container's state directory.
    private final ContainersSettings settings;
    /// Looks up the host directories of an image's unpacked layers.
    private final LayerFiles layers;
    /// The references that keep each image mounted (container IDs or callers' tokens), by mount point.
    private final Map<Path, Set<Object>> users = new ConcurrentHashMap<>();

    ImageMounts(ContainersSettings settings, LayerFiles layers) {
        this.settings = settings;
        this.layers = layers;
    }

    /// Returns the host path at which an image is mounted for a container.
    ///
    /// @param directory the container's state directory
    public static Path mountPoint(MountPlan.Image image, Path directory) {
        return directory.resolve(FOLDER).resolve(Hashes.hex(image.target()));
    }

    /// Returns the plan's mounts of type `image`.
    public static List<MountPlan.Image> images(ContainerPlan plan) {
        return plan.mounts().stream()
                .filter(MountPlan.Image.class::isInstance)
                .map(MountPlan.Image.class::cast)
                .toList();
    }

    /// Mounts the plan's images unless already mounted, and adds a reference to each mount.
    ///
    /// @param user the reference's key for [#release]
    /// @throws ContainersException with dockerd's message, if an image does not contain the requested subpath
    void acquire(ContainerPlan plan, Object user) throws IOException {
        for (MountPlan.Image image : images(plan)) {
            Path place = mountPoint(image, settings.directory(plan.id()));
            Set<Object> holders = users.computeIfAbsent(place, _ -> new HashSet<>());
            synchronized (holders) {
                if (!HostMounts.isMounted(place)) {
                    mount(image, place);
                }
                holders.add(user);
            }
        }
    }

    /// Releases `user`'s references to the images that a container mounts. Unmounts each image that has no
    /// references left.
    void release(ContainerPlan plan, Object user) throws IOException {
        for (MountPlan.Image image : images(plan)) {
            Path place = mountPoint(image, settings.directory(plan.id()));
            Set<Object> holders = users.computeIfAbsent(place, _ -> new HashSet<>());
            synchronized (holders) {
                holders.remove(user);
                if (holders.isEmpty()) {
                    HostMounts.unmount(place);
                    users.remove(place, holders);
                }
            }
        }
    }

    /// Mounts an image's layers, or only the requested subpath, read-only at a host path.
    private void mount(MountPlan.Image image, Path place) throws IOException {
        List<Path> directories = image.chain().isEmpty() ? List.of() : layers.layers(image.chain());
        String part = image.subpath().orElse("");
        if (part.isEmpty()) {
            HostMounts.mountLayers(directories, Files.createDirectories(place));
            return;
        }
        Path whole = Files.createDirectories(place.resolveSibling(place.getFileName() + "-whole"));
        HostMounts.mountLayers(directories, whole);
        try {
            HostMounts.bindBelow(whole, part, place);
        } catch (IOException missing) {
            throw ContainersException.invalid(
                    "cannot access path %s of image %s: %s".formatted(part, image.name(), missing.getMessage()));
        } finally {
            // The bind mount remains.
            HostMounts.unmount(whole);
            Files.delete(whole);
        }
    }
}
