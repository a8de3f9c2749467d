package io.panal.images.transfer;

import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import io.panal.images.reference.Reference;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Pulls images from registries into a content store, three layers at a time.
///
/// Several pulls may run concurrently; content that two pulls need is downloaded once. Interrupt the calling
/// thread to cancel a pull.
public final class Puller {
    /// The number of blobs that each pull downloads concurrently.
    private static final int LAYERS_AT_ONCE = 3;
    /// The buffer size for copying a locally built image into the content store.
    private static final int BUFFER_BYTES = 64 << 10;

    /// Connects to registries and mirrors.
    private final RegistryClient client;
    /// The local content store that receives and unpacks pulled images.
    private final ContentSink sink;
    /// Supplies locally built stand-ins for images if no registry responds.
    private final Substitutes substitutes;
    /// The digests whose content is being written. No thread locks two digests at once.
    private final Set<Digest> lockedDigests = new HashSet<>();

    /// Creates a puller that stores images in `sink`, and fails if the registry is unreachable.
    public Puller(RegistryClient client, ContentSink sink) {
        this(client, sink, Substitutes.NONE);
    }

    /// Creates a puller that stores images in `sink`, and falls back to `substitutes` if no registry responds.
    public Puller(RegistryClient client, ContentSink sink, Substitutes substitutes) {
        this.client = client;
        this.sink = sink;
        this.substitutes = substitutes;
    }

    /// A request to pull one image.
    ///
    /// @param name the image's reference; means `latest` without tag and digest
    /// @param platform the platform to choose from a multi-platform index
    public record Order(Reference name, RegistryCredentials credentials, Platform platform) {
        public Order {
            name = name.withDefaultTag();
        }

        /// Creates a request to pull an image for this host's platform.
        public Order(Reference name, RegistryCredentials credentials) {
            this(name, credentials, Platform.ofHost());
        }

        /// Returns whether the pull requests this host's own OS and CPU architecture.
        private boolean isForHostPlatform() {
            return platform.equals(Platform.ofHost());
        }
    }

    /// Looks up an image's manifest descriptor and platforms in the registry, without storing anything.
    ///
    /// @throws RegistryException with the message and status of docker's `/distribution/NAME/json`
    public Resolved resolve(Order order) throws IOException {
        return new ImageSources(client, order).tryInOrder(repository -> resolve(order, repository));
    }

    /// Returns the digest of the manifest that a pull would choose for the requested platform, without storing
    /// anything.
    public Digest resolvePlatformDigest(Order order) throws IOException {
        Origin origin = registry(order);
        try {
            return new Pull(order, origin, _ -> {})
                    .fetchManifests()
                    .image()
                    .descriptor()
                    .digest();
        } catch (RegistryException failure) {
            throw failure.withPullPrefix(order.name);
        }
    }

    /// Lists all tags of the requested image's repository, from a mirror or the registry.
    public List<String> tags(Order order) throws IOException {
        return new ImageSources(client, order).tryInOrder(Repository::tags);
    }

    /// Returns a locally built substitute for the image, if no registry has responded and a matching
    /// substitute exists.
    private Optional<Substitutes.Substitute> findSubstitute(
            Order order, RegistryException failure, Consumer<PullProgress> progress) throws IOException {
        if (!failure.isSilent() || !order.isForHostPlatform()) {
            return Optional.empty();
        }
        Optional<Digest> requested = order.name.digest();
        try (var making = new SubstituteBuildProgress(order.name.selector(), progress)) {
            return substitutes
                    .find(order.name, making::beginStep)
                    .filter(found -> requested.isEmpty()
                            || requested.get().equals(found.manifest().digest()));
        }
    }

    /// Fetches the requested image's manifest from a repository, and determines the available platforms.
    private static Resolved resolve(Order order, Repository repository) throws IOException {
        Manifest manifest = repository.currentManifest(order.name.selector());
        return switch (manifest) {
            case Manifest.Index index ->
                new Resolved(
                        index.descriptor(),
                        index.manifests().stream()
                                .flatMap(one -> one.platform().stream())
                                .toList());
            case Manifest.Image image ->
                new Resolved(
                        image.descriptor(),
                        ImageConfig.platform(repository, image.config()).stream()
                                .toList());
        };
    }

    /// The result of looking up an image name in a registry.
    ///
    /// @param target the descriptor of the manifest or index
    /// @param platforms the platforms for which the image is available
    public record Resolved(Descriptor target, List<Platform> platforms) {
        public Resolved {
            platforms = List.copyOf(platforms);
        }
    }

    /// Pulls an image, and reports the same progress lines in the same order as docker. `progress` is called from
    /// several threads, but never concurrently.
    ///
    /// @throws RegistryException with docker's message and status if the registry rejects the pull or does not
    ///     respond
    public PulledImage pull(Order order, Consumer<PullProgress> progress) throws IOException {
        return pull(order, registry(order, progress), progress);
    }

    /// Returns an [Origin] that downloads from the image's registry or a mirror. Does not connect yet.
    public Origin registry(Order order) {
        return registry(order, _ -> {});
    }

    /// Returns an [Origin] that downloads from the image's registry or a mirror. Does not connect yet.
    ///
    /// @param progress a callback that receives a line every few seconds while a mirror is fetching the image
    public Origin registry(Order order, Consumer<PullProgress> progress) {
        return new RegistryOrigin(new ImageSources(client, order, progress));
    }

    /// Pulls an image from a specific origin instead of the image's registry, and otherwise behaves like
    /// [#pull(Order, Consumer)].
    public PulledImage pull(Order order, Origin origin, Consumer<PullProgress> progress) throws IOException {
        Consumer<PullProgress> synchronizedProgress = new SynchronizedProgress(progress)::accept;
        try {
            return new Pull(order, origin, synchronizedProgress).run();
        } catch (RegistryException failure) {
            Optional<Substitutes.Substitute> found = findSubstitute(order, failure, synchronizedProgress);
            // A substitute must not replace an image that the user has loaded or pulled under this name.
            if (found.isPresent()
                    && sink.current(order.name).stream()
                            .allMatch(found.get().manifest().digest()::equals)) {
                return installSubstitute(order, found.get(), synchronizedProgress);
            }
            throw failure.withPullPrefix(order.name);
        }
    }

    /// Completes a pull with a locally built replacement image, because no registry responds. Stores the
    /// replacement under the requested name, and reports a successful pull.
    private PulledImage installSubstitute(Order order, Substitutes.Substitute found, Consumer<PullProgress> progress)
            throws IOException {
        progress.accept(PullProgress.line("No registry responds: this is " + found.origin()));
        Descriptor self = found.manifest();
        try (InputStream bytes = found.content().open(self.digest(), 0)) {
            if (!(Manifest.parse(bytes.readNBytes(Manifest.LARGEST_BYTES), self.mediaType())
                    instanceof Manifest.Image image)) {
                throw new IOException("not an image's manifest: " + self.digest());
            }
            List<Descriptor> parts = new ArrayList<>(image.layers());
            parts.add(image.config());
            parts.add(self);
            for (Descriptor part : parts) {
                copyToSink(part, found.content());
            }
            PulledImage pulled = new PulledImage(order.name, self, image);
            sink.complete(pulled, progress);
            progress.accept(PullProgress.line("Digest: " + self.digest()));
            // Keep docker's words here: docker-java 3.7.1 and other clients recognise a successful pull by them.
            progress.accept(PullProgress.line("Status: Downloaded newer image for " + order.name.familiar()));
            return pulled;
        }
    }

    /// Copies a blob or manifest into the local content store, unless already present.
    private void copyToSink(Descriptor part, ContentSource from) throws IOException {
        lock(part.digest());
        try {
            if (sink.retain(part.digest())) {
                return;
            }
            try (ContentSink.Writer writer = sink.open(part);
                    InputStream bytes = from.open(part.digest(), writer.offset())) {
                byte[] chunk = new byte[BUFFER_BYTES];
                for (int count; (count = bytes.read(chunk)) >= 0; ) {
                    writer.write(ByteBuffer.wrap(chunk, 0, count));
                }
                writer.commit();
            }
        } finally {
            unlock(part.digest());
        }
    }

    /// Forwards progress lines from several threads to a callback, one line at a time.
    private record SynchronizedProgress(Consumer<PullProgress> to) {
        /// Forwards a progress line under a lock, so that the callback never runs concurrently.
        synchronized void accept(PullProgress line) {
            to.accept(line);
        }
    }

    /// The manifest or index to which a name refers, and the manifest of the requested platform.
    private record Manifests(Manifest top, Manifest.Image image) {}

    /// Executes one pull: resolves the manifest, downloads the missing blobs, and has the sink unpack the layers.
    private final class Pull {
        /// The pull request: the image's name, the credentials and the platform.
        private final Order order;
        /// Receives the progress lines of `docker pull`.
        private final Consumer<PullProgress> progress;
        /// The source of the image's manifests and blobs, such as a registry.
        private final Origin origin;

        Pull(Order order, Origin origin, Consumer<PullProgress> progress) {
            this.order = order;
            this.origin = origin;
            this.progress = progress;
        }

        /// Resolves, downloads and unpacks the image, unless the local copy is up to date.
        PulledImage run() throws IOException {
            Manifests manifests = fetchManifests();
            Manifest.Image image = manifests.image();
            // For the host's platform, the name refers to the index; for another platform, to that platform's
            // manifest.
            Manifest chosen = order.isForHostPlatform() ? manifests.top() : image;
            PulledImage pulled = new PulledImage(order.name, chosen.descriptor(), image);
            Digest target = chosen.descriptor().digest();
            boolean isCurrent = sink.current(order.name).equals(Optional.of(target)) && hasAllBlobs(image);
            if (!isCurrent) {
                var proof = PossessionProof.of(order, origin, sink);
                // With a manifest, this node would lend its blobs to others.
                for (Descriptor part : requiredBlobs(image)) {
                    if (sink.has(part.digest())) {
                        proof.require(part);
                    }
                }
                // Manifests come first, because other clients of the image may be waiting for them.
                storeManifest(chosen);
                if (!target.equals(image.descriptor().digest())) {
                    storeManifest(image);
                }
                fetch(image, proof);
                sink.complete(pulled, progress);
                image.layers().forEach(layer -> progress.accept(step(layer, "Pull complete")));
            }
            progress.accept(PullProgress.line("Digest: " + target));
            progress.accept(PullProgress.line("Status: "
                    + (isCurrent ? "Image is up to date for " : "Downloaded newer image for ")
                    + order.name.familiar()));
            return pulled;
        }

        /// Returns the id of docker's "Pulling from" line: the tag or, for a pull by digest, the whole name.
        private String progressId() {
            return order.name.digest().isPresent() ? order.name.familiar() : order.name.selector();
        }

        /// Asks the origin which image the name means, and downloads the manifests unless this host has
        /// pulled them from that repository before. Docker Hub counts only downloads against its limit.
        Manifests fetchManifests() throws IOException {
            String selector = order.name.selector();
            Optional<Descriptor> known = origin.resolve(selector);
            Optional<Manifest> stored = known.isPresent() ? findStored(known.get()) : Optional.empty();
            Manifest top = stored.isPresent()
                    ? stored.get()
                    : origin.manifest(known.map(one -> one.digest().toString()).orElse(selector));
            progress.accept(PullProgress.about(progressId(), "Pulling from " + order.name.path()));
            return new Manifests(top, selectPlatformManifest(top, stored.isPresent()));
        }

        /// Returns the stored manifest only under the requested repository's name. Otherwise any registry could
        /// obtain another repository's image by naming its digest.
        private Optional<Manifest> findStored(Descriptor manifest) throws IOException {
            Optional<Digest> expected = Optional.of(manifest.digest());
            boolean isOfRepository = sink.current(order.name).equals(expected)
                    || sink.current(order.name.withoutTagOrDigest().pinnedTo(manifest.digest()))
                            .equals(expected);
            return isOfRepository ? sink.findManifest(manifest) : Optional.empty();
        }

        /// Returns `top` for a single image, and the requested platform's manifest for an index.
        private Manifest.Image selectPlatformManifest(Manifest top, boolean isStored) throws IOException {
            return switch (top) {
                case Manifest.Image image -> image;
                case Manifest.Index index -> {
                    Descriptor match = index.bestMatch(order.platform)
                            .orElseThrow(() ->
                                    RegistryException.missing("no matching manifest for %s in the manifest list entries"
                                            .formatted(order.platform)));
                    Optional<Manifest> stored = isStored ? sink.findManifest(match) : Optional.empty();
                    Manifest ofPlatform = stored.isPresent()
                            ? stored.get()
                            : origin.manifest(match.digest().toString());
                    if (ofPlatform instanceof Manifest.Image image) {
                        yield image;
                    }
                    throw RegistryException.invalid("index of %s names another index".formatted(order.name.familiar()));
                }
            };
        }

        /// Returns whether the local content store has the image's configuration and all required layers.
        private boolean hasAllBlobs(Manifest.Image image) throws IOException {
            for (Descriptor part : requiredBlobs(image)) {
                if (!sink.has(part.digest())) {
                    return false;
                }
            }
            return true;
        }

        /// Returns the blobs to download: first the configuration, then all layers except externally hosted
        /// layers.
        private List<Descriptor> requiredBlobs(Manifest.Image image) {
            List<Descriptor> parts = new ArrayList<>(image.layers());
            parts.removeIf(Descriptor::isForeign);
            // No layer can be unpacked without the configuration.
            parts.addFirst(image.config());
            return parts;
        }

        /// Downloads the image's missing blobs in parallel, and unpacks layers on arrival.
        private void fetch(Manifest.Image image, PossessionProof proof) throws IOException {
            List<Parallel.Job> jobs = new ArrayList<>();
            var pending = new PendingBlobs(requiredBlobs(image));
            for (Descriptor part : requiredBlobs(image).stream().distinct().toList()) {
                boolean isLayer = !part.digest().equals(image.config().digest());
                if (isLayer) {
                    progress.accept(step(part, "Pulling fs layer"));
                }
                Consumer<PullProgress> to = isLayer ? progress : _ -> {};
                jobs.add(() -> {
                    fetch(part, proof, to);
                    pending.markDownloaded(part);
                });
            }
            Parallel.Job download = () -> Parallel.run(LAYERS_AT_ONCE, jobs);
            Parallel.Job unpack = () -> sink.unpack(image.descriptor().digest(), pending, proof::mayReuse);
            Parallel.run(2, List.of(download, unpack));
        }

        /// Downloads a blob into the local content store, unless already present, and reports progress to
        /// `to`.
        private void fetch(Descriptor part, PossessionProof proof, Consumer<PullProgress> to) throws IOException {
            lock(part.digest());
            try {
                if (sink.retain(part.digest())) {
                    proof.require(part);
                    origin.onStored(part);
                    to.accept(step(part, "Already exists"));
                    return;
                }
                ProgressThrottle pace = new ProgressThrottle(to, part.digest().brief(), "Downloading", part.size());
                new BlobDownload(origin, part, pace::onProgress).downloadInto(sink);
                origin.onStored(part);
                to.accept(step(part, "Verifying Checksum"));
                to.accept(step(part, "Download complete"));
            } finally {
                unlock(part.digest());
            }
        }

        /// Writes a manifest into the local content store, unless already present.
        private void storeManifest(Manifest manifest) throws IOException {
            Descriptor self = manifest.descriptor();
            lock(self.digest());
            try {
                if (!sink.retain(self.digest())) {
                    write(manifest);
                }
                origin.onStored(self);
            } finally {
                unlock(self.digest());
            }
        }
    }

    /// Writes and commits a manifest to the content store, discarding any partial earlier write.
    private void write(Manifest manifest) throws IOException {
        try (ContentSink.Writer writer = sink.open(manifest.descriptor())) {
            if (writer.offset() > 0) {
                writer.reset();
            }
            writer.write(ByteBuffer.wrap(manifest.bytes().toArray()));
            writer.commit();
        }
    }

    /// Blocks until no other thread writes the blob, and locks the digest. Two writers of one blob would write
    /// into the same file.
    private void lock(Digest digest) throws InterruptedIOException {
        synchronized (lockedDigests) {
            try {
                while (!lockedDigests.add(digest)) {
                    lockedDigests.wait();
                }
            } catch (InterruptedException _) {
                throw Interrupts.failure("context canceled");
            }
        }
    }

    /// Releases the write lock on a blob, and wakes other pulls that wait for the blob.
    private void unlock(Digest digest) {
        synchronized (lockedDigests) {
            lockedDigests.remove(digest);
            lockedDigests.notifyAll();
        }
    }

    /// Creates a progress line with a layer's short id and new status.
    private static PullProgress step(Descriptor layer, String status) {
        return PullProgress.step(layer.digest().brief(), status);
    }
}
