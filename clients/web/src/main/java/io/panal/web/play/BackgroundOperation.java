package io.panal.web.play;

import java.io.IOException;

/// A long playground action, such as creating machines, that continues after the HTTP response.
public interface BackgroundOperation {
    /// Performs a long playground action, such as creating machines, on the calling thread.
    void run() throws IOException;
}
