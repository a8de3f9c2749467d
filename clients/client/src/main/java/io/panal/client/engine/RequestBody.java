package io.panal.client.engine;

import java.io.IOException;
import java.io.OutputStream;

/// A request body that is produced while it is sent.
///
/// @param estimatedBytes the approximate size, which decides whether a faster cipher is worth a new connection
public record RequestBody(long estimatedBytes, Producer producer) {
    /// Produces the bytes of a request body.
    @FunctionalInterface
    public interface Producer {
        /// Writes the whole body to a buffered stream. Is called again if the request must be repeated.
        void write(OutputStream out) throws IOException;
    }
}
