package io.panal.node.images;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.Hashes;
import io.panal.api.reason.TaskText;
import io.panal.containers.images.ImageSource;
import io.panal.containers.images.LocalImages;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.core.agent.TaskImage;
import io.panal.images.client.RegistryException;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Origin;
import io.panal.images.transfer.PulledImage;
import io.panal.images.transfer.Puller;
import io.panal.kernel.time.Stopwatch;
import io.panal.node.sharing.SharedImages;
import io.panal.node.sharing.SharedOrigin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Provides the images of tasks: from this host's store, from other nodes, or from a registry.
public final class TaskImages implements ImageSource {
    private static final System.Logger LOG = System.getLogger(TaskImages.class.getName());
    /// The time for which the result of a pull is reused, because the tasks of one service start together.
    private static final Duration CACHE_VALIDITY = Duration.ofSeconds(5);

    /// Pulls images into this node's store.
    private final LocalImages local;
    private final ImageStore store;
    /// Fetches images from other nodes.
    private final SharedImages sharing;
    /// The locks that prevent concurrent pulls of the same image, by image name.
    private final Map<String, ReentrantLock> pullLocks = new ConcurrentHashMap<>();
    /// The cached outcomes of the last few seconds' pulls, by image name and login.
    private final Map<String, PullResult> recentPulls = new ConcurrentHashMap<>();

    /// The cached result of a recent pull.
    ///
    /// @param failure the reason why the pull failed; empty on success
    private record PullResult(Stopwatch age, Optional<IOException> failure) {
        /// Returns whether the pull is recent enough to be reused.
        boolean isFresh() {
            return !age.hasReached(CACHE_VALIDITY);
        }
    }

    /// Creates an image source on this host's store.
    ///
    /// @param sharing the component that fetches images from other nodes
    public TaskImages(LocalImages local, SharedImages sharing) {
        this.local = local;
        this.store = local.store();
        this.sharing = sharing;
    }

    /// Makes a task's image available on this node, and returns the image's name in the store.
    ///
    /// If no registry has the tag, falls back to the digest that the manager recorded for the tag, if any.
    @Override
    public String ensure(TaskImage requested) throws IOException, InterruptedException {
        if (!requested.substituteDigest().isEmpty()) {
            return ensure(reference(requested.reference()).name() + "@" + requested.substituteDigest(), requested);
        }
        if (requested.managerDigest().isEmpty()) {
            return ensure(requested.reference(), requested);
        }
        Reference tag = reference(requested.reference());
        if (pullIfNeeded(tag, requested).isEmpty()) {
            return tag.storeName();
        }
        String pinned = tag.name() + "@" + requested.managerDigest();
        Optional<StoredImage> local = store.findIntact(tag.storeName());
        if (local.isEmpty()) {
            return ensure(pinned, requested);
        }
        // While the registry is down, an image that this node has pulled must not be replaced by the manager's
        // older copy.
        boolean isPulled = store.has(tag.name() + "@" + local.get().digest());
        if (isPulled || local.get().digest().equals(requested.managerDigest())) {
            return tag.storeName();
        }
        Reference managers = reference(pinned);
        boolean isUsable = pullIfNeeded(managers, requested).isEmpty()
                && store.find(managers.storeName())
                        .filter(other -> architecture(other).equals(architecture(local.get())))
                        .isPresent();
        return (isUsable ? managers : tag).storeName();
    }

    @Override
    public void clearCachedFailures() {
        recentPulls.values().removeIf(response -> response.failure().isPresent());
    }

    private static String architecture(StoredImage image) {
        return image.configuration().architecture();
    }

    /// Makes an image available as dockerd does, and returns the image's name in the store.
    ///
    /// A stored digest is not pulled again. A tag is always pulled, and the stored image is used if no registry
    /// has the tag. The blobs may also come from other nodes of the swarm. An image ID refers to an
    /// image on this node, and no registry is queried.
    private String ensure(String text, TaskImage requested) throws IOException, InterruptedException {
        if (text.matches("sha256:[0-9a-f]{64}")) {
            return store.list().stream()
                    .filter(image -> image.configuration().id().equals(text))
                    .filter(image -> !requested.isConfined() || !isPulledForAnother(image.digest()))
                    .findFirst()
                    .orElseThrow(() -> new IOException(TaskText.NO_IMAGE.format(text)))
                    .stableName();
        }
        Reference name = reference(text);
        Optional<IOException> refusal = pullIfNeeded(name, requested);
        if (refusal.isPresent() && (!store.has(name.storeName()) || isWithheld(name, requested, refusal.get()))) {
            throw new IOException(TaskText.NO_IMAGE_BECAUSE.format(
                    name.familiar(), String.valueOf(refusal.get().getMessage())));
        }
        return name.storeName();
    }

    /// Returns whether a registry has refused a deployer the tag that this node has pulled with another's login.
    private boolean isWithheld(Reference name, TaskImage requested, IOException failure) throws IOException {
        boolean isRefused = failure instanceof RegistryException refusal
                && List.of(RegistryException.Kind.DENIED, RegistryException.Kind.MISSING)
                        .contains(refusal.kind());
        return requested.isConfined()
                && isRefused
                && store.findIntact(name.storeName())
                        .filter(image -> isPulledForAnother(image.digest()))
                        .isPresent();
    }

    /// Returns whether an image may be private. Who may use a stack's own image is checked with each container.
    private boolean isPulledForAnother(String digest) {
        return store.cached().isTracked(digest) && store.stackOf(digest).isEmpty();
    }

    /// Parses an image name, with `latest` as the default tag.
    private static Reference reference(String text) throws IOException {
        try {
            return Reference.parse(text).withDefaultTag();
        } catch (InvalidReferenceException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    /// Pulls an image unless the digest or a substitute is already stored. Concurrent and recent requests share one
    /// pull.
    ///
    /// @return the reason why the pull failed; empty on success
    private Optional<IOException> pullIfNeeded(Reference name, TaskImage requested)
            throws IOException, InterruptedException {
        String key = name.storeName();
        if (name.digest().isPresent() && aliasIfStored(name, requested)) {
            return Optional.empty();
        }
        // The official image may refuse the data that its substitute has written, so only a user replaces the tag.
        if (store.has(key)
                && store.findIntact(key).filter(StoredImage::isSubstitute).isPresent()) {
            return Optional.empty();
        }
        ReentrantLock lock = pullLocks.computeIfAbsent(key, _ -> new ReentrantLock());
        lock.lockInterruptibly();
        try {
            // A pull says nothing about what another login would get.
            String request = "%s %s %s".formatted(key, requested.isConfined(), Hashes.hex(requested.registryAuth()));
            PullResult response = recentPulls.get(request);
            if (response == null || !response.isFresh()) {
                Stopwatch sinceRequest = Stopwatch.start();
                Optional<IOException> refusal = tryPull(name, requested);
                // The age of a failure counts from the end of the pull, or each waiting task would repeat the slow
                // pull.
                response = new PullResult(refusal.isPresent() ? Stopwatch.start() : sinceRequest, refusal);
                recentPulls.put(request, response);
            }
            return response.failure();
        } finally {
            lock.unlock();
            recentPulls.values().removeIf(old -> !old.isFresh());
        }
    }

    /// Makes an already stored image with this digest available under this name. Returns false if no such
    /// image is stored.
    ///
    /// A locally built image is stored only under a tag. Without the additional name, a later build with the same
    /// tag would remove the image.
    private boolean aliasIfStored(Reference name, TaskImage requested) throws IOException {
        String key = name.storeName();
        String digest = name.digest().orElseThrow().toString();
        if (store.has(key)) {
            return true;
        }
        Optional<String> other = store.nameOf(digest);
        if (other.isPresent()
                && requested.isConfined()
                && isPulledForAnother(digest)
                && !store.describe(digest).isOfRepository(name.name())) {
            return false;
        }
        if (other.isPresent()) {
            store.alias(other.get(), key);
        }
        return other.isPresent();
    }

    /// Pulls an image from the registry or from other nodes, and returns the reason for a failure; empty on
    /// success.
    private Optional<IOException> tryPull(Reference name, TaskImage requested) {
        try {
            Puller.Order order = new Puller.Order(
                    name, RegistryAuth.read(requested.registryAuth()).confinedIf(requested.isConfined()));
            Origin registry = local.registry(order);
            try (SharedOrigin nodes = name.digest().isPresent()
                    ? sharing.origin(name.digest().get(), registry)
                    : sharing.origin(name, registry)) {
                PulledImage _ = local.pull(order, nodes, _ -> {});
            }
            return Optional.empty();
        } catch (IOException refused) {
            LOG.log(
                    INFO,
                    () -> "could not pull the image reference=%s reason=%s".formatted(name, refused.getMessage()));
            return Optional.of(refused);
        }
    }
}
