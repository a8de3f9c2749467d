package io.panal.machines.tls;

import io.panal.kernel.crypto.ColdStartHandshake;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;

/// Sends GET requests to a machine's engine over mutual TLS, with the same certificate files as the Docker client.
///
/// Uses HTTP/1.0 with a single request per connection, so the response ends with the connection. Loading the JDK's
/// HTTP client would take longer than starting a machine.
public final class DaemonProbe {
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    /// Holds the client certificate and the trusted CA for mutual TLS with the daemon.
    private final SSLContext context;

    private DaemonProbe(SSLContext context) {
        this.context = context;
    }

    /// Creates a probe that authenticates with a client certificate.
    ///
    /// @param certificates a directory with `ca.pem`, `cert.pem` and `key.pem`
    public static DaemonProbe fromCertificates(Path certificates) throws IOException {
        ColdStartHandshake.prepare();
        return new DaemonProbe(MachineCa.tlsContext(certificates, "cert.pem", "key.pem"));
    }

    /// Sends `GET path` to an engine, and returns the response body. Reads at most 1 MiB.
    ///
    /// @param timeout the time limit for connecting, and for each read
    /// @throws IOException if the engine does not respond, the certificates do not match, or the status is not 200
    public String fetch(InetSocketAddress engine, String path, Duration timeout) throws IOException {
        try (var plain = new Socket()) {
            plain.connect(engine, (int) timeout.toMillis());
            plain.setSoTimeout((int) timeout.toMillis());
            var host = engine.getAddress().getHostAddress();
            try (var socket = ColdStartHandshake.connect(context, plain, host)) {
                var request = "GET %s HTTP/1.0\r\nHost: %s\r\nConnection: close\r\n\r\n".formatted(path, host);
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                socket.getOutputStream().flush();
                var response = socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX);
                return parseBody(new String(response, StandardCharsets.UTF_8));
            }
        }
    }

    /// Returns the body of a raw HTTP response, and fails unless the status is 200.
    private static String parseBody(String response) throws IOException {
        var end = response.indexOf("\r\n\r\n");
        if (end < 0 || !response.startsWith("HTTP/1.")) {
            throw new IOException("the engine's response is not HTTP");
        }
        var status = response.substring(0, response.indexOf('\r'));
        if (!status.contains(" 200")) {
            throw new IOException("the engine responded " + status);
        }
        return response.substring(end + 4);
    }
}
