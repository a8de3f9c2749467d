package io.panal.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// An HTTP/1.1 request that the daemon sends to another Engine API, on a connection that serves only this request.
/// [ParsedResponse] reads the response.
public final class OutboundRequest {
    private static final int CHUNK_BYTES = 32 << 10;

    /// Takes the bytes of a request. Each call may cost a message, so each has a whole head or chunk.
    public interface Sink {
        void send(byte[] bytes) throws IOException, InterruptedException;
    }

    private final String requestLine;
    private final Map<String, String> headers = new LinkedHashMap<>();

    /// Begins a request.
    ///
    /// @param target the path and query
    public OutboundRequest(String method, String target) {
        requestLine = "%s %s HTTP/1.1\r\n".formatted(method, target);
        headers.put("Host", "docker");
    }

    /// Sets a header, and returns this request.
    public OutboundRequest withHeader(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /// Sends the request. A body is chunked, because its length may be unknown.
    public void send(Optional<InputStream> body, Sink sink) throws IOException, InterruptedException {
        var head = new StringBuilder(requestLine);
        headers.forEach((name, value) -> head.append("%s: %s\r\n".formatted(name, value)));
        head.append("Connection: %s\r\n".formatted(headers.containsKey("Upgrade") ? "Upgrade, close" : "close"));
        head.append(body.isPresent() ? "Transfer-Encoding: chunked\r\n\r\n" : "Content-Length: 0\r\n\r\n");
        sink.send(toAscii(head.toString()));
        if (body.isEmpty()) {
            return;
        }
        byte[] piece;
        do {
            piece = body.get().readNBytes(CHUNK_BYTES);
            var chunk = new ByteArrayOutputStream();
            chunk.writeBytes(toAscii(Integer.toHexString(piece.length) + "\r\n"));
            chunk.writeBytes(piece);
            chunk.writeBytes(toAscii("\r\n"));
            sink.send(chunk.toByteArray());
        } while (piece.length > 0);
    }

    private static byte[] toAscii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
