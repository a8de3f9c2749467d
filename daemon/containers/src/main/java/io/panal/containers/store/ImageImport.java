package io.panal.containers.store;

import io.panal.containerd.content.Info;
import io.panal.containerd.content.InfoRequest;
import io.panal.containerd.content.UpdateRequest;
import io.panal.containerd.diff.DiffRequest;
import io.panal.containerd.leases.AddResourceRequest;
import io.panal.containerd.leases.CreateRequest;
import io.panal.containerd.leases.DeleteRequest;
import io.panal.containerd.leases.ListRequest;
import io.panal.containerd.leases.Resource;
import io.panal.containerd.snapshots.CommitSnapshotRequest;
import io.panal.containerd.types.Descriptor;
import io.panal.containerd.types.Mount;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageDocuments.Manifest;
import io.panal.images.manifest.MediaType;
import io.panal.images.transfer.ContentSink;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Adds an image to the store. A containerd lease protects the blobs from garbage collection until the import is
/// closed; after [#complete], the image's names protect the blobs.
public final class ImageImport implements AutoCloseable {
    private static final String OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";
    /// The prefix that identifies the containerd leases of imports, for cleanup after a daemon restart.
    private static final String LEASE_PREFIX = "panal-import-";
    /// The buffer size for copying a layer from a stream.
    private static final int CHUNK_BYTES = 1 << 18;
    /// The time after which containerd may garbage-collect the blobs of an abandoned import.
    private static final Duration LEASE_VALIDITY = Duration.ofHours(24);

    private final Containerd containerd;
    private final ImageStore store;
    /// The ID of the containerd lease that protects this import's blobs and snapshots from garbage collection.
    private final String lease = LEASE_PREFIX + UUID.randomUUID();
    /// Unpacks this import's layers into containerd snapshots.
    private final LayerUnpacking unpacking;

    ImageImport(Containerd containerd, ImageStore store) throws ContainersException {
        this.containerd = containerd;
        this.store = store;
        this.unpacking = new LayerUnpacking(containerd, store, lease);
        String expiry = Instant.now().plus(LEASE_VALIDITY).toString();
        var request = CreateRequest.newBuilder()
                .setId(lease)
                .putLabels("containerd.io/gc.expire", expiry)
                .build();
        var _ = Containerd.call(() -> containerd.leases().create(request));
    }

    /// Deletes the import leases of a previous daemon, which would otherwise keep layers on disk for a day.
    ///
    /// Waits for the garbage collection: after a power failure, containerd may list blobs of these imports that
    /// have no file, and the next import would rely on such blobs.
    static void deleteStaleLeases(Containerd containerd) throws ContainersException {
        var leases = Containerd.call(() -> containerd.leases().list(ListRequest.getDefaultInstance()));
        for (var lease : leases.getLeasesList()) {
            if (lease.getId().startsWith(LEASE_PREFIX)) {
                deleteLease(
                        containerd,
                        DeleteRequest.newBuilder()
                                .setId(lease.getId())
                                .setSync(true)
                                .build());
            }
        }
    }

    /// Deletes a containerd lease, if present, which allows garbage collection of the leased objects.
    private static void deleteLease(Containerd containerd, DeleteRequest request) throws ContainersException {
        Containerd.callIgnoringMissing(() -> containerd.leases().delete(request));
    }

    /// Adds an existing blob to this import's lease, so that the blob survives even the removal of its image.
    ///
    /// @return false if the blob is missing
    public boolean retain(String digest) throws ContainersException {
        // A change of the lease is a write to the disk, and most blobs are new.
        if (store.size(digest).isEmpty()) {
            return false;
        }
        addToLease("content", digest);
        // containerd may have garbage-collected the blob before the lease was updated.
        return store.size(digest).isPresent();
    }

    /// Protects an existing blob or snapshot from containerd's garbage collection until this import is closed.
    private void addToLease(String type, String id) throws ContainersException {
        var request = AddResourceRequest.newBuilder()
                .setId(lease)
                .setResource(Resource.newBuilder().setType(type).setId(id))
                .build();
        var _ = Containerd.call(() -> containerd.leases().addResource(request));
    }

    /// Opens a blob for writing. Check [ContentWriter#isFinished] first, because the blob may already exist.
    public ContentWriter write(String digest, long sizeBytes) throws ContainersException {
        return ContentWriter.open(Containerd.withLease(containerd.contentStreams(), lease), digest, sizeBytes);
    }

    /// Opens a file to receive a missing blob, resuming an earlier attempt if possible.
    public BlobFile openBlobFile(String digest) throws IOException {
        return store.openBlobFile(this, Optional.of(digest));
    }

    /// Writes a small blob from memory, unless the blob already exists.
    public void write(String digest, byte[] content) throws ContainersException {
        try (var writer = write(digest, content.length)) {
            if (!writer.isFinished()) {
                int start = (int) writer.offset();
                writer.write(content, start, content.length - start);
                writer.commit();
            }
        }
    }

    /// Unpacks and tags an image whose blobs are all written. The image is exempt from automatic removal.
    ///
    /// @param names the fully qualified names for the image
    /// @param root the digest of the manifest, or of the index that contains the manifest
    /// @param mediaType the media type of `root`
    /// @param manifestDigest the digest of the platform's manifest; equal to `root` without an index
    public StoredImage complete(List<String> names, String root, String mediaType, String manifestDigest)
            throws ContainersException {
        store.cached().untrack(root);
        return unpackAndTag(names, root, mediaType, manifestDigest);
    }

    /// Unpacks and tags a downloaded image like [#complete]. An image that is new to this host is added to
    /// [CachedImages], and so may be garbage-collected.
    public StoredImage completePulled(List<String> names, String root, String mediaType, String manifestDigest)
            throws ContainersException {
        boolean isNew = store.nameOf(root).isEmpty();
        StoredImage image = unpackAndTag(names, root, mediaType, manifestDigest);
        if (isNew) {
            store.cached().add(root);
        }
        store.cached().recordUse(root);
        return image;
    }

    /// Unpacks a fully written image, and points the names at the image.
    ///
    /// @param root the digest of the manifest, or of the index that contains the manifest
    private StoredImage unpackAndTag(List<String> names, String root, String mediaType, String manifestDigest)
            throws ContainersException {
        try {
            labelAndUnpack(root, manifestDigest);
        } catch (JacksonException wrong) {
            throw invalid(wrong);
        }
        // An image that the store has no memory for must not get a name.
        var _ = store.describe(root);
        var target = Descriptor.newBuilder()
                .setMediaType(mediaType)
                .setDigest(root)
                .setSize(store.sizeOf(root))
                .build();
        store.flushBlobNames();
        for (var name : names) {
            store.assignName(name, target);
        }
        return store.describe(root);
    }

    /// Unpacks each layer as soon as the layer and all lower layers are downloaded. [#completePulled] then reuses
    /// the snapshots.
    public void unpackWhileDownloading(
            String manifestDigest, ContentSink.Downloads downloads, Predicate<String> mayReuse) throws IOException {
        try {
            var manifest = manifest(manifestDigest);
            downloads.await(manifest.configuration().digest());
            for (var layer : LayerUnpacking.layers(manifest, configuration(manifestDigest, manifest))) {
                // The snapshot may exist already, and must stay until the next layer has arrived.
                addToLease("snapshots/" + Containerd.SNAPSHOTTER, layer.snapshot());
                downloads.await(layer.blob().digest());
                if (mayReuse.test(layer.snapshot())) {
                    unpacking.unpack(layer);
                } else {
                    unpacking.extract(layer);
                }
            }
        } catch (JacksonException wrong) {
            throw invalid(wrong);
        }
    }

    /// Converts a JSON error in a manifest or configuration to an "invalid image" error.
    private static ContainersException invalid(JacksonException wrong) {
        return ContainersException.invalid("invalid image: " + wrong.getOriginalMessage());
    }

    /// Reads and parses a stored manifest; rejects an index.
    private Manifest manifest(String manifestDigest) throws ContainersException {
        return ImageDocuments.parseManifest(store.readAll(manifestDigest))
                .orElseThrow(() -> ContainersException.invalid("not the manifest of an image: " + manifestDigest));
    }

    /// Reads a manifest's image configuration, and validates that both have the same number of layers.
    private ImageConfiguration configuration(String manifestDigest, Manifest manifest) throws ContainersException {
        var configuration = ImageDocuments.parseConfiguration(
                manifest.configuration().digest(),
                store.readAll(manifest.configuration().digest()));
        if (configuration.layers().size() != manifest.layers().size()) {
            throw ContainersException.invalid("manifest %s has %d layers, its configuration %d"
                    .formatted(
                            manifestDigest,
                            manifest.layers().size(),
                            configuration.layers().size()));
        }
        return configuration;
    }

    /// Sets the garbage collection labels on an image's manifest and index, and unpacks the layers.
    private void labelAndUnpack(String root, String manifestDigest) throws ContainersException {
        var manifest = manifest(manifestDigest);
        var configuration = configuration(manifestDigest, manifest);
        setBlobLabels(manifestDigest, ImageDocuments.gcLabels(manifest));
        if (!root.equals(manifestDigest)) {
            var held = ImageDocuments.parseIndex(store.readAll(root)).stream()
                    .filter(blob -> blob.digest().equals(manifestDigest));
            setBlobLabels(root, ImageDocuments.gcLabels(held));
        }
        unpack(manifest, configuration);
    }

    /// Stores an uncompressed tar file as a layer blob.
    public ImageLayer addLayer(Path archive) throws IOException {
        try (var in = Files.newInputStream(archive)) {
            return addLayer(in, Files.size(archive), Optional.empty());
        }
    }

    /// Stores a layer blob from a stream, detecting the compression.
    ///
    /// @param content the stream, which may continue after the layer
    /// @param sizeBytes the size of the layer
    /// @param unpacked the digest of the uncompressed layer; empty if the layer is not compressed
    public ImageLayer addLayer(InputStream content, long sizeBytes, Optional<String> unpacked) throws IOException {
        var compression = Compression.NONE;
        var piece = new byte[CHUNK_BYTES];
        try (var blob = store.openBlobFile(this, Optional.empty())) {
            for (long left = sizeBytes; left > 0; ) {
                int count = content.readNBytes(piece, 0, (int) Math.min(piece.length, left));
                if (count == 0) {
                    throw new EOFException("unexpected EOF");
                }
                if (left == sizeBytes) {
                    compression = Compression.of(Arrays.copyOf(piece, Compression.MAGIC_BYTES_MAX));
                }
                blob.write(ByteBuffer.wrap(piece, 0, count));
                left -= count;
            }
            String digest = blob.commitUnverified();
            return new ImageLayer(compression.mediaType(), digest, unpacked.orElse(digest), sizeBytes);
        }
    }

    /// A callback that produces a layer's tar archive.
    @FunctionalInterface
    public interface LayerSource {
        /// Writes the layer's tar archive to the stream.
        void write(OutputStream out) throws IOException;
    }

    /// Stores a layer blob while the callback produces the archive.
    public ImageLayer addLayer(LayerSource source) throws IOException, InterruptedException {
        try (var out = new LayerOutput(store.openBlobFile(this, Optional.empty()))) {
            source.write(out);
            return out.finish();
        }
    }

    /// Commits a stopped container's snapshot as the unpacked form of a new layer, instead of writing the files
    /// again. The container has no files afterwards.
    ///
    /// @param parent the layers below, lowest first
    public void commitSnapshot(String container, List<ImageLayer> parent, ImageLayer layer) throws ContainersException {
        var digests = ImageLayer.withTopLayer(parent, layer).stream()
                .map(ImageLayer::unpacked)
                .toList();
        var commit = CommitSnapshotRequest.newBuilder()
                .setSnapshotter(Containerd.SNAPSHOTTER)
                .setKey(container)
                .setName(ImageDocuments.chainIds(digests).getLast())
                .build();
        store.flushLayers();
        try {
            var _ = Containerd.call(
                    () -> Containerd.withLease(containerd.snapshots(), lease).commit(commit));
        } catch (ContainersException refused) {
            // The same layer already exists.
            if (refused.reason() != ContainersException.Reason.CONFLICT) {
                throw refused;
            }
        }
    }

    /// Creates an uncompressed layer from the differences between two file systems. Only a push compresses layers.
    ///
    /// @param left the mounts of the file system below the layer
    /// @param right the mounts of the file system that contains the changes
    public ImageLayer createDiffLayer(List<Mount> left, List<Mount> right) throws ContainersException {
        var type = Compression.NONE.mediaType();
        var request = DiffRequest.newBuilder()
                .addAllLeft(left)
                .addAllRight(right)
                .setMediaType(type)
                .setRef(lease + "-diff")
                .build();
        var blob = Containerd.call(
                        () -> Containerd.withLease(containerd.diff(), lease).diff(request))
                .getDiff();
        var about = InfoRequest.newBuilder().setDigest(blob.getDigest()).build();
        var unpacked = Containerd.call(() -> containerd.content().info(about).getInfo())
                .getLabelsOrDefault("containerd.io/uncompressed", blob.getDigest());
        return new ImageLayer(type, blob.getDigest(), unpacked, blob.getSize());
    }

    /// Creates and tags an image from existing layers.
    ///
    /// @param layers the layers, lowest first
    /// @param configuration the image configuration; `rootfs` is filled in from the layers
    public StoredImage createImage(List<ImageLayer> layers, ObjectNode configuration, List<String> names)
            throws ContainersException {
        var document = configuration.deepCopy();
        var root = document.putObject("rootfs");
        root.put("type", "layers");
        var digests = root.putArray("diff_ids");
        layers.forEach(layer -> digests.add(layer.unpacked()));
        return createImage(layers, JsonMapper.shared().writeValueAsBytes(document), names);
    }

    /// Creates and tags an image from existing layers and a serialized configuration.
    ///
    /// @param layers the layers, lowest first
    /// @param config the configuration, stored unchanged because its digest is the image ID
    public StoredImage createImage(List<ImageLayer> layers, byte[] config, List<String> names)
            throws ContainersException {
        return createImage(layers, config, names, _ -> {});
    }

    /// Creates and tags an image from existing layers, with a customized manifest.
    ///
    /// @param editManifest a callback that edits the manifest before serialization
    public StoredImage createImage(
            List<ImageLayer> layers, byte[] config, List<String> names, Consumer<ObjectNode> editManifest)
            throws ContainersException {
        var manifest = JsonMapper.shared().createObjectNode();
        manifest.put("schemaVersion", 2);
        manifest.put("mediaType", OCI_MANIFEST);
        fillDescriptor(manifest.putObject("config"), "application/vnd.oci.image.config.v1+json", config);
        var list = manifest.putArray("layers");
        for (var layer : layers) {
            list.addObject()
                    .put("mediaType", layer.mediaType())
                    .put("digest", layer.digest())
                    .put("size", layer.sizeBytes());
        }
        editManifest.accept(manifest);
        var bytes = JsonMapper.shared().writeValueAsBytes(manifest);
        write(ImageDocuments.digest(config), config);
        write(ImageDocuments.digest(bytes), bytes);
        return complete(
                names, ImageDocuments.digest(bytes), ImageDocuments.mediaType(bytes), ImageDocuments.digest(bytes));
    }

    /// Creates and tags a multi-platform index, which protects all listed images from garbage collection. The
    /// store presents the index as the first image.
    ///
    /// @param images the images, each for a different platform
    /// @param editIndex a callback that edits the index before serialization
    public StoredImage createIndex(List<StoredImage> images, List<String> names, Consumer<ObjectNode> editIndex)
            throws ContainersException {
        var index =
                JsonMapper.shared().createObjectNode().put("schemaVersion", 2).put("mediaType", MediaType.OCI_INDEX);
        var list = index.putArray("manifests");
        for (var image : images) {
            var manifest = store.manifest(image);
            store.platform(image)
                    .writeTo(list.addObject()
                            .put("mediaType", manifest.mediaType())
                            .put("digest", manifest.digest())
                            .put("size", manifest.sizeBytes())
                            .putObject("platform"));
        }
        editIndex.accept(index);
        var bytes = JsonMapper.shared().writeValueAsBytes(index);
        var digest = ImageDocuments.digest(bytes);
        write(digest, bytes);
        setBlobLabels(digest, ImageDocuments.gcLabels(ImageDocuments.parseIndex(bytes).stream()));
        return complete(
                names,
                digest,
                ImageDocuments.mediaType(bytes),
                store.manifest(images.getFirst()).digest());
    }

    /// Writes a blob's media type, digest and size to an OCI descriptor.
    private static void fillDescriptor(ObjectNode descriptor, String mediaType, byte[] content) {
        descriptor.put("mediaType", mediaType);
        descriptor.put("digest", ImageDocuments.digest(content));
        descriptor.put("size", content.length);
    }

    /// Unpacks an image's layers into snapshots, if missing, and protects the snapshots from garbage collection.
    private void unpack(Manifest manifest, ImageConfiguration configuration) throws ContainersException {
        var layers = LayerUnpacking.layers(manifest, configuration);
        if (layers.isEmpty()) {
            return;
        }
        String top = layers.getLast().snapshot();
        if (!store.hasSnapshot(top)) {
            for (var layer : layers) {
                unpacking.unpack(layer);
            }
        }
        setBlobLabels(configuration.id(), Map.of("containerd.io/gc.ref.snapshot." + Containerd.SNAPSHOTTER, top));
    }

    /// Sets labels on a blob in containerd, and keeps the blob's other labels.
    private void setBlobLabels(String digest, Map<String, String> labels) throws ContainersException {
        var request = UpdateRequest.newBuilder()
                .setInfo(Info.newBuilder().setDigest(digest).putAllLabels(labels));
        for (var label : labels.keySet()) {
            request.getUpdateMaskBuilder().addPaths("labels." + label);
        }
        var _ = Containerd.call(() -> containerd.content().update(request.build()));
    }

    /// Deletes the import's lease. containerd then garbage-collects the blobs that no image uses.
    @Override
    public void close() throws ContainersException {
        store.onImportClosed(this);
        // A cancelled import must free its disk space too, but an interrupted thread cannot call containerd.
        boolean wasInterrupted = Thread.interrupted();
        try {
            deleteLease(containerd, DeleteRequest.newBuilder().setId(lease).build());
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
