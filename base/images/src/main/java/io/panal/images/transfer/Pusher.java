package io.panal.images.transfer;

import io.panal.images.client.OwnRegistry;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Pushes images from a content store to registries, five layers at a time like docker.
public final class Pusher {
    /// The number of layers that each push uploads concurrently.
    private static final int LAYERS_AT_ONCE = 5;

    /// Connects to the target registries.
    private final RegistryClient client;
    /// Supplies the manifests and blobs to push.
    private final ContentSource source;

    /// Creates a pusher that reads manifests and blobs from `source`.
    public Pusher(RegistryClient client, ContentSource source) {
        this.client = client;
        this.source = source;
    }

    /// A request to push one image.
    ///
    /// @param name the repository and tag; the default tag is `latest`
    /// @param target the manifest or index to push; images of an index that the source lacks are omitted
    /// @param sibling a repository of the same registry from which layers may be mounted
    public record Order(
            Reference name, Descriptor target, RegistryCredentials credentials, Optional<Reference> sibling) {
        public Order {
            name = name.withDefaultTag();
        }

        /// Creates a push request that uploads missing layers, without trying to mount layers from another
        /// repository.
        public Order(Reference name, Descriptor target, RegistryCredentials credentials) {
            this(name, target, credentials, Optional.empty());
        }
    }

    /// Pushes an image, and reports docker's progress lines. `progress` is called from several threads, but never
    /// concurrently.
    ///
    /// @return the manifest or index that the tag now refers to
    public Descriptor push(Order order, Consumer<PullProgress> progress) throws IOException {
        progress.accept(PullProgress.line("The push refers to repository [%s]".formatted(order.name.name())));
        return new Push(order, new SynchronizedProgress(progress)::accept).run();
    }

    /// Forwards progress lines from several threads to a callback, one line at a time.
    private record SynchronizedProgress(Consumer<PullProgress> to) {
        /// Forwards a progress line under a lock, so that the callback never runs concurrently.
        synchronized void accept(PullProgress line) {
            to.accept(line);
        }
    }

    /// Executes one push: uploads the missing blobs, then the manifests, and sets the tag.
    private final class Push {
        /// The push request: the target name, the manifest and the credentials.
        private final Order order;
        /// Receives the progress lines of `docker push`.
        private final Consumer<PullProgress> progress;
        /// The image manifest or multi-platform index to push.
        private final Manifest rootManifest;
        /// The tag to set in the registry, by default `latest`.
        private final String tag;
        /// The remote repository that receives the image.
        private final Repository repository;

        Push(Order order, Consumer<PullProgress> progress) throws IOException {
            this.order = order;
            this.progress = progress;
            this.rootManifest = read(order.target);
            this.tag = order.name.tag().orElse("latest");
            List<String> manifests =
                    new ArrayList<>(List.of(rootManifest.descriptor().digest().toString()));
            if (rootManifest instanceof Manifest.Index index) {
                index.manifests().forEach(part -> manifests.add(part.digest().toString()));
            }
            RegistryCredentials credentials = client.credentials(
                    order.name.registryHost(),
                    new OwnRegistry.Push(order.name.path(), tag, manifests),
                    order.credentials);
            this.repository = client.repository(order.name, order.sibling.orElse(order.name), credentials);
        }

        /// Uploads the image and sets the tag. Returns the descriptor of the tagged manifest.
        Descriptor run() throws IOException {
            Manifest sent = switch (rootManifest) {
                case Manifest.Image image -> pushImageBlobs(image);
                case Manifest.Index index -> pushIndexImages(index);
            };
            repository.put(sent, tag);
            Descriptor self = sent.descriptor();
            progress.accept(PullProgress.line("%s: digest: %s size: %d".formatted(tag, self.digest(), self.size())));
            return self;
        }

        /// Uploads the locally complete images of an index, and returns the manifest to tag: the index, or the
        /// first image if other images are missing.
        private Manifest pushIndexImages(Manifest.Index index) throws IOException {
            List<Manifest.Image> present = new ArrayList<>();
            for (Descriptor one : index.manifests()) {
                if (source.has(one.digest()) && read(one) instanceof Manifest.Image image && hasAllBlobs(image)) {
                    present.add(pushImageBlobs(image));
                }
            }
            if (present.isEmpty()) {
                throw new IOException("there is no image for %s here".formatted(order.name.familiar()));
            }
            for (Manifest.Image image : present) {
                repository.put(image, image.descriptor().digest().toString());
            }
            // A registry accepts an index only with all listed images. If some are missing locally, tag the first
            // available image instead.
            return present.size() == index.manifests().size() ? index : present.getFirst();
        }

        /// Returns whether the image's configuration and layers are all available to push, ignoring externally
        /// hosted layers.
        private boolean hasAllBlobs(Manifest.Image image) throws IOException {
            for (Descriptor layer : image.layers()) {
                if (!layer.isForeign() && !source.has(layer.digest())) {
                    return false;
                }
            }
            return source.has(image.config().digest());
        }

        /// Uploads an image's layers in parallel and then the configuration, and returns `image`.
        private Manifest.Image pushImageBlobs(Manifest.Image image) throws IOException {
            List<Parallel.Job> jobs = new ArrayList<>();
            for (Descriptor layer : image.layers().stream().distinct().toList()) {
                if (!layer.isForeign()) {
                    progress.accept(PullProgress.step(layer.digest().brief(), "Preparing"));
                    jobs.add(() -> pushBlob(layer, progress));
                }
            }
            Parallel.run(LAYERS_AT_ONCE, jobs);
            pushBlob(image.config(), _ -> {});
            return image;
        }

        /// Uploads a blob, or mounts the blob from another repository, unless already present. Reports
        /// progress to `to`.
        private void pushBlob(Descriptor blob, Consumer<PullProgress> to) throws IOException {
            String id = blob.digest().brief();
            if (repository.hasBlob(blob.digest())) {
                to.accept(PullProgress.step(id, "Layer already exists"));
                return;
            }
            ProgressThrottle pace = new ProgressThrottle(to, id, "Pushing", blob.size());
            Reference from = order.sibling.orElse(null);
            if (from == null) {
                repository.push(blob, offset -> source.open(blob.digest(), offset), pace::onProgress);
                to.accept(PullProgress.step(id, "Pushed"));
                return;
            }
            boolean isMounted =
                    repository.mountOrPush(blob, from, offset -> source.open(blob.digest(), offset), pace::onProgress);
            to.accept(PullProgress.step(id, isMounted ? "Mounted from " + from.path() : "Pushed"));
        }

        /// Loads and parses a manifest from the source of the push.
        private Manifest read(Descriptor descriptor) throws IOException {
            try (InputStream bytes = source.open(descriptor.digest(), 0)) {
                return Manifest.parse(bytes.readNBytes(Manifest.LARGEST_BYTES), descriptor.mediaType());
            }
        }
    }
}
