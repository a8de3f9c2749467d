package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;

/// Provides an image's manifests and blobs for a pull. Called from several threads.
public interface Origin {
    /// Resolves a tag or digest to the manifest's descriptor; empty if the descriptor is not known without
    /// downloading the manifest.
    Optional<Descriptor> resolve(String selector) throws IOException;

    /// Downloads the manifest or index for a tag or digest, and verifies the content if `selector` is a digest.
    Manifest manifest(String selector) throws IOException;

    /// Opens a stream over a blob, starting at the byte `offset`. The content is not verified.
    InputStream blob(Descriptor blob, long offset) throws IOException;

    /// Notifies this image source that a pulled manifest or blob has been verified and stored completely.
    void onStored(Descriptor part);

    /// Decides whether to retry a blob whose download failed or did not match the digest.
    ///
    /// @param failures the number of this blob's failures, including the current failure
    /// @return the delay before the next attempt; empty to give up
    Optional<Duration> retryDelay(Descriptor blob, int failures, IOException reason);
}
