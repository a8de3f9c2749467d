package io.panal.client.engine;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;

/// Sends requests to a daemon, over a connection or to a simulated cluster.
public interface EngineTransport extends AutoCloseable {
    /// Sends an HTTP request, and returns the response with an unread body.
    ///
    /// @param headers the additional header lines, each ending with CRLF
    /// @throws UnreachableException if there is no daemon
    Response send(String method, String path, String headers, byte[] body) throws IOException;

    /// Sends an HTTP request with a streamed body. The default implementation buffers the whole body.
    ///
    /// @param length the length of the body in bytes; negative if unknown
    default Response send(String method, String path, String headers, InputStream body, long length)
            throws IOException {
        return send(method, path, headers, body.readAllBytes());
    }

    /// Posts a body that is produced while it is sent. If the producer fails, the daemon sees an incomplete
    /// request. The default implementation buffers the whole body.
    default Response upload(String path, String headers, RequestBody body) throws IOException {
        var bytes = new ByteArrayOutputStream();
        body.producer().write(bytes);
        return send("POST", path, headers, bytes.toByteArray());
    }

    /// Starts to connect in the background, if connecting takes long. The first request reports any failure.
    default void connectEarly() {}

    @Override
    void close() throws IOException;

    /// Returns the size of the largest JSON response that a client may read into memory.
    default int jsonBytesMax() {
        return Integer.MAX_VALUE;
    }
}
