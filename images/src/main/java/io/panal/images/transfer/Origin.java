package io.panal.images.transfer;

import io.panal.images.manifest.Descriptor;
import io.panal.images.manifest.Manifest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;

/// Provides an image's content for a pull; called from several threads.
public interface Origin {
    /// The target of a tag or digest; empty if it is unknown before the download.
    Optional<Descriptor> resolve(String selector) throws IOException;

    /// The manifest or index for a tag or digest; a digest is checked.
    Manifest manifest(String selector) throws IOException;

    /// A blob's bytes from an offset on, unchecked.
    InputStream blob(Descriptor blob, long offset) throws IOException;

    /// The sink has a complete, checked manifest or blob.
    void onStored(Descriptor part);

    /// The download of a blob failed, or its content does not match the digest.
    ///
    /// @param failures number of this blob's failures, including this one
    /// @return the delay before the next attempt; empty to give up
    Optional<Duration> retryDelay(Descriptor blob, int failures, IOException reason);
}
