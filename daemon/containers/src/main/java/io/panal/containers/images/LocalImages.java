package io.panal.containers.images;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.codec.Codec;
import io.panal.containers.store.ImageImport;
import io.panal.containers.store.ImageLayer;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.images.client.RegistryClient;
import io.panal.images.client.RegistryCredentials;
import io.panal.images.client.RegistryException;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.MediaType;
import io.panal.images.reference.Digest;
import io.panal.images.reference.InvalidReferenceException;
import io.panal.images.reference.Reference;
import io.panal.images.transfer.Origin;
import io.panal.images.transfer.PullProgress;
import io.panal.images.transfer.PulledImage;
import io.panal.images.transfer.Puller;
import io.panal.images.transfer.Pusher;
import io.panal.images.transfer.Substitutes;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Pulls images from registries into this host's store, and pushes stored images.
///
/// Names in the store are fully qualified: `docker.io/library/nginx:1.27`, `docker.io/library/nginx@sha256:...`.
public final class LocalImages {
    private static final System.Logger LOG = System.getLogger(LocalImages.class.getName());
    /// The hint appended to a failed pull by digest, if the image may have come from `docker load`.
    private static final String LOADED_IMAGE_ADVICE =
            "if you have loaded this image, its archive did not contain that digest, as "
                    + "those of Docker's classic store never do: give the image a tag, and name it without the digest";

    private final ImageStore store;
    /// Writes pulled blobs to containerd's store.
    private final StoreSink sink;
    private final Puller puller;
    private final Pusher pusher;
    /// Serializes calls of [#pullAs], which add and remove a temporary image name.
    private final ReentrantLock pullAsLock = new ReentrantLock();

    /// Creates the puller and the pusher for an image store.
    ///
    /// @param substitutes the builder of well-known images, used if no registry responds
    public LocalImages(ImageStore store, RegistryClient client, Substitutes substitutes) {
        this.store = store;
        this.sink = new StoreSink(store);
        this.puller = new Puller(client, sink, substitutes);
        this.pusher = new Pusher(client, new StoreSource(store));
    }

    /// Returns this host's image store in containerd.
    public ImageStore store() {
        return store;
    }

    /// Queries the registry for all tags in the repository of the requested image.
    public List<String> tags(Puller.Order order) throws IOException {
        return puller.tags(order);
    }

    /// Pulls an image for this host's platform on a user's request. The image stays until a user removes the
    /// image.
    public PulledImage pull(Reference name, RegistryCredentials credentials, Consumer<PullProgress> progress)
            throws IOException {
        return pull(new Puller.Order(name, credentials), progress);
    }

    /// Pulls an image for any platform from the registry on a user's request, and exempts the image from automatic
    /// removal.
    public PulledImage pull(Puller.Order order, Consumer<PullProgress> progress) throws IOException {
        PulledImage pulled = pull(order, puller.registry(order, progress), progress);
        // What a user has asked for stays until a user removes it.
        store.cached().untrack(pulled.target().digest().toString());
        return pulled;
    }

    /// Returns a download source for the image's registry and mirrors, without sending a request.
    public Origin registry(Puller.Order order) {
        return puller.registry(order);
    }

    /// Pulls an image from any origin, such as other nodes. The image may be removed automatically once unused.
    public PulledImage pull(Puller.Order order, Origin origin, Consumer<PullProgress> progress) throws IOException {
        Stopwatch begin = Stopwatch.start();
        Reference name = order.name();
        PulledImage pulled;
        try (StoreSink.Hold _ = sink.hold()) {
            pulled = puller.pull(order, origin, progress);
        } catch (RegistryException failure) {
            throw mayBeLoaded(name) ? failure.withAdvice(LOADED_IMAGE_ADVICE) : failure;
        }
        LOG.log(
                INFO,
                () -> "image pulled reference=%s digest=%s took=%s"
                        .formatted(name, pulled.target().digest(), begin.elapsed()));
        return pulled;
    }

    /// Returns whether the user may mean an image from `docker load`, which has no registry digest. Decides
    /// whether the error for an unknown digest gets advice about such images.
    private boolean mayBeLoaded(Reference name) throws IOException {
        return name.digest().isPresent()
                && store.nameOf(name.digest().get().toString()).isEmpty()
                && store.list().stream()
                        .anyMatch(image -> image.mayBelongTo(name.name())
                                && image.names().stream().noneMatch(imageName -> imageName.contains("@")));
    }

    /// Returns the OCI descriptor of a stored image's top document: the manifest, or the index that lists the
    /// manifest.
    public Descriptor descriptor(StoredImage image) throws IOException {
        byte[] document = store.readAll(image.digest());
        String declaredType = Codec.JSON.parse(document).path("mediaType").asString("");
        boolean index = new String(document, StandardCharsets.UTF_8).contains("\"manifests\"");
        String fallback = index ? MediaType.OCI_INDEX : MediaType.OCI_MANIFEST;
        try {
            return new Descriptor(
                    declaredType.isEmpty() ? fallback : declaredType, Digest.parse(image.digest()), document.length);
        } catch (InvalidReferenceException broken) {
            throw new IOException("the image's digest is unreadable: " + image.digest(), broken);
        }
    }

    /// Pushes an image to the registry, compressing the layers first if necessary. Returns the descriptor of the
    /// pushed manifest or index.
    public Descriptor push(
            Reference name, StoredImage image, RegistryCredentials credentials, Consumer<PullProgress> progress)
            throws IOException {
        return pushUnchanged(
                name, mustPushUnchanged(name, image) ? image : compressForPush(name, image), credentials, progress);
    }

    /// Returns whether an image must be pushed without recompression, to keep annotations, other platforms, or a
    /// digest that the registry already has.
    ///
    /// The last case arises because buildx pushes an image again after the builder's push.
    private boolean mustPushUnchanged(Reference name, StoredImage image) throws IOException {
        return image.names().contains(name.name() + "@" + image.digest())
                || Codec.JSON.parse(store.readAll(image.digest())).has("annotations")
                || store.platformImages(image).size() > 1;
    }

    /// Pushes an image exactly as stored. If the registry reports the same digest, also gives the local image the
    /// name `repository@digest`.
    public Descriptor pushUnchanged(
            Reference name, StoredImage packed, RegistryCredentials credentials, Consumer<PullProgress> progress)
            throws IOException {
        Descriptor pushed = pusher.push(new Pusher.Order(name, descriptor(packed), credentials), progress);
        // If the registry has the same manifest, the image also gets the registry's digest as a name.
        if (pushed.digest().toString().equals(packed.digest())) {
            store.tag(packed.names().getFirst(), name.name() + "@" + pushed.digest());
        }
        return pushed;
    }

    /// Returns a version of the image with compressed layers, as registries expect.
    ///
    /// Compression changes the digest, and services are pinned to the registry's digest, so the tag moves to the
    /// compressed image. The original image stays available by digest.
    private StoredImage compressForPush(Reference name, StoredImage image) throws IOException {
        try (ImageImport imageImport = store.beginImport()) {
            List<ImageLayer> packed = LayerCompression.DEFAULT.convertLayers(store, imageImport, image);
            if (packed.equals(store.layers(image))) {
                return image;
            }
            String previous = image.digest().substring(image.digest().indexOf(':') + 1);
            store.tag(image.names().getFirst(), ImageStore.UNNAMED + previous);
            byte[] configuration = store.readConfigurationJson(image);
            return imageImport.createImage(packed, configuration, List.of(name.storeName()));
        }
    }

    /// Stores an index of several platforms' images under one name. Layer compression is left to an [ImageForm].
    ///
    /// @param images the images, beginning with the image that runs on this host
    public StoredImage createMultiPlatformImage(List<StoredImage> images, String name) throws IOException {
        try (ImageImport imageImport = store.beginImport()) {
            List<StoredImage> members = new ArrayList<>();
            for (StoredImage image : images) {
                members.add(
                        imageImport.createImage(store.layers(image), store.readConfigurationJson(image), List.of()));
            }
            return imageImport.createIndex(members, List.of(name), _ -> {});
        }
    }

    /// Pulls one platform's image under another name, so that the original tag keeps pointing to the image for
    /// this host.
    public void pullAs(String name, Puller.Order order, Consumer<PullProgress> progress)
            throws IOException, InterruptedException {
        Reference exact;
        try {
            exact = Reference.parse(order.name().name() + "@" + puller.resolvePlatformDigest(order));
        } catch (InvalidReferenceException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
        try (var _ = HeldLock.lockInterruptibly(pullAsLock)) {
            boolean isNew = !store.has(exact.storeName());
            PulledImage _ = pull(new Puller.Order(exact, order.credentials(), order.platform()), progress);
            store.tag(exact.storeName(), name);
            if (isNew) {
                store.remove(exact.storeName());
            }
        }
    }
}
