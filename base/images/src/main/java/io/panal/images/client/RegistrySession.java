package io.panal.images.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Sends authenticated requests to one registry, with one set of credentials and scopes.
final class RegistrySession {
    /// Limits how much of a registry's error response is read.
    private static final int ERROR_BODY_BYTES_MAX = 64 << 10;

    /// Sends the HTTP requests, with redirects and timeouts.
    private final RegistryTransport transport;
    /// The registry's base URL and certificate policy.
    private final RegistryEndpoint endpoint;
    /// Supplies and renews the session's `Authorization` header.
    private final ScopeLogin login;
    /// The `User-Agent` header of each request.
    private final String userAgent;
    /// Whether the registry has responded to any request of this session.
    private volatile boolean hasResponded;

    RegistrySession(RegistryTransport transport, RegistryEndpoint endpoint, ScopeLogin login, String agent) {
        this.transport = transport;
        this.endpoint = endpoint;
        this.login = login;
        this.userAgent = agent;
    }

    /// The method, URL and headers of a request to the registry.
    ///
    /// @param pathAndQuery a path relative to the registry's root, or a complete URL that the registry has
    ///     supplied
    record Call(String method, String pathAndQuery, Map<String, String> headers) {
        Call {
            headers = Map.copyOf(headers);
        }

        Call(String method, String pathAndQuery) {
            this(method, pathAndQuery, Map.of());
        }
    }

    /// Supplies a large request body, which may have to be sent again after authentication.
    interface Body {
        /// Returns a new publisher of the request body for one attempt.
        BodyPublisher open() throws IOException;
    }

    /// Sends a request without a body to the registry, and authenticates if challenged.
    HttpResponse<InputStream> send(Call call) throws IOException {
        return send(call, new byte[0]);
    }

    /// Sends a request with a small body to the registry, and authenticates if challenged.
    HttpResponse<InputStream> send(Call call, byte[] body) throws IOException {
        BodyPublisher publisher = body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body);
        return sendAuthenticated(call, request -> transport.send(request.method(call.method(), publisher), endpoint));
    }

    /// Sends a request with a large body, and fails if the upload stalls.
    ///
    /// @param lastProgressNanos the `System.nanoTime` at which the body was last read
    HttpResponse<InputStream> upload(Call call, Body body, AtomicLong lastProgressNanos) throws IOException {
        return sendAuthenticated(call, request -> {
            lastProgressNanos.set(System.nanoTime());
            return transport.upload(request.method(call.method(), body.open()).build(), endpoint, lastProgressNanos);
        });
    }

    /// Performs one attempt of a request, so that the request can be repeated with another `Authorization` header.
    private interface RequestSender {
        /// Adds the method and the body to `request`, sends the request, and returns the response.
        HttpResponse<InputStream> send(HttpRequest.Builder request) throws IOException;
    }

    private HttpResponse<InputStream> sendAuthenticated(Call call, RequestSender sender) throws IOException {
        try {
            return sendAndMeetChallenge(call, sender);
        } catch (RegistryException failure) {
            throw hasResponded ? failure.afterResponse() : failure;
        }
    }

    /// Sends a request, and after a 401 response authenticates and retries once.
    private HttpResponse<InputStream> sendAndMeetChallenge(Call call, RequestSender sender) throws IOException {
        Optional<String> sentAuthorization = login.header();
        HttpResponse<InputStream> response = sender.send(request(call, sentAuthorization));
        hasResponded = true;
        // A challenge names the server that gets the password, so the target of a redirect may not send one.
        if (response.statusCode() != 401 || !isRegistryOrigin(response.uri())) {
            return response;
        }
        List<LoginChallenge> challenges =
                LoginChallenge.parse(response.headers().allValues("WWW-Authenticate"));
        if (!authenticateForRetry(call, challenges, sentAuthorization)) {
            return response;
        }
        response.body().close();
        return sender.send(request(call, login.header()));
    }

    /// Obtains a new `Authorization` header for the registry's challenges, and returns whether to retry the
    /// request.
    private boolean authenticateForRetry(Call call, List<LoginChallenge> challenges, Optional<String> sentAuthorization)
            throws IOException {
        try {
            return login.onUnauthorized(challenges, sentAuthorization);
        } catch (RegistryException failure) {
            String requestDescription = RegistryTransport.describeRequest(request(call, Optional.empty())
                    .method(call.method(), BodyPublishers.noBody())
                    .build());
            throw failure.withRequestPrefix(requestDescription);
        }
    }

    /// Starts building a request with the call's URL and headers. Adds `Authorization` only for the registry's own
    /// origin.
    private HttpRequest.Builder request(Call call, Optional<String> authorization) {
        URI url = endpoint.resolve(call.pathAndQuery());
        HttpRequest.Builder request = HttpRequest.newBuilder(url).header("User-Agent", userAgent);
        call.headers().forEach(request::header);
        // An upload's address may be on another host, which must not get the login.
        if (isRegistryOrigin(url)) {
            authorization.ifPresent(value -> request.header("Authorization", value));
        }
        return request;
    }

    /// Returns whether a URL has the scheme, host and port of the registry.
    private boolean isRegistryOrigin(URI url) {
        URI base = endpoint.base();
        return url.getScheme().equals(base.getScheme()) && url.getAuthority().equals(base.getAuthority());
    }

    /// Converts an error response to an exception. Reads and closes the response body.
    static RegistryException failure(HttpResponse<InputStream> response) throws IOException {
        boolean isOutOfScope = LoginChallenge.parse(response.headers().allValues("WWW-Authenticate")).stream()
                .anyMatch(LoginChallenge::isOutOfScope);
        try (InputStream body = response.body()) {
            return RegistryException.of(response.statusCode(), body.readNBytes(ERROR_BODY_BYTES_MAX), isOutOfScope);
        }
    }

    /// Returns the response, with the body still unread, if the status is among `statuses`.
    ///
    /// @throws RegistryException with the registry's error for any other status
    static HttpResponse<InputStream> expect(HttpResponse<InputStream> response, Integer... statuses)
            throws IOException {
        if (List.of(statuses).contains(response.statusCode())) {
            return response;
        }
        throw failure(response);
    }
}
