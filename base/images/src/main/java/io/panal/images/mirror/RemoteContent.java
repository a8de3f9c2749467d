package io.panal.images.mirror;

import io.panal.images.client.RegistryException;
import io.panal.images.client.Repository;
import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import io.panal.images.manifest.Platform;
import io.panal.images.reference.Digest;
import io.panal.images.transfer.ContentSource;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/// Streams an image's content from another registry, so that the image can be copied without intermediate storage.
///
/// @param target the manifest or index of the tag
/// @param manifests the manifests, by digest
/// @param blobs the blobs for this machine's platform, by digest
record RemoteContent(
        Repository repository, Descriptor target, Map<Digest, Manifest> manifests, Map<Digest, Descriptor> blobs)
        implements ContentSource {
    /// Downloads the manifests of a tag or digest, and lists the blobs for this host's platform.
    static RemoteContent of(Repository repository, String selector) throws IOException {
        Map<Digest, Manifest> manifests = new HashMap<>();
        Map<Digest, Descriptor> blobs = new HashMap<>();
        Manifest top = repository.manifest(selector);
        manifests.put(top.descriptor().digest(), top);
        Manifest chosen = top;
        if (top instanceof Manifest.Index index) {
            Descriptor match = index.bestMatch(Platform.ofHost())
                    .orElseThrow(() ->
                            RegistryException.missing("no matching manifest for %s".formatted(Platform.ofHost())));
            chosen = repository.manifest(match.digest().toString());
            manifests.put(match.digest(), chosen);
        }
        if (chosen instanceof Manifest.Image image) {
            image.layers().forEach(layer -> blobs.put(layer.digest(), layer));
            blobs.put(image.config().digest(), image.config());
        }
        return new RemoteContent(repository, top.descriptor(), manifests, blobs);
    }

    /// Returns the total size of the image's blobs, as the registry declares the sizes. No more than this size is
    /// read.
    long sizeBytes() {
        return blobs.values().stream().mapToLong(Descriptor::size).sum();
    }

    @Override
    public boolean has(Digest digest) {
        return manifests.containsKey(digest) || blobs.containsKey(digest);
    }

    @Override
    public InputStream open(Digest digest, long offset) throws IOException {
        Manifest manifest = manifests.get(digest);
        if (manifest != null) {
            InputStream bytes = new ByteArrayInputStream(manifest.bytes().toArray());
            bytes.skipNBytes(offset);
            return bytes;
        }
        Descriptor blob = blobs.get(digest);
        if (blob == null) {
            throw new IOException("not a part of the image: " + digest);
        }
        return repository.blob(blob, offset);
    }
}
