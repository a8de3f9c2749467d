package io.panal.images.outside;

import io.panal.core.codec.Release;
import io.panal.core.health.AlertPlan.Failure;
import io.panal.core.health.Receiver;
import io.panal.core.model.AlertFormat;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// Delivers one webhook request to an alert receiver, with this host's proxies and CAs.
public final class Webhooks {
    /// The longest wait for an alert receiver to connect and respond.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// The HTTP statuses that indicate an overloaded or unavailable receiver, rather than a rejected message.
    private static final List<Integer> TRANSIENT_STATUSES = List.of(429, 502, 503, 504);

    private Webhooks() {}

    /// Sends a webhook request, with a timeout of 10 s.
    ///
    /// @param body the JSON to post; an empty body makes the request a GET
    /// @return the failure, or empty after a 2xx response. Everybody who may list secrets can read the failure, so
    ///     the text reveals no more of the URL than the host
    public static Optional<Failure> send(Receiver receiver, byte[] body) throws InterruptedException {
        HttpRequest request;
        try {
            request = request(receiver, body);
        } catch (IllegalArgumentException malformed) {
            return unreachableFailure("its secret contains no address that begins with http:// or https://");
        }
        String host = request.uri().getHost();
        try (var client = new WebClient(OutboundSettings.ofProcess(), TIMEOUT)) {
            HttpResponse<InputStream> response = client.send(
                    request, WebClient.Trust.SYSTEM, HttpResponse.BodyHandlers.ofInputStream(), () -> false);
            response.body().close();
            int status = response.statusCode();
            var failure = new Failure(
                    "%s responds with status %d".formatted(host, status), !TRANSIENT_STATUSES.contains(status));
            return status / 100 == 2 ? Optional.empty() : Optional.of(failure);
        } catch (HttpTimeoutException _) {
            return unreachableFailure("%s does not respond within %d s".formatted(host, TIMEOUT.toSeconds()));
        } catch (SettingsException refused) {
            return unreachableFailure(String.valueOf(refused.getMessage()));
        } catch (ConnectException _) {
            return unreachableFailure("the leader cannot connect to " + host
                    + (request.uri().getPort() < 0 ? "" : ":" + request.uri().getPort()));
        } catch (IOException | RuntimeException broken) {
            // Omit the exception's message, which may quote the server and thereby the request. A receiver must
            // never crash the daemon.
            return Optional.of(new Failure("the connection to %s, or to its proxy, has failed".formatted(host), true));
        }
    }

    /// Creates the result for a webhook that did not reach the alert receiver.
    private static Optional<Failure> unreachableFailure(String reason) {
        return Optional.of(new Failure(reason, false));
    }

    /// Builds the webhook request: a JSON POST, or a GET for an empty body. Adds Basic authentication from the
    /// URL, and Alertmanager's default path.
    private static HttpRequest request(Receiver receiver, byte[] body) {
        URI address = URI.create(receiver.address());
        boolean lacksPath = receiver.format() == AlertFormat.ALERTMANAGER
                && address.getRawQuery() == null
                && !receiver.address().endsWith("/alerts");
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        lacksPath ? URI.create(receiver.address().replaceFirst("/*$", "/api/v2/alerts")) : address)
                .timeout(TIMEOUT)
                .header("User-Agent", "panal/" + Release.CURRENT);
        Optional.ofNullable(address.getUserInfo())
                .ifPresent(login -> request.header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8))));
        return body.length == 0
                ? request.build()
                : request.header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                        .build();
    }
}
