package io.panal.images.registry;

import io.panal.images.reference.Digest;
import java.io.IOException;
import java.nio.file.Path;

/// Stores a registry's blobs and manifests by digest, once for all repositories. Implementations are thread-safe.
public interface RegistryContent {
    /// Returns the path of the file with the content of `digest`. The file exists while the content is stored, and
    /// must only be read.
    Path file(Digest digest);

    /// Adds a file that is verified and durably on disk to the store. The content may already be present.
    ///
    /// @param draft the temporary file, which the store now owns
    void store(Path draft, Digest digest) throws IOException;

    /// Releases the stored blob or manifest with this digest, after the last repository has stopped referencing
    /// the digest.
    void drop(Digest digest) throws IOException;
}
