package io.panal.consensus.identity;

import io.panal.api.codec.Codec;
import io.panal.api.text.Printable;
import io.panal.kernel.crypto.Pem;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;

/// Calls the `sign` endpoint of an external cfssl CA over TLS, with a timeout and a response size limit. Does not
/// validate the returned certificate.
final class CfsslClient {
    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    /// Limits the characters of the CA server's error text that an exception message includes.
    private static final int QUOTED_ERROR_LENGTH_MAX = 200;

    /// Trusts only the CA's root, and presents this manager's certificate, if any.
    private final SSLContext tls;

    /// Creates a client that trusts only one root.
    ///
    /// @param root the root that must have signed the server's TLS certificate
    /// @param caller the identity for client authentication; empty to send no certificate
    CfsslClient(X509Certificate root, Optional<Identity> caller) {
        tls = TlsContexts.of(caller.map(Identity::keyManager), TlsContexts.trusting(List.of(root)));
    }

    /// Sends a signing request to a cfssl server, and returns the certificate without validation.
    X509Certificate sign(String url, Map<String, Object> request, Duration timeout) throws IOException {
        HttpResponse<byte[]> response = post(url, Codec.JSON.write(request), timeout);
        JsonNode body;
        try {
            body = Codec.JSON.parse(response.body());
        } catch (Codec.Malformed malformed) {
            throw new IOException(
                    "its response (status %d) is not JSON; the URL usually ends with /api/v1/cfssl/sign"
                            .formatted(response.statusCode()),
                    malformed);
        }
        if (response.statusCode() != 200 || !body.path("success").asBoolean(false)) {
            String reason = Printable.line(body.at("/errors/0/message").asString(""));
            throw new IOException("it refused with status %d: %s"
                    .formatted(
                            response.statusCode(),
                            reason.substring(0, Math.min(reason.length(), QUOTED_ERROR_LENGTH_MAX))));
        }
        return Pem.certificates(body.at("/result/certificate").asString("")).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("its response contains no certificate"));
    }

    /// Posts JSON over a new HTTPS connection. The timeout includes reading the response body.
    private HttpResponse<byte[]> post(String url, byte[] body, Duration timeout) throws IOException {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(tls)
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                    .build();
            // The request's own timeout would not cover the response body.
            return client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX))
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (IllegalArgumentException e) {
            throw new IOException("the URL is invalid", e);
        } catch (TimeoutException e) {
            throw new IOException("it did not respond within %d ms".formatted(timeout.toMillis()), e);
        } catch (ExecutionException e) {
            throw new IOException(describeFailure(e), e);
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted");
        } finally {
            client.shutdownNow();
        }
    }

    /// Converts a failed HTTPS request to the external CA into an error message with advice.
    private static String describeFailure(ExecutionException failure) {
        String message = "";
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            message = String.valueOf(cause.getMessage());
            if (cause instanceof ConnectException) {
                return "cannot connect to it";
            }
            if (cause instanceof CertificateException) {
                return "its TLS certificate must name its host and be signed by the root for which it signs (%s)"
                        .formatted(message);
            }
            if (message.contains("exceeds capacity")) {
                return "its response is larger than %d KiB".formatted(RESPONSE_BYTES_MAX >> 10);
            }
        }
        return "the connection failed (%s); check that it uses TLS and accepts this manager's certificate"
                .formatted(message);
    }
}
