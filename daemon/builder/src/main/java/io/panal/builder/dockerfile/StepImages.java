package io.panal.builder.dockerfile;

import io.panal.api.Hashes;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.archive.TarWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Implements the build cache by storing the result of each step as an image. Thread-safe.
final class StepImages {
    /// The container runtime, which provides the image store and access to image files.
    private final Containers containers;
    /// Controls whether a build container's files must stay intact when converted to a layer.
    private final boolean keepsContainers;
    /// The owner of the cached steps.
    private final BuildScope scope;

    /// Receives the digest of each step's result.
    private final Consumer<String> onStep;

    /// Creates the step cache on this host's image store.
    StepImages(Build.Environment environment) {
        this.scope = environment.scope();
        this.keepsContainers = environment.runner().keepsContainers();
        this.containers = environment.containers();
        this.onStep = environment.onStep();
    }

    private ImageStore store() {
        return containers.images();
    }

    /// Returns the image name under which a step's result is cached.
    ///
    /// @param before the image that the step changes
    /// @param settings the metadata instructions since that image
    String cacheName(Optional<StoredImage> before, List<String> settings, String stepKey) {
        String id = before.map(image -> image.configuration().id()).orElse("scratch");
        return ImageStore.BUILD_STEP
                + scope.prefix()
                + Hashes.hex(id + "\n" + String.join("\n", settings) + "\n" + stepKey);
    }

    /// Returns the cached result of a build step, by the name from [#cacheName].
    Optional<StoredImage> find(String name) throws IOException {
        return store().find(name);
    }

    /// Returns the owner of the cached steps.
    BuildScope scope() {
        return scope;
    }

    /// Counts a step's result against the limits of a deployer's build.
    void count(StoredImage image) throws IOException {
        onStep.accept(image.digest());
        if (scope.guard().isPresent()) {
            scope.guard().get().countImage(image.digest(), store().memoryBytes(image));
        }
    }

    /// Gives the result of a step another name.
    void tag(StoredImage image, String name) throws IOException {
        store().tag(image.stableName(), name);
    }

    /// Creates the image for a build step that changes only metadata. Combines the layers of `before` with the
    /// configuration in `draft`.
    StoredImage createWithConfiguration(Optional<StoredImage> before, ImageDraft draft, String name)
            throws IOException {
        try (var making = store().beginImport()) {
            return making.createImage(layers(before), draft.document(), List.of(name));
        }
    }

    private List<ImageLayer> layers(Optional<StoredImage> image) throws IOException {
        return image.isEmpty() ? List.of() : store().layers(image.get());
    }

    /// Creates an image with a container's changes as an additional layer.
    StoredImage createFromContainer(Optional<StoredImage> before, ImageDraft draft, String name, String container)
            throws IOException {
        try (var making = store().beginImport()) {
            // All stacks share the unpacked layers, by digest. A container can have changes that its layer lacks,
            // so a deployer's layer is unpacked again.
            ImageLayer layer = keepsContainers || scope.isConfined()
                    ? containers.files().diffToLayer(container, making)
                    : containers.files().takeChanges(container, making);
            return making.createImage(ImageLayer.withTopLayer(layers(before), layer), draft.document(), List.of(name));
        }
    }

    /// Produces the content of a new layer. The calling thread's root directory is the root of the previous image.
    @FunctionalInterface
    interface Layer {
        /// Writes the layer's entries, without finishing the tar archive.
        void write(TarWriter layer) throws IOException;
    }

    /// Creates an image by adding a layer, which the callback writes, to `before`.
    StoredImage createWithLayer(Optional<StoredImage> before, ImageDraft draft, String name, Layer files)
            throws IOException, InterruptedException {
        try (var making = store().beginImport()) {
            ImageLayer layer = making.addLayer(out -> {
                TarWriter tar = new TarWriter(scope.watch(out));
                boolean _ = containers.files().accessImageFiles(before, () -> {
                    files.write(tar);
                    return true;
                });
                tar.finish();
            });
            return making.createImage(ImageLayer.withTopLayer(layers(before), layer), draft.document(), List.of(name));
        }
    }

    boolean hasDirectory(Optional<StoredImage> image, String directory) throws IOException {
        return containers.files().accessImageFiles(image, () -> Files.isDirectory(Path.of(directory)));
    }

    /// Returns the mount points and parent directories that the image lacks, longest path first.
    List<String> findMissingMountPoints(StoredImage image, List<Build.Mount> mounts) throws IOException {
        // The result grows with the square of a target's length.
        scope.requireWithin(
                BuildLimit.PATTERN_CHARACTERS,
                mounts.stream().mapToLong(mount -> mount.target().length()).sum());
        List<String> missing = new ArrayList<>();
        if (!mounts.isEmpty()) {
            boolean _ = containers.files().accessImageFiles(Optional.of(image), () -> {
                for (Build.Mount mount : mounts) {
                    Path place = Path.of(mount.target());
                    while (place != null && !Files.exists(place)) {
                        missing.add(place.toString());
                        place = place.getParent();
                    }
                }
                return true;
            });
            missing.sort(Comparator.comparingInt(String::length).reversed());
        }
        return missing;
    }

    /// Deletes empty mount points that the runtime has created.
    void removeMountPoints(String container, List<String> places) throws IOException {
        if (!places.isEmpty()) {
            boolean _ = containers.files().accessWritableLayer(container, () -> {
                for (String place : places) {
                    Path path = Path.of(place);
                    boolean empty = Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                            ? Files.size(path) == 0
                            : Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && isEmpty(path);
                    if (empty) {
                        Files.delete(path);
                    }
                }
                return true;
            });
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            return !files.iterator().hasNext();
        }
    }

    /// Writes an image's files to a tar archive, covering at least the requested paths and glob patterns.
    void exportFiles(StoredImage image, List<String> requested, Path archive) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive), 1 << 16)) {
            TarWriter tar = new TarWriter(scope.watch(out));
            containers.files().accessImageFiles(Optional.of(image), () -> {
                ImageFiles.write(tar, requested);
                return true;
            });
            tar.finish();
        }
    }
}
