package io.panal.images.client;

import io.panal.images.manifest.Manifest;
import io.panal.images.reference.Reference;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// Keeps recently downloaded manifests, because Docker Hub counts each download against its pull limit.
/// Thread-safe.
final class ManifestCache {
    /// Room for about 50 indexes of official images.
    private static final int BYTES_MAX = 512 << 10;

    /// The manifests by `REPOSITORY@DIGEST`, least recently used first.
    private final SequencedMap<String, Manifest> manifests = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /// Returns the manifest with this digest, if it was downloaded from this repository.
    synchronized Optional<Manifest> find(Reference repository, String digest) {
        return Optional.ofNullable(manifests.get(repository.name() + "@" + digest));
    }

    synchronized void add(Reference repository, Manifest manifest) {
        long size = manifest.descriptor().size();
        String key = repository.name() + "@" + manifest.descriptor().digest();
        if (size <= BYTES_MAX && manifests.put(key, manifest) == null) {
            bytes += size;
        }
        while (bytes > BYTES_MAX) {
            bytes -= manifests.pollFirstEntry().getValue().descriptor().size();
        }
    }
}
