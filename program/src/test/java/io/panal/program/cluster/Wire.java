package io.panal.program.cluster;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Sends raw HTTP bytes to the Engine API's Unix socket, so that tests can send malformed requests.
record Wire(Path socket) {
    private static final int CHUNK_BYTES = 1 << 16;

    /// A raw HTTP response, including the headers.
    ///
    /// @param status the HTTP status; 0 if the connection was closed without a response
    record Response(int status, String text) {}

    static Wire to(Path socket) {
        return new Wire(socket);
    }

    Response get(String path) {
        return send("GET %s HTTP/1.1\r\nHost: panal\r\nConnection: close\r\n\r\n".formatted(path));
    }

    Response post(String path, String body) {
        return request("POST", path, body);
    }

    Response request(String method, String path, String body) {
        return send("""
                %s %s HTTP/1.1\r
                Host: panal\r
                Connection: close\r
                Content-Type: application/json\r
                Content-Length: %d\r
                \r
                %s""".formatted(method, path, body.getBytes(StandardCharsets.UTF_8).length, body));
    }

    /// Posts a body of `bytes` spaces, sending until the body is complete or the server closes the connection.
    Response flood(String path, long bytes) {
        try (SocketChannel channel = open()) {
            write(channel, """
                    POST %s HTTP/1.1\r
                    Host: panal\r
                    Connection: close\r
                    Content-Type: application/json\r
                    Content-Length: %d\r
                    \r
                    """.formatted(path, bytes));
            try {
                for (long sent = 0; sent < bytes; sent += CHUNK_BYTES) {
                    write(channel, " ".repeat(CHUNK_BYTES));
                }
            } catch (IOException refused) {
                // The response may have arrived already.
                return read(channel);
            }
            return read(channel);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Sends the beginning of a request and closes the connection.
    void abandon(String beginning) {
        try (SocketChannel channel = open()) {
            write(channel, beginning);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Response send(String bytes) {
        try (SocketChannel channel = open()) {
            write(channel, bytes);
            return read(channel);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private SocketChannel open() throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        channel.connect(UnixDomainSocketAddress.of(socket));
        return channel;
    }

    private static void write(SocketChannel channel, String text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private static Response read(SocketChannel channel) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        ByteBuffer piece = ByteBuffer.allocate(CHUNK_BYTES);
        try {
            while (channel.read(piece) >= 0) {
                all.write(piece.array(), 0, piece.position());
                piece.clear();
            }
        } catch (IOException reset) {
            // Everything before the reset is the response.
            piece.clear();
        }
        String text = all.toString(StandardCharsets.UTF_8);
        return new Response(text.startsWith("HTTP/1.1 ") ? Integer.parseInt(text.substring(9, 12)) : 0, text);
    }
}
