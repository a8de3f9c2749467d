package io.panal.client.engine;

import io.panal.api.codec.Release;
import io.panal.kernel.crypto.OpenSslConnection;
import io.panal.kernel.system.BlockOutput;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Sends HTTP/1.1 requests to a daemon over one keep-alive connection.
public final class HttpConnection implements EngineTransport {
    /// The buffer size for streaming a request body.
    private static final int BUFFER_BYTES = 65_536;

    /// The size from which an upload over TLS gains more from a fast cipher than a new handshake costs.
    private static final int BULK_BYTES_MIN = 2 << 20;

    private final DaemonAddress endpoint;
    /// The open connection to the daemon; null before the first request and after a close.
    private @Nullable EngineStreams wire;
    /// The connection that is being opened for the first request.
    private Optional<EarlyConnection> early = Optional.empty();

    /// Creates a transport that connects to the daemon on the first request.
    public HttpConnection(DaemonAddress endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public int jsonBytesMax() {
        return endpoint.place() instanceof SessionTransport ? SessionTransport.JSON_BYTES_MAX : Integer.MAX_VALUE;
    }

    @Override
    public void connectEarly() {
        if (wire == null
                && early.isEmpty()
                && endpoint.place() instanceof DaemonAddress.Transport.Tcp
                && endpoint.tls().isPresent()) {
            early = Optional.of(new EarlyConnection(endpoint));
        }
    }

    @Override
    public Response send(String method, String path, String headers, byte[] body) throws IOException {
        if (wire == null && early.isPresent()) {
            EarlyConnection opening = early.get();
            early = Optional.empty();
            wire = opening.take();
        }
        boolean isKept = wire != null;
        try {
            return sendOnce(method, path, headers, body);
        } catch (EOFException closed) {
            if (!isKept) {
                throw closed;
            }
            // The daemon may have closed an idle connection, so try once with a new one.
            return sendOnce(method, path, headers, body);
        }
    }

    /// Sends a request without a retry, connecting if necessary. After a failure, the connection is closed and
    /// never reused.
    private Response sendOnce(String method, String path, String headers, byte[] body) throws IOException {
        EngineStreams current = wire == null ? EngineStreams.open(endpoint) : wire;
        wire = current;
        try {
            return exchange(current, method, path, headers, body);
        } catch (IOException failed) {
            try {
                close();
            } catch (IOException unclosed) {
                failed.addSuppressed(unclosed);
            }
            throw failed;
        }
    }

    /// Sends a request with a streamed body on a new connection.
    ///
    /// @param headers the additional header lines, each ending with CRLF
    /// @param length the length of the body in bytes; negative if unknown
    /// @return the daemon's response, which may arrive before the whole body is sent
    @Override
    public Response send(String method, String path, String headers, InputStream body, long length) throws IOException {
        close();
        EngineStreams fresh = EngineStreams.open(endpoint);
        wire = fresh;
        String framing = length < 0 ? "Transfer-Encoding: chunked\r\n" : "Content-Length: " + length + "\r\n";
        fresh.out().write(bytes(formatRequestHead(method, path, headers + framing)));
        fresh.out().flush();
        try {
            copy(body, fresh.out(), length < 0);
        } catch (UnsentException stopped) {
            return readEarlyResponse(fresh, stopped);
        }
        return readResponse(fresh.in(), method.equals("HEAD"));
    }

    /// Posts a body on the kept connection if possible, because a new connection costs a TLS handshake or an SSH
    /// login.
    @Override
    public Response upload(String path, String headers, RequestBody body) throws IOException {
        if (body.estimatedBytes() >= BULK_BYTES_MIN && endpoint.tls().isPresent() && !usesOpenSsl()) {
            close();
            wire = EngineStreams.openForBulk(endpoint);
        } else if (wire != null) {
            try {
                return uploadOnce(path, headers, body);
            } catch (EOFException | UnsentException | SocketException _) {
                // The daemon may have closed an idle connection, so try once with a new one.
                return uploadOnce(path, headers, body);
            }
        }
        return uploadOnce(path, headers, body);
    }

    private boolean usesOpenSsl() {
        return wire != null && wire.closing() instanceof OpenSslConnection;
    }

    /// Posts a body in chunks, and closes the connection after a failure or a refusal, because the daemon may not
    /// have read the whole body.
    private Response uploadOnce(String path, String headers, RequestBody body) throws IOException {
        EngineStreams current = wire == null ? EngineStreams.open(endpoint) : wire;
        wire = current;
        boolean isReusable = false;
        try {
            Response response = exchangeChunked(current, path, headers, body);
            isReusable = response.status() < 400;
            return isReusable
                    ? response
                    : new Response(response.status(), response.headers(), new ByteArrayInputStream(response.bytes()));
        } finally {
            if (!isReusable) {
                close();
            }
        }
    }

    /// Writes a POST request with chunked transfer encoding, and reads the response's status and headers.
    private Response exchangeChunked(EngineStreams wire, String path, String headers, RequestBody body)
            throws IOException {
        OutputStream chunks = new BlockOutput() {
            @Override
            public void write(byte[] part, int offset, int length) throws IOException {
                writeBodyPart(
                        wire.out(),
                        offset == 0 ? part : Arrays.copyOfRange(part, offset, offset + length),
                        length,
                        true);
            }
        };
        try {
            byte[] head = bytes(formatRequestHead("POST", path, headers + "Transfer-Encoding: chunked\r\n"));
            writeBodyPart(wire.out(), head, head.length, false);
            // The buffer never passes on an empty write, which would be the last chunk.
            var out = new BufferedOutputStream(chunks, 4 * BUFFER_BYTES);
            body.producer().write(out);
            out.flush();
            chunks.write(new byte[0]);
        } catch (UnsentException stopped) {
            return readEarlyResponse(wire, stopped);
        }
        return readResponse(wire.in(), false);
    }

    /// Posts a JSON body, and returns the connection's raw streams after the daemon has switched protocols.
    EngineStreams upgrade(String path, byte[] json) throws IOException {
        String headers = "Content-Type: application/json\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n";
        EngineClient.requireSuccess(sendOnce("POST", path, headers, json));
        return Objects.requireNonNull(wire);
    }

    /// Upgrades a new connection that may carry much data, as [#upgrade] does.
    EngineStreams upgradeForBulk(String path) throws IOException {
        close();
        wire = endpoint.tls().isPresent() ? EngineStreams.openForBulk(endpoint) : EngineStreams.open(endpoint);
        return upgrade(path, new byte[0]);
    }

    /// Signals that the daemon has stopped reading the request body.
    private static final class UnsentException extends IOException {
        private static final long serialVersionUID = 1L;

        UnsentException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /// Reads the response of a daemon that stopped reading the request body. Rethrows the write failure if there
    /// is no response.
    private static Response readEarlyResponse(EngineStreams wire, UnsentException stopped) throws IOException {
        try {
            return readResponse(wire.in(), false);
        } catch (IOException silent) {
            stopped.addSuppressed(silent);
            throw stopped;
        }
    }

    /// Streams a request body to the daemon, optionally with chunked transfer encoding.
    private static void copy(InputStream body, OutputStream out, boolean inChunks) throws IOException {
        byte[] part = new byte[BUFFER_BYTES];
        for (int count = body.read(part); count >= 0; count = body.read(part)) {
            if (count > 0) {
                writeBodyPart(out, part, count, inChunks);
            }
        }
        if (inChunks) {
            writeBodyPart(out, part, 0, true);
        }
    }

    private static void writeBodyPart(OutputStream out, byte[] part, int count, boolean inChunks)
            throws UnsentException {
        try {
            if (inChunks) {
                out.write(bytes(Integer.toHexString(count) + "\r\n"));
            }
            out.write(part, 0, count);
            if (inChunks) {
                out.write(bytes("\r\n"));
            }
            out.flush();
        } catch (IOException closed) {
            throw new UnsentException(closed);
        }
    }

    /// Encodes HTTP protocol text as ISO 8859-1.
    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /// Returns the request line and all headers.
    ///
    /// @throws IOException if the path could end the request line, and so add headers
    private String formatRequestHead(String method, String path, String headers) throws IOException {
        if (path.indexOf('\r') >= 0 || path.indexOf('\n') >= 0) {
            throw new IOException("a request's path must not contain a line break");
        }
        return method + " " + path + " HTTP/1.1\r\nHost: api.panal\r\nUser-Agent: Panal-Client/" + Release.CURRENT
                + " (linux)\r\n" + endpoint.place().headers() + headers + "\r\n";
    }

    /// Writes one HTTP request to an open connection, and reads the response's status and headers.
    private Response exchange(EngineStreams wire, String method, String path, String headers, byte[] body)
            throws IOException {
        String length = body.length > 0 || method.equals("POST") ? "Content-Length: " + body.length + "\r\n" : "";
        byte[] start = bytes(formatRequestHead(method, path, headers + length));
        byte[] all = new byte[start.length + body.length];
        System.arraycopy(start, 0, all, 0, start.length);
        System.arraycopy(body, 0, all, start.length, body.length);
        wire.out().write(all);
        wire.out().flush();
        return readResponse(wire.in(), method.equals("HEAD"));
    }

    private static Response readResponse(InputStream in, boolean headOnly) throws IOException {
        String line = readLine(in);
        if (!line.startsWith("HTTP/1.") || line.length() < 12) {
            throw new IOException("error during connect: the program that responds is not a Docker daemon");
        }
        int status = Integer.parseInt(line.substring(9, 12));
        Map<String, String> headers = new HashMap<>();
        for (String header = readLine(in); !header.isEmpty(); header = readLine(in)) {
            int colon = header.indexOf(':');
            if (colon > 0) {
                headers.put(
                        header.substring(0, colon).toLowerCase(Locale.ROOT),
                        header.substring(colon + 1).strip());
            }
        }
        return new Response(status, headers, body(in, status, headers, headOnly));
    }

    /// Returns the response's body stream, delimited by chunks, `Content-Length` or the end of the connection.
    private static InputStream body(InputStream in, int status, Map<String, String> headers, boolean headOnly) {
        if (headOnly || status == 204 || status == 304) {
            return InputStream.nullInputStream();
        }
        if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
            return new ResponseBody(in, ResponseBody.CHUNKED);
        }
        String length = headers.get("content-length");
        return new ResponseBody(in, length == null ? ResponseBody.UNTIL_CLOSE : Long.parseLong(length));
    }

    static String readLine(InputStream in) throws IOException {
        var out = new StringBuilder();
        while (true) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("error during connect: the daemon closed the connection");
            }
            if (next == '\n') {
                int end = out.length() - 1;
                return end >= 0 && out.charAt(end) == '\r' ? out.substring(0, end) : out.toString();
            }
            out.append((char) next);
        }
    }

    @Override
    public void close() throws IOException {
        early.ifPresent(EarlyConnection::abandon);
        early = Optional.empty();
        EngineStreams current = wire;
        wire = null;
        if (current == null) {
            return;
        }
        try {
            current.closing().close();
        } catch (IOException unclosed) {
            throw unclosed;
        } catch (Exception unexpected) {
            throw new IllegalStateException(unexpected);
        }
    }
}
