package io.panal.images.transfer;

import io.panal.images.reference.Digest;
import java.io.IOException;
import java.io.InputStream;

/// Provides the blobs and manifests of an image to push, by digest. Called from several threads.
public interface ContentSource {
    /// Returns whether the source can provide the blob or manifest with this digest.
    boolean has(Digest digest) throws IOException;

    /// Opens a stream over a blob or manifest, starting at the byte `offset`.
    InputStream open(Digest digest, long offset) throws IOException;
}
