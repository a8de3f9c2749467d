package io.panal.manager.oidc;

import io.panal.api.codec.Codec;
import io.panal.api.codec.Release;
import io.panal.api.text.Printable;
import io.panal.http.HttpRefusal;
import io.panal.images.outside.WebClient;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Sends the requests of one sign-in to the provider, with this host's proxies and CAs, within one time limit.
final class ProviderConnection {
    /// The time limit of all requests of one sign-in.
    static final Duration TIMEOUT = Duration.ofSeconds(15);
    /// The size limit of each response.
    private static final int RESPONSE_BYTES_MAX = 256 << 10;

    private final WebClient web;
    private final Duration timeout;
    private final Deadline deadline;

    /// A response of the provider.
    ///
    /// @param json the body; an empty object if the body is no JSON object
    /// @param location the target of a redirect; empty for any other response
    record Reply(int status, JsonNode json, String location) {
        /// Returns a field of the body; empty unless the field is a string.
        String text(String field) {
            return json.path(field).stringValue("");
        }

        /// Returns the strings in a list of the body.
        List<String> texts(String field) {
            return json.path(field)
                    .valueStream()
                    .map(value -> value.stringValue(""))
                    .toList();
        }
    }

    /// Creates a connection whose requests must all end within `timeout`.
    ProviderConnection(WebClient web, Duration timeout) {
        this.web = web;
        this.timeout = timeout;
        this.deadline = Deadline.after(timeout);
    }

    /// Parses a URL of the provider; empty unless the URL has HTTPS, or HTTP on the loopback interface.
    static Optional<URI> parseUrl(String text) {
        try {
            var url = new URI(text);
            if (url.getHost() == null
                    || url.getRawUserInfo() != null
                    || url.getRawFragment() != null
                    || url.getPort() > 65535) {
                return Optional.empty();
            }
            boolean isLoopback = List.of("localhost", "127.0.0.1", "[::1]").contains(url.getHost());
            boolean isProtected = text.startsWith("https://") || (isLoopback && text.startsWith("http://"));
            return isProtected ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    /// Sends a request that must have a successful response.
    Reply fetch(HttpRequest.Builder request) throws HttpRefusal, InterruptedException {
        Reply reply = send(request);
        if (reply.status() != 200 || reply.json().isEmpty()) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider responds at %s with %s: check the provider, and --oidc-issuer"
                            .formatted(
                                    request.build().uri(),
                                    reply.status() == 200 ? "no JSON object" : "status " + reply.status()));
        }
        return reply;
    }

    /// Sends a request, and reads the whole response. Follows no redirect.
    ///
    /// @throws HttpRefusal 502 if no response arrives within the limits
    Reply send(HttpRequest.Builder builder) throws HttpRefusal, InterruptedException {
        HttpRequest request = builder.setHeader("Accept", "application/json")
                .setHeader("User-Agent", "panal/" + Release.CURRENT)
                .build();
        try {
            HttpResponse<InputStream> response = web.sendBuffered(request, RESPONSE_BYTES_MAX, deadline);
            return new Reply(
                    response.statusCode(),
                    parseObject(response.body().readAllBytes()),
                    WebClient.redirect(response).orElse(""));
        } catch (IOException failure) {
            throw new HttpRefusal(
                    502,
                    "the OIDC provider does not respond at %s (%s): check that it runs, and that each manager reaches it"
                            .formatted(request.uri(), describe(failure)));
        }
    }

    private String describe(IOException failure) {
        if (deadline.isOver()) {
            return "timeout after %d s".formatted(timeout.toSeconds());
        }
        return failure instanceof ConnectException
                ? "cannot connect"
                : Printable.line(String.valueOf(failure.getMessage()), 400);
    }

    /// Parses a JSON object; anything else becomes an empty object.
    static JsonNode parseObject(byte[] bytes) {
        try {
            return Codec.JSON.parse(bytes) instanceof ObjectNode object
                    ? object
                    : JsonNodeFactory.instance.objectNode();
        } catch (Codec.Malformed _) {
            return JsonNodeFactory.instance.objectNode();
        }
    }
}
