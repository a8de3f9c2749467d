package io.panal.node.engine.cluster;

import io.panal.api.model.Service;
import io.panal.api.model.TaskState;
import io.panal.api.text.Printable;
import io.panal.api.text.StackImageNames;
import io.panal.containers.images.ArchiveLoad;
import io.panal.containers.images.ArchiveSave;
import io.panal.containers.images.ImageSource;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.agent.TaskImage;
import io.panal.core.store.View;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.node.host.ContainerCreation;
import io.panal.volumes.backup.SwarmBackups;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Saves and restores, for swarm backups, the service images that exist in no external registry and would be lost
/// with the swarm.
public final class BuiltImages {
    /// Matches the host of a registry that runs on the swarm's own nodes.
    private static final Pattern INTERNAL_REGISTRY_HOST =
            Pattern.compile("(localhost|127(\\.\\d+){3}|.*\\.internal)(:\\d+)?");

    /// The images stored on this node.
    private final LocalImages local;
    /// Fetches a service's image to this node.
    private final ImageSource taskImages;
    /// Queries whether a registry has an image, which then needs no backup.
    private final BiPredicate<Reference, TaskImage> isInRegistry;
    /// A temporary directory for restores, cleared at daemon startup.
    private final Path scratch;

    /// Caches the images known to exist in an external registry, because registries rate-limit requests.
    private final Set<TaskImage> imagesInRegistry = ConcurrentHashMap.newKeySet();

    /// Creates an image source for backups, on top of the local store and the other nodes.
    ///
    /// @param isInRegistry the test whether a registry has an image, given the reference and the image with
    ///     credentials
    /// @param scratch a temporary directory that is cleared at daemon startup
    public BuiltImages(
            LocalImages local, ImageSource taskImages, BiPredicate<Reference, TaskImage> isInRegistry, Path scratch) {
        this.local = local;
        this.taskImages = taskImages;
        this.isInRegistry = isInRegistry;
        this.scratch = scratch;
    }

    /// Fetches to this node all service images that no external registry has, and returns the images to back up.
    ///
    /// @param onMissing the callback for each image that has running tasks but cannot be fetched
    List<SwarmBackups.Image> collect(View view, Consumer<String> onMissing) throws InterruptedException {
        Map<TaskImage, Boolean> running = new LinkedHashMap<>();
        for (Service service : view.services().all()) {
            running.merge(
                    TaskImage.of(service, view.revisions().require(service.revision())),
                    view.tasksOf(service.id()).stream()
                            .anyMatch(task -> task.status().state() == TaskState.RUNNING),
                    Boolean::logicalOr);
        }
        imagesInRegistry.retainAll(running.keySet());
        List<SwarmBackups.Image> images = new ArrayList<>();
        for (var entry : running.entrySet()) {
            try {
                fetchIfUnpublished(entry.getKey()).ifPresent(images::add);
            } catch (IOException | InvalidReferenceException _) {
                if (entry.getValue()) {
                    onMissing.accept(entry.getKey().reference());
                }
            }
        }
        return images;
    }

    /// Fetches an image to this node for a backup. Returns empty if an external registry has the image.
    private Optional<SwarmBackups.Image> fetchIfUnpublished(TaskImage requested)
            throws IOException, InterruptedException, InvalidReferenceException {
        Reference name = Reference.parse(requested.reference()).withDefaultTag();
        if (imagesInRegistry.contains(requested)
                || (!INTERNAL_REGISTRY_HOST.matcher(name.domain()).matches() && isInRegistry.test(name, requested))) {
            imagesInRegistry.add(requested);
            return Optional.empty();
        }
        StoredImage image = local.store()
                .findIntact(taskImages.ensure(requested))
                .orElseThrow(() -> new IOException("it is damaged"));
        String tagged = name.name() + name.tag().map(":"::concat).orElse("");
        return Optional.of(new SwarmBackups.Image(
                tagged + "@" + image.digest(),
                to -> ArchiveSave.saveUnchanged(
                        local.store(), image, local.descriptor(image).mediaType(), to)));
    }

    /// Returns a unique path for a temporary directory, without creating the directory.
    Path newScratchPath() {
        return scratch.resolve(ContainerCreation.newId());
    }

    /// Loads an image archive from a backup into the local store. A tag that already exists on this node is not
    /// moved.
    void load(String name, Path archive) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive))) {
            Reference saved = Reference.parse(name);
            ImageStore store = local.store();
            Path unpacked = archive.resolveSibling("unpacked");
            StoredImage image = ArchiveLoad.load(store, in, unpacked, Platform.ofHost())
                    .getFirst()
                    .image();
            String tag = new Reference(saved.domain(), saved.path(), saved.tag(), Optional.empty())
                    .withDefaultTag()
                    .storeName();
            // A deployer can run a built image under any name, so that name must not become a tag for everybody.
            boolean isOfStack = saved.domain().equals(StackImageNames.DOMAIN)
                    || image.configuration().labels().containsKey(StackImageNames.STACK_LABEL);
            String restoredName = isOfStack ? saved.storeName() : tag;
            if (!store.has(restoredName)) {
                store.tag(image.names().getFirst(), restoredName);
            }
        } catch (InvalidReferenceException wrong) {
            throw new IOException("the backup has an image with the name " + Printable.line(name), wrong);
        }
    }
}
