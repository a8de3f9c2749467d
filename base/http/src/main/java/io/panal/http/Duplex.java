package io.panal.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// The raw input and output streams of an upgraded (hijacked) HTTP connection.
///
/// @param input the bytes from the client; ends when the client closes the sending side, while the output stays
///     usable
/// @param output the stream to the client; blocks while the client is slow, and `flush` sends buffered bytes
public record Duplex(InputStream input, OutputStream output) implements Closeable {
    /// Ends the output, and waits until all bytes are handed to the kernel. The connection ends when the handler
    /// returns.
    @Override
    public void close() throws IOException {
        output.close();
    }
}
