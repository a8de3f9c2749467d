package io.panal.program.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// A minimal HTTPS client with a single connection to a route and no retries. An HTTP library would hide a failed
/// request by retrying.
final class TlsClient implements AutoCloseable {
    private final SSLSocket socket;
    private final InputStream in;
    private final String host;
    private boolean isClosedByServer;

    TlsClient(String address, String host, Path root) throws IOException {
        this.host = host;
        socket = (SSLSocket) TlsContexts.of(Optional.empty(), TlsContexts.trusting(Pem.certificates(root)))
                .getSocketFactory()
                .createSocket(address, 443);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(host)));
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    static X509Certificate certificate(String address, String host, Path root) {
        try (var client = new TlsClient(address, host, root)) {
            return (X509Certificate) client.socket.getSession().getPeerCertificates()[0];
        } catch (IOException failed) {
            throw new AssertionError("no handshake for %s at %s".formatted(host, address), failed);
        }
    }

    /// Sends a request without a body, and reads the response headers.
    ///
    /// @param headers the additional header lines, each ending in CRLF
    /// @return the response's status line and headers, in lower case
    String send(String method, String path, String headers) throws IOException {
        socket.getOutputStream()
                .write("%s %s HTTP/1.1\r\nHost: %s\r\n%s\r\n"
                        .formatted(method, path, host, headers)
                        .getBytes(US_ASCII));
        var head = new StringBuilder();
        while (head.length() < 4 || head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the connection ended after: " + head);
            }
            head.append(Character.toLowerCase((char) next));
        }
        return head.toString();
    }

    /// Sends an empty POST request, which the proxy must not retry either, and reads the response.
    ///
    /// @throws IOException if the status is not 200 or the response is incomplete
    void post(String path) throws IOException {
        String head = send("POST", path, "Content-Length: 0\r\n");
        if (!head.startsWith("http/1.1 200")) {
            throw new IOException(head);
        }
        int length = Integer.parseInt(head.replaceFirst("(?s).*content-length: ([0-9]+).*", "$1"));
        if (read(length).length() < length) {
            throw new EOFException("the answer is incomplete");
        }
        isClosedByServer = head.contains("connection: close");
    }

    boolean isClosedByServer() {
        return isClosedByServer;
    }

    String read(int count) throws IOException {
        return new String(in.readNBytes(count), US_ASCII);
    }

    TlsClient upgradeToWebSocket() throws IOException {
        assertThat(
                        send(
                                "GET",
                                "/",
                                "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: cGFuYWwgcGFuYWwgcGFuYQ==\r\n"))
                .startsWith("http/1.1 101");
        return this;
    }

    /// Sends a WebSocket text frame with a zero mask, and asserts that the server echoes the text.
    void assertEcho() throws IOException {
        socket.getOutputStream().write(new byte[] {(byte) 0x81, (byte) 0x82, 0, 0, 0, 0, 'h', 'i'});
        assertThat(read(4)).endsWith("hi");
    }

    @Override
    public void close() throws IOException {
        // Java's close waits this long for a server that is still sending.
        socket.setSoTimeout(1);
        socket.close();
    }
}
