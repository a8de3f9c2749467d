package io.panal.node.health;

import io.panal.api.codec.Release;
import io.panal.api.model.AlertFormat;
import io.panal.core.health.AlertPlan.Failure;
import io.panal.core.health.Receiver;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.SettingsException;
import io.panal.images.outside.WebClient;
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
    /// The self-hosted chats, where a wrong path or a proxy's sign-in page can respond with status 200.
    private static final List<AlertFormat> CHATS_BESIDE_PAGES = List.of(AlertFormat.MATTERMOST, AlertFormat.NTFY);

    private Webhooks() {}

    /// Sends a webhook request, with a timeout of 10 s.
    ///
    /// @param body the message to post; an empty body makes the request a GET
    /// @return the failure, or empty if the receiver has accepted the request. Everybody who may list secrets can
    ///     read the failure, so the text reveals no more of the URL than the host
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
            return findFailure(receiver, response);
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

    /// Returns the refusal in a response, in the receiver's own words.
    private static Optional<Failure> findFailure(Receiver receiver, HttpResponse<InputStream> response)
            throws IOException, InterruptedException {
        URI address = URI.create(receiver.address());
        int status = response.statusCode();
        // A proxy's refusal of a tunnel has no body.
        String body = response.body() == null ? "" : WebhookResponses.read(response.body());
        if (status / 100 == 2) {
            return CHATS_BESIDE_PAGES.contains(receiver.format()) && WebhookResponses.isWebPage(body)
                    ? unreachableFailure(address.getHost() + " responds with a web page: check the webhook's URL")
                    : Optional.empty();
        }
        String explanation = WebhookResponses.findExplanation(body, address);
        return Optional.of(new Failure(
                "%s responds with status %d%s"
                        .formatted(address.getHost(), status, explanation.isEmpty() ? "" : ": " + explanation),
                !TRANSIENT_STATUSES.contains(status)));
    }

    /// Returns the URL of the request, which for some formats differs from the one that users copy.
    private static URI findTarget(Receiver receiver) {
        String url = receiver.address().replaceFirst("#.*", "");
        String base = url.replaceFirst("\\?.*", "");
        String query = url.substring(base.length());
        return URI.create(
                switch (receiver.format()) {
                    case ALERTMANAGER ->
                        query.isEmpty() && !url.endsWith("/alerts") ? url.replaceFirst("/*$", "/api/v2/alerts") : url;
                    // Without `wait`, Discord reports no error for a message that it drops. The endpoint for Slack's
                    // form cannot turn mentions off.
                    case DISCORD ->
                        base.replaceFirst("(/slack|/github)?/*$", "") + "?wait=true" + omitParameters(query, "wait");
                    // These parameters would replace the text, or interpret it.
                    case TELEGRAM ->
                        base + omitParameters(query, "text|parse_mode").replaceFirst("&", "?");
                    case JSON, SLACK, TEAMS, GOOGLECHAT, MATTERMOST, NTFY, PING -> url;
                });
    }

    /// Returns a query's other parameters, each with a leading `&`.
    ///
    /// @param names a regular expression
    private static String omitParameters(String query, String names) {
        return query.replaceFirst("^\\?", "&").replaceAll("&(%s)=[^&]*".formatted(names), "");
    }

    /// Builds the webhook request: a POST, or a GET for an empty body. Adds Basic authentication from the URL.
    private static HttpRequest request(Receiver receiver, byte[] body) {
        URI address = findTarget(receiver);
        String type = receiver.format() == AlertFormat.NTFY ? "text/plain; charset=utf-8" : "application/json";
        HttpRequest.Builder request =
                HttpRequest.newBuilder(address).timeout(TIMEOUT).header("User-Agent", "panal/" + Release.CURRENT);
        Optional.ofNullable(address.getUserInfo())
                .ifPresent(login -> request.header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8))));
        return body.length == 0
                ? request.build()
                : request.header("Content-Type", type)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                        .build();
    }
}
