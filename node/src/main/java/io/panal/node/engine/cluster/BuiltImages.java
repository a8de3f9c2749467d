package io.panal.node.engine.cluster;

import io.panal.containers.images.ArchiveLoad;
import io.panal.containers.images.ArchiveSave;
import io.panal.containers.images.ImageSource;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.agent.TaskImage;
import io.panal.core.model.Service;
import io.panal.core.model.TaskState;
import io.panal.core.store.View;
import io.panal.core.text.Printable;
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

/// The images of services that would be lost with the swarm, because no registry outside it has them.
public final class BuiltImages {
    /// Such a registry runs on the swarm's own nodes.
    private static final Pattern INTERNAL_REGISTRY_HOST = Pattern.compile("(localhost|127(\\.\\d+){3}|.*\\.internal)(:\\d+)?");

    private final LocalImages local;
    private final ImageSource taskImages;
    private final BiPredicate<Reference, TaskImage> isInRegistry;
    private final Path scratch;

    /// Registries limit the number of questions.
    private final Set<TaskImage> imagesInRegistry = ConcurrentHashMap.newKeySet();

    /// @param isInRegistry gets a name, and the image with its login
    /// @param scratch a directory that is cleared at the daemon's start
    public BuiltImages(
            LocalImages local, ImageSource taskImages, BiPredicate<Reference, TaskImage> isInRegistry, Path scratch) {
        this.local = local;
        this.taskImages = taskImages;
        this.isInRegistry = isInRegistry;
        this.scratch = scratch;
    }

    /// Fetches them to this node.
    ///
    /// @param onMissing gets the name of each image that runs somewhere and cannot be fetched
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

    private Optional<SwarmBackups.Image> fetchIfUnpublished(TaskImage requested)
            throws IOException, InterruptedException, InvalidReferenceException {
        Reference name = Reference.parse(requested.reference()).withDefaultTag();
        if (imagesInRegistry.contains(requested)
                || (!INTERNAL_REGISTRY_HOST.matcher(name.domain()).matches() && isInRegistry.test(name, requested))) {
            imagesInRegistry.add(requested);
            return Optional.empty();
        }
        StoredImage image =
                local.store().findIntact(taskImages.ensure(requested)).orElseThrow(() -> new IOException("it is damaged"));
        String tagged = name.name() + name.tag().map(":"::concat).orElse("");
        return Optional.of(new SwarmBackups.Image(
                tagged + "@" + image.digest(),
                to -> ArchiveSave.saveUnchanged(
                        local.store(), image, local.descriptor(image).mediaType(), to)));
    }

    /// A name for a new directory.
    Path newScratchPath() {
        return scratch.resolve(ContainerCreation.newId());
    }

    /// Puts an image of a backup into the store. A tag that this node has stays with its image.
    void load(String name, Path archive) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive))) {
            Reference saved = Reference.parse(name);
            ImageStore store = local.store();
            Path unpacked = archive.resolveSibling("unpacked");
            String loaded = ArchiveLoad.load(store, in, unpacked, Platform.ofHost())
                    .getFirst()
                    .image()
                    .names()
                    .getFirst();
            String tag = new Reference(saved.domain(), saved.path(), saved.tag(), Optional.empty())
                    .withDefaultTag()
                    .storeName();
            if (!store.has(tag)) {
                store.tag(loaded, tag);
            }
        } catch (InvalidReferenceException wrong) {
            throw new IOException("the backup has an image with the name " + Printable.line(name), wrong);
        }
    }
}
