package io.panal.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// A connection after its upgrade: raw bytes in both directions.
///
/// @param input ends when the client closes its sending side; the output stays usable
/// @param output blocks while the client is slow; `flush` sends buffered bytes
public record Duplex(InputStream input, OutputStream output) implements Closeable {
    /// Ends the output, and waits until the kernel has all of it. The connection ends when the handler returns.
    @Override
    public void close() throws IOException {
        output.close();
    }
}
