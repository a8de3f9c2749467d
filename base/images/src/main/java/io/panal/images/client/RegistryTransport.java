package io.panal.images.client;

import io.panal.api.reason.PullText;
import io.panal.images.outside.AddressRanges;
import io.panal.images.outside.OutboundSettings;
import io.panal.images.outside.SettingsException;
import io.panal.images.outside.UnreachableAddressException;
import io.panal.images.outside.WebClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Sends requests to registries with the JDK's HTTP client, and adds redirects, timeouts and docker's error
/// messages.
final class RegistryTransport implements AutoCloseable {
    /// The time without any data after which a request to a registry fails.
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /// Limits the TCP connect and TLS handshake with a registry.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    /// Limits the HTTP redirects followed for a request.
    private static final int REDIRECTS_MAX = 10;

    /// The HTTP client, configured with this host's proxies and CAs.
    private final WebClient web;
    /// Probes and caches whether each registry uses verified HTTPS, unverified HTTPS or plain HTTP.
    private final Dialer dialer;

    RegistryTransport(InsecureRegistries insecure, OutboundSettings outside) {
        web = new WebClient(outside, CONNECT_TIMEOUT);
        dialer = new Dialer(web, this::probeStatus, insecure);
    }

    /// Replaces the list of registries that need no valid certificate; all hosts are then probed again.
    void setInsecureRegistries(InsecureRegistries insecure) {
        dialer.setInsecureRegistries(insecure);
    }

    /// Returns a registry's base URL and certificate policy, from the cache or by probing the host.
    RegistryEndpoint endpoint(String host) throws IOException {
        try {
            return dialer.endpoint(host);
        } catch (InterruptedException stopped) {
            throw restoreInterruptAsCancellation();
        }
    }

    /// Sends a request with a small or empty body, and follows redirects.
    ///
    /// @param registry the registry whose security policy applies; the request itself may address another host
    HttpResponse<InputStream> send(HttpRequest.Builder request, RegistryEndpoint registry) throws IOException {
        HttpRequest first = request.timeout(IDLE_TIMEOUT).build();
        HttpRequest currentRequest = first;
        for (int hop = 0; hop <= REDIRECTS_MAX; hop++) {
            HttpResponse<InputStream> response;
            try {
                response = sendOnce(currentRequest, registry, new AtomicLong(Long.MAX_VALUE));
            } catch (RegistryException failure) {
                throw hop == 0 ? failure : failure.afterResponse();
            }
            String location = WebClient.redirect(response).orElse(null);
            if (location == null) {
                return response;
            }
            response.body().close();
            currentRequest = buildRedirectRequest(first, WebAddresses.resolve(currentRequest.uri(), location));
        }
        throw RegistryException.invalid(PullText.TOO_MANY_REGISTRY_REDIRECTS.format(REDIRECTS_MAX))
                .withRequestPrefix(describeRequest(first));
    }

    /// Sends a request with a large body, and fails if the upload stalls. Does not follow redirects.
    ///
    /// @param lastProgressNanos the `System.nanoTime` at which the body's source was last read
    HttpResponse<InputStream> upload(HttpRequest request, RegistryEndpoint registry, AtomicLong lastProgressNanos)
            throws IOException {
        return sendOnce(request, registry, lastProgressNanos);
    }

    /// Sends a single request without following redirects.
    ///
    /// @param lastProgressNanos the time of an upload's last progress; `Long.MAX_VALUE` disables the stall check
    private HttpResponse<InputStream> sendOnce(
            HttpRequest request, RegistryEndpoint registry, AtomicLong lastProgressNanos) throws IOException {
        requireAllowed(request.uri(), registry);
        try {
            return web.send(
                    request,
                    new WebClient.Trust(Optional.of(registry.base()), registry.isChecked()),
                    _ -> new TimedBody(IDLE_TIMEOUT),
                    () -> lastProgressNanos.get() != Long.MAX_VALUE
                            && System.nanoTime() - lastProgressNanos.get() > IDLE_TIMEOUT.toNanos());
        } catch (IOException failure) {
            throw translateFailure(request, failure);
        } catch (InterruptedException stopped) {
            throw restoreInterruptAsCancellation();
        }
    }

    /// Prevents server-side request forgery: throws if a registry chosen by a deployer points to a loopback or
    /// link-local URL.
    ///
    /// Programs at such addresses, such as a cloud's metadata service, trust any client that can connect.
    void requireAllowed(URI url, RegistryEndpoint registry) throws IOException {
        URI base = registry.base();
        boolean isRegistry =
                base.getScheme().equals(url.getScheme()) && base.getAuthority().equals(url.getAuthority());
        // A company's token server may run on this host. Only a server with its certificate gets the request.
        boolean isCertified = registry.isChecked()
                && url.getScheme().equals("https")
                && AddressRanges.address(url.getHost()).isEmpty()
                && !AddressRanges.isThisHost(url.getHost());
        if (registry.isConfined() && !isRegistry && !isCertified && !dialer.isListed(base) && isLocal(url)) {
            throw RegistryException.invalid(
                    PullText.REGISTRY_NAMES_LOCAL_ADDRESS.format("%.200s".formatted(url.getHost())));
        }
    }

    /// Returns whether the URL's host resolves to a loopback, link-local or wildcard address.
    ///
    /// The JDK caches the lookup for 30 s, so the following connection uses an address that was checked here.
    private boolean isLocal(URI url) throws IOException {
        try {
            return NameLookup.addresses(url.getHost()).stream()
                    .anyMatch(address ->
                            address.isLoopbackAddress() || address.isLinkLocalAddress() || address.isAnyLocalAddress());
        } catch (RegistryException unknown) {
            // Behind a proxy, this host may have no name server.
            if (web.proxies().isUsedFor(url)) {
                return false;
            }
            throw unknown;
        } catch (InterruptedException _) {
            throw restoreInterruptAsCancellation();
        }
    }

    /// Sends `GET /v2/` to a registry, and returns the HTTP status.
    private int probeStatus(RegistryEndpoint registry) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(registry.resolve("/v2/"))
                .timeout(IDLE_TIMEOUT)
                .build();
        HttpResponse<InputStream> response = sendOnce(request, registry, new AtomicLong(Long.MAX_VALUE));
        response.body().close();
        return response.statusCode();
    }

    /// Copies a request for a redirect target. Drops the `Authorization` header if the scheme or host changes,
    /// because credentials are meant only for the original host.
    private static HttpRequest buildRedirectRequest(HttpRequest first, URI to) throws RegistryException {
        boolean isSameHost = first.uri().getAuthority().equals(to.getAuthority())
                && first.uri().getScheme().equals(to.getScheme());
        // The body of a request for a token contains the login.
        if (!isSameHost
                && first.method().equals("POST")
                && first.bodyPublisher().orElseThrow().contentLength() > 0) {
            throw RegistryException.invalid(PullText.LOGIN_REDIRECTED.format(to.getHost()))
                    .withRequestPrefix(describeRequest(first));
        }
        return HttpRequest.newBuilder(first, (name, value) -> isSameHost || !name.equalsIgnoreCase("Authorization"))
                .uri(to)
                .build();
    }

    /// Converts a transport error to an exception with docker's message, and drops the host's cached endpoint.
    private IOException translateFailure(HttpRequest request, IOException cause) {
        dialer.forget(request.uri().getAuthority());
        String reason = switch (cause) {
            case SettingsException wrong -> String.valueOf(wrong.getMessage());
            case HttpConnectTimeoutException _ -> "dial tcp %s: i/o timeout".formatted(hostAndPort(request));
            case HttpTimeoutException _ -> "net/http: timeout awaiting response headers";
            case ConnectException refused ->
                "dial tcp %s: %s".formatted(hostAndPort(request), UnreachableAddressException.describe(refused));
            default -> cause.getMessage() == null || cause.getMessage().contains("EOF") ? "EOF" : cause.getMessage();
        };
        RegistryException failure = RegistryException.unreachable(describeRequest(request), reason);
        failure.initCause(cause);
        return failure;
    }

    /// Returns the request's `host:port`, with the scheme's default port if the URL has none.
    private static String hostAndPort(HttpRequest request) {
        URI uri = request.uri();
        int port = uri.getPort() >= 0 ? uri.getPort() : uri.getScheme().equals("https") ? 443 : 80;
        return uri.getHost() + ":" + port;
    }

    /// Formats a request as `Get "http://host/path"`, the prefix of every error message of Go's HTTP client.
    static String describeRequest(HttpRequest request) {
        String method = request.method();
        return method.charAt(0) + method.substring(1).toLowerCase(Locale.ROOT) + " \"" + request.uri() + "\"";
    }

    /// Restores the thread's interrupt flag, and returns an exception with docker's message "context canceled".
    static InterruptedIOException restoreInterruptAsCancellation() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("context canceled");
    }

    @Override
    public void close() {
        web.close();
    }
}
