package io.panal.node.registry;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.ImageBudget;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.sharing.NeededImages;
import io.panal.images.registry.RegistryServer;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.node.host.EventFeed;
import io.panal.node.images.ImageUsers;
import io.panal.node.sharing.SharedImages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Garbage-collects unused images when the [ImageBudget] is exceeded: images that this node has pulled for tasks,
/// and untagged images in the swarm's registry.
///
/// An image is removed only after the leader has confirmed that no service needs the image.
public final class ImageCollector implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ImageCollector.class.getName());
    /// The longest time between image garbage collections.
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);

    /// The image stores to clean up, and the means of checking whether an image is in use.
    private final Sources sources;
    private final Containers containers;
    private final ImageStore store;
    /// Receives a `delete` event for each garbage-collected image.
    private final EventFeed events;
    /// Supplies the current disk space and age limits for unused images.
    private final Supplier<ImageBudget> budget;
    /// Runs the periodic image garbage collection.
    private final Thread worker = LastingThreads.virtual("image-collector").unstarted(this::run);

    /// The components in which the collector finds images and checks for use.
    ///
    /// @param disk a directory on the images' file system
    public record Sources(Containers containers, SharedImages sharing, SwarmRegistry registry, Path disk) {}

    /// Creates a collector, which is idle until [#start].
    ///
    /// @param budget the source of the current limits
    public ImageCollector(Sources sources, EventFeed events, Supplier<ImageBudget> budget) {
        this.sources = sources;
        this.containers = sources.containers();
        this.store = containers.images();
        this.events = events;
        this.budget = budget;
    }

    /// Starts a thread that collects unused images periodically, until [#close].
    public void start() {
        worker.start();
    }

    /// Garbage-collects unused images periodically, until interrupted.
    private void run() {
        try {
            while (true) {
                Thread.sleep(Math.clamp(budget.get().minimumAge().toMillis(), 1_000, INTERVAL_MAX.toMillis()));
                try {
                    collect();
                } catch (IOException | UncheckedIOException failed) {
                    LOG.log(
                            WARNING,
                            () -> "could not collect unused images, will try again reason=" + failed.getMessage());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Garbage-collects unused images once: the images that this node has pulled, and the images in the swarm's
    /// registry if this node hosts the registry.
    public void collect() throws IOException, InterruptedException {
        collectCached();
        Optional<RegistryServer> server = sources.registry().server();
        if (server.isPresent()) {
            collectPushed(server.get());
        }
    }

    /// Removes unused images that were pulled for tasks, as far as the disk space limits require.
    private void collectCached() throws IOException, InterruptedException {
        if (store.cached().lastUses().isEmpty()) {
            return;
        }
        ImageUsers users = ImageUsers.of(containers);
        Map<String, StoredImage> stored = new HashMap<>();
        Set<String> inUse = new HashSet<>();
        for (StoredImage image : store.list()) {
            stored.put(image.digest(), image);
            if (!users.containersUsing(image).stream().allMatch(this::isOldTaskContainer)) {
                inUse.add(image.digest());
                store.cached().recordUse(image.digest());
            }
        }
        Map<String, Instant> lastUses = store.cached().lastUses();
        List<ImageBudget.Image> images = new ArrayList<>();
        for (StoredImage image : stored.values()) {
            String digest = image.digest();
            boolean isSpare = lastUses.containsKey(digest) && !inUse.contains(digest);
            images.add(new ImageBudget.Image(
                    digest, isSpare, lastUses.getOrDefault(digest, Instant.EPOCH), store.diskUsageByPart(image)));
        }
        Function<String, List<String>> names =
                digest -> Objects.requireNonNull(stored.get(digest)).names();
        for (ImageBudget.Removal removal : selectRemovals(images, names)) {
            StoredImage image = Objects.requireNonNull(stored.get(removal.digest()));
            if (store.evict(image.digest(), lastUses.getOrDefault(image.digest(), Instant.EPOCH))) {
                removeOldTaskContainers(image, users.containersUsing(image));
                reportRemoval(image.configuration().id(), image.names().getFirst(), removal);
            }
        }
    }

    /// Returns whether a task's container exited more than `image-gc-min-age` ago. Such a container is kept only
    /// for the logs.
    private boolean isOldTaskContainer(Container container) {
        return container.isOfTask()
                && container.state() instanceof ContainerState.Exited exited
                && exited.finishedAt().plus(budget.get().minimumAge()).isBefore(Instant.now());
    }

    /// Removes the containers of ended tasks that use an evicted image, because these containers would keep the
    /// image's layers on disk.
    private void removeOldTaskContainers(StoredImage image, List<Container> history) throws IOException {
        for (Container container : history) {
            if (container.image().equals(image.digest())
                    && containers.find(container.id()).isPresent()) {
                containers.removeWithVolumes(container.id(), false);
            }
        }
    }

    /// Removes unused images from the swarm's built-in registry, as far as the disk space limits require.
    private void collectPushed(RegistryServer server) throws IOException, InterruptedException {
        List<ImageBudget.Removal> removals = selectRemovals(server.images(), _ -> List.of());
        List<String> deleted = server.collect(
                removals.stream().map(ImageBudget.Removal::digest).collect(Collectors.toSet()));
        removals.stream()
                .filter(removal -> deleted.contains(removal.digest()))
                .forEach(removal -> reportRemoval(removal.digest(), "the swarm's registry", removal));
    }

    /// Returns the images to remove to meet the disk space limits, except for images that a service needs. Queries
    /// the leader only if there is a candidate.
    ///
    /// @param names the lookup of an image's names by digest
    private List<ImageBudget.Removal> selectRemovals(
            List<ImageBudget.Image> images, Function<String, List<String>> names)
            throws IOException, InterruptedException {
        FileStore space = Files.getFileStore(sources.disk());
        var disk = new ImageBudget.Disk(space.getTotalSpace(), space.getUsableSpace());
        if (budget.get().removals(images, disk, Instant.now()).isEmpty()) {
            return List.of();
        }
        Function<ImageBudget.Image, Stream<String>> keys = image -> Stream.concat(
                Stream.of(image.digest()), names.apply(image.digest()).stream().map(NeededImages::key));
        Set<String> needed = sources.sharing()
                .findNeeded(images.stream()
                        .filter(ImageBudget.Image::isSpare)
                        .flatMap(keys)
                        .distinct()
                        .toList());
        List<ImageBudget.Image> known = images.stream()
                .map(image -> keys.apply(image).anyMatch(needed::contains) ? image.asNeeded() : image)
                .toList();
        // A needed image counts as used, so that the leader is not queried about the image in every run.
        needed.forEach(store.cached()::recordUse);
        return budget.get().removals(known, disk, Instant.now());
    }

    /// Logs a garbage-collected image, and publishes the `delete` event.
    private void reportRemoval(String id, String name, ImageBudget.Removal removal) {
        LOG.log(
                INFO,
                () -> "unused image removed name=%s digest=%s bytes=%d"
                        .formatted(name, removal.digest(), removal.freedBytes()));
        var details = Map.of("name", name, "reason", "unused", "reclaimed", Long.toString(removal.freedBytes()));
        events.publishLocal("image", "delete", id, details, Instant.now());
    }

    @Override
    public void close() {
        worker.interrupt();
        Interrupts.runOrReturn(worker::join);
    }
}
