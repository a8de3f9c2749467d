package io.panal.containers.store;

import io.panal.containerd.snapshots.UsageRequest;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.ImageDocuments.Manifest;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.memory.MemoryOwner;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JacksonException;

/// Keeps the parsed manifests and configurations of the stored images, within a share of the daemon's memory.
final class ImageMetadataCache {

    /// The parsed metadata of images, by the digest of the immutable manifest or index. Image listings share these
    /// values, so the cache's memory limit also bounds the listings.
    private final Map<String, ImageMetadata> metadataCache = new ConcurrentHashMap<>();

    /// Limits the heap for the cached metadata of all images together.
    private final long cacheBytesMax;
    /// The metadata cache's reservation in the daemon's heap budget.
    private final MemoryAccount.Claim memory =
            MemoryAccount.OF_DAEMON.open(new MemoryOwner("images", 100), "the settings");

    private final Containerd containerd;
    private final ImageStore store;

    ImageMetadataCache(Containerd containerd, ImageStore store, long cacheBytesMax) {
        this.containerd = containerd;
        this.store = store;
        this.cacheBytesMax = cacheBytesMax;
    }

    /// Forgets all images but these.
    void retain(Set<String> digests) {
        metadataCache.keySet().retainAll(digests);
        memory.resize(cacheBytes());
    }

    /// The cached manifest, configuration and layer sizes of an image.
    ///
    /// @param descriptor the descriptor of the platform's manifest
    /// @param memoryBytes the estimated heap size of this entry
    record ImageMetadata(
            ImageManifest descriptor,
            Manifest manifest,
            ImageConfiguration configuration,
            List<StoredImage.Layer> layers,
            Instant created,
            long memoryBytes) {}

    /// Queries containerd for the disk usage of each unpacked layer, lowest first.
    private List<StoredImage.Layer> measureLayers(ImageConfiguration image) throws ContainersException {
        var layers = new ArrayList<StoredImage.Layer>();
        for (String name : ImageDocuments.chainIds(image.layers())) {
            var request = UsageRequest.newBuilder()
                    .setSnapshotter(Containerd.SNAPSHOTTER)
                    .setKey(name)
                    .build();
            layers.add(new StoredImage.Layer(
                    name,
                    Containerd.call(() -> containerd.snapshots().usage(request).getSize())));
        }
        return layers;
    }

    /// Returns an image's metadata from the cache, loading the metadata on a miss.
    ImageMetadata require(String digest) throws ContainersException {
        var known = metadataCache.get(digest);
        try {
            return known == null ? addToCache(digest, load(digest)) : known;
        } catch (JacksonException wrong) {
            throw ContainersException.invalid(wrong.getOriginalMessage());
        }
    }

    /// Caches an image's metadata, and returns the cached entry; throws if the cache's memory limit would be
    /// exceeded.
    private synchronized ImageMetadata addToCache(String digest, ImageMetadata image) throws ContainersException {
        long bytes = cacheBytes() + (metadataCache.containsKey(digest) ? 0 : image.memoryBytes());
        if (bytes > cacheBytesMax || !memory.tryResize(bytes, cacheBytesMax / 4)) {
            throw ContainersException.failure(
                    "too many images, or too large settings in them, for the daemon's memory: "
                            + "remove images or build cache, or give the daemon more memory with PANAL_DAEMON_HEAP");
        }
        return metadataCache.computeIfAbsent(digest, _ -> image);
    }

    /// Returns the estimated heap size of all cached image metadata.
    private long cacheBytes() {
        return metadataCache.values().stream()
                .mapToLong(ImageMetadata::memoryBytes)
                .sum();
    }

    /// Reads an image's manifest, configuration and layer sizes, bypassing the cache. An index resolves to the
    /// first locally stored manifest.
    private ImageMetadata load(String digest) throws ContainersException {
        var document = store.readChecked(digest);
        var manifest = ImageDocuments.parseManifest(document);
        if (manifest.isEmpty()) {
            for (var blob : ImageDocuments.parseIndex(document)) {
                if (store.size(blob.digest()).isPresent()) {
                    return load(blob.digest());
                }
            }
            throw ContainersException.missing("missing manifest of index " + digest);
        }
        var id = manifest.get().configuration().digest();
        var configuration = ImageDocuments.parseConfiguration(id, store.readChecked(id));
        var descriptor = new ImageManifest(ImageDocuments.mediaType(document), digest, document.length);
        long memoryBytes = ImageDocuments.memoryBytes(manifest.get(), configuration, descriptor.mediaType());
        return new ImageMetadata(
                descriptor,
                manifest.get(),
                configuration,
                measureLayers(configuration),
                createdAt(configuration),
                memoryBytes);
    }

    /// Returns an image's creation time, or the epoch if the builder omitted the time or wrote an invalid value.
    private static Instant createdAt(ImageConfiguration configuration) {
        try {
            return configuration.created().isEmpty() ? Instant.EPOCH : Instant.parse(configuration.created());
        } catch (DateTimeParseException _) {
            return Instant.EPOCH;
        }
    }
}
