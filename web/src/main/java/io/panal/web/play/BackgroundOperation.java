package io.panal.web.play;

import java.io.IOException;

/// Work that takes longer than a request.
public interface BackgroundOperation {
    void run() throws IOException;
}
