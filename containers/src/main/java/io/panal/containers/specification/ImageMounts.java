package io.panal.containers.specification;

import io.panal.containers.plan.ContainerPlan;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersSettings;
import io.panal.containers.plan.MountPlan;
import io.panal.containers.store.LayerFiles;
import io.panal.core.Hashes;
import io.panal.kernel.system.HostMounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Mounts images on this host, read-only, for the containers that use them as mounts.
public final class ImageMounts {
    private static final String FOLDER = "images";

    private final ContainersSettings settings;
    private final LayerFiles layers;
    /// The users of each mounted image, by its mount point.
    private final Map<Path, Set<Object>> users = new ConcurrentHashMap<>();

    ImageMounts(ContainersSettings settings, LayerFiles layers) {
        this.settings = settings;
        this.layers = layers;
    }

    /// The path where an image is mounted for a container.
    ///
    /// @param directory the directory of the container's own files
    public static Path mountPoint(MountPlan.Image image, Path directory) {
        return directory.resolve(FOLDER).resolve(Hashes.hex(image.target()));
    }

    public static List<MountPlan.Image> images(ContainerPlan plan) {
        return plan.mounts().stream()
                .filter(MountPlan.Image.class::isInstance)
                .map(MountPlan.Image.class::cast)
                .toList();
    }

    /// @param user a key for [#release]
    /// @throws ContainersException with dockerd's message, if the image does not contain the path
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
