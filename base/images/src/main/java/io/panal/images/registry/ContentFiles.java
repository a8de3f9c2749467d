package io.panal.images.registry;

import io.panal.images.reference.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Stores a registry's blobs and manifests as plain files that are named by digest.
///
/// @param root the directory that has a subdirectory for each hash algorithm
public record ContentFiles(Path root) implements RegistryContent {
    @Override
    public Path file(Digest digest) {
        return root.resolve(digest.algorithm())
                .resolve(digest.hex().substring(0, 2))
                .resolve(digest.hex());
    }

    @Override
    public void store(Path draft, Digest digest) throws IOException {
        RegistryFiles.publish(draft, file(digest));
    }

    @Override
    public void drop(Digest digest) throws IOException {
        Files.deleteIfExists(file(digest));
    }
}
