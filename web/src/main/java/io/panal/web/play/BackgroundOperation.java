package io.panal.web.play;

import java.io.IOException;

/// A playground operation that outlasts the HTTP request that started the operation.
public interface BackgroundOperation {
    /// Performs the long-running operation on the calling thread.
    void run() throws IOException;
}
