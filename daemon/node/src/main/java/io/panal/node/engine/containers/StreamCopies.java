package io.panal.node.engine.containers;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// Copies a client's input to the stdin of a container's process.
final class StreamCopies {
    private static final int BUFFER_BYTES = 1 << 16;

    private StreamCopies() {}

    /// Copies until the end of `from`, and flushes after each read so that no input is delayed.
    static void copy(InputStream from, OutputStream into) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
            into.write(buffer, 0, length);
            into.flush();
        }
    }
}
