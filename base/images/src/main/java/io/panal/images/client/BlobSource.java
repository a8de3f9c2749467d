package io.panal.images.client;

import java.io.IOException;
import java.io.InputStream;

/// Supplies a blob's content repeatedly and from any offset, so that an upload can be resumed.
@FunctionalInterface
public interface BlobSource {
    /// Opens a new stream over the blob's content.
    ///
    /// @param offset the number of bytes to skip at the start
    InputStream open(long offset) throws IOException;
}
