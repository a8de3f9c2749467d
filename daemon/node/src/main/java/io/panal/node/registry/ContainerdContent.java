package io.panal.node.registry;

import io.panal.containers.store.KeptBlobs;
import io.panal.images.reference.Digest;
import io.panal.images.registry.ContentFiles;
import io.panal.images.registry.RegistryContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Stores the registry's blobs in containerd's content store, which already has the blobs of this host's images.
///
/// @param others the store for blobs whose digests containerd does not support, such as SHA-512
record ContainerdContent(KeptBlobs blobs, ContentFiles others) implements RegistryContent {
    /// Returns whether a blob belongs in containerd's content store, which holds only SHA-256 blobs.
    private static boolean isStoredInContainerd(Digest digest) {
        return digest.algorithm().equals("sha256");
    }

    @Override
    public Path file(Digest digest) {
        return isStoredInContainerd(digest) ? blobs.file(digest.hex()) : others.file(digest);
    }

    @Override
    public void store(Path draft, Digest digest) throws IOException {
        if (isStoredInContainerd(digest)) {
            try {
                blobs.keep(draft, digest.hex());
            } finally {
                // Even after a failure the file may be containerd's, and nobody may append to it.
                Files.delete(draft);
            }
        } else {
            others.store(draft, digest);
        }
    }

    @Override
    public void drop(Digest digest) throws IOException {
        if (isStoredInContainerd(digest)) {
            blobs.drop(digest.hex());
        } else {
            others.drop(digest);
        }
    }
}
