package io.panal.images.outside;

import io.panal.api.reason.PullText;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/// Sends HTTP requests to servers outside the swarm, with this host's proxies and CAs. Follows no redirects,
/// because each URL may need another proxy. Thread-safe.
///
/// Each request checks whether the certificate files have changed, so a change needs no restart.
public final class WebClient implements AutoCloseable {
    /// The HTTP status with which a proxy rejects missing or wrong credentials.
    private static final int PROXY_AUTHENTICATION_REQUIRED = 407;
    /// The prefix of the JDK's message when a proxy rejects `CONNECT`; the status follows.
    private static final String TUNNEL_REFUSED = "Tunnel failed, got: ";

    /// The host's proxy and certificate settings for outgoing connections.
    private final OutboundSettings settings;
    /// Selects the HTTP proxy for each URL.
    private final Proxies proxies;
    /// Limits the TCP connect and the TLS handshake.
    private final Duration connectTimeout;
    /// Directs the requests that use no proxy to an address of their server that works.
    private final AddressRelays relays;
    /// The executor that all cached JDK HTTP clients share.
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    /// Caches a JDK HTTP client for each combination of proxy and TLS settings.
    private final Map<ClientKey, CachedClient> clients = new HashMap<>();

    /// Selects the trusted CAs and the client certificates for a request.
    ///
    /// @param registry the registry whose directory in `certs.d` applies; as in Docker, also to the registry's
    ///     token server and redirects
    /// @param isChecked whether to verify the server's certificate; false accepts any certificate
    public record Trust(Optional<URI> registry, boolean isChecked) {
        /// Verifies servers only against this host's system CAs, and presents no client certificate.
        public static final Trust SYSTEM = new Trust(Optional.empty(), true);
    }

    /// The key of a cached HTTP client: requests with the same proxy and TLS settings share connections.
    ///
    /// @param directory the registry's directory in `certs.d`; empty if the directory has no files, so that the
    ///     number of clients does not grow with the registries
    private record ClientKey(Optional<ProxyServer> proxy, Optional<Path> directory, boolean isChecked) {}

    /// A cached HTTP client with the versions of the certificate files that the client was built from.
    private record CachedClient(List<CertificateFile> system, RegistryCertificates ofRegistry, HttpClient http) {}

    /// Creates a client that uses the proxies and certificates of `settings`.
    ///
    /// @param connectTimeout the timeout for connecting and the TLS handshake
    public WebClient(OutboundSettings settings, Duration connectTimeout) {
        this.settings = settings;
        this.proxies = settings.proxies();
        this.connectTimeout = connectTimeout;
        this.relays = new AddressRelays(connectTimeout);
    }

    /// Returns the rules by which this client selects an HTTP proxy for a URL.
    public Proxies proxies() {
        return proxies;
    }

    /// Finds an address of a server that accepts connections, and directs the requests to that server there.
    ///
    /// @param addresses the addresses of the URL's host, in the order of the lookup
    /// @throws UnreachableAddressException if no address accepts
    public InetSocketAddress chooseAddress(URI url, List<InetAddress> addresses)
            throws IOException, InterruptedException {
        return relays.choose(url, addresses);
    }

    /// Returns the registry's subdirectory of `certs.d`.
    private Path certificateDirectory(URI registry) {
        return RegistryCertificates.directory(settings.certificates(), registry);
    }

    /// Sends a request, through a proxy if configured, and blocks until the response begins.
    ///
    /// @param isStalled a check that is polled each second until the response begins; true aborts the request with
    ///     a timeout
    /// @throws SettingsException if certificates or the proxy's credentials cause the failure
    public HttpResponse<InputStream> send(
            HttpRequest request, Trust trust, HttpResponse.BodyHandler<InputStream> body, BooleanSupplier isStalled)
            throws IOException, InterruptedException {
        Optional<ProxyServer> proxy = proxies.server(request.uri());
        HttpRequest.Builder sent = HttpRequest.newBuilder(request, (_, _) -> true);
        // The JDK sends this header to the proxy only, never through a tunnel.
        proxy.flatMap(ProxyServer::authorization).ifPresent(login -> sent.header("Proxy-Authorization", login));
        HttpClient client = client(proxy, Proxies.isTls(request.uri()) ? trust : new Trust(Optional.empty(), false));
        boolean isAddressUntested = proxy.isEmpty() && relays.prepare(request.uri());
        HttpResponse<InputStream> response;
        try {
            response = await(client.sendAsync(sent.build(), body), isStalled);
        } catch (ExecutionException failed) {
            relays.forget(request.uri());
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            boolean isRepeatable = List.of("GET", "HEAD").contains(request.method())
                    || cause instanceof ConnectException
                    || cause instanceof HttpConnectTimeoutException;
            if (isAddressUntested && isRepeatable) {
                // The address may have stopped working since it was chosen.
                return send(request, trust, body, isStalled);
            }
            throw translateFailure(cause, request.uri(), trust);
        }
        if (proxy.isPresent() && response.statusCode() == PROXY_AUTHENTICATION_REQUIRED) {
            // A refused tunnel has no body.
            if (response.body() != null) {
                response.body().close();
            }
            throw proxyAuthenticationFailure(proxy.get());
        }
        return response;
    }

    /// Sends a request with this host's CAs, and blocks until the whole response is in memory.
    ///
    /// @throws IOException if the body has more than `bytesMax`, or is incomplete at the deadline
    public HttpResponse<InputStream> sendBuffered(HttpRequest request, int bytesMax, Deadline deadline)
            throws IOException, InterruptedException {
        HttpResponse.BodyHandler<InputStream> wholeBody = _ -> HttpResponse.BodySubscribers.mapping(
                HttpResponse.BodySubscribers.limiting(HttpResponse.BodySubscribers.ofByteArray(), bytesMax),
                ByteArrayInputStream::new);
        return send(request, Trust.SYSTEM, wholeBody, deadline::isOver);
    }

    /// Returns the `Location` of a redirect response, which may be relative; empty for any other response.
    public static Optional<String> redirect(HttpResponse<?> response) {
        return switch (response.statusCode()) {
            case 301, 302, 303, 307, 308 -> response.headers().firstValue("Location");
            default -> Optional.empty();
        };
    }

    /// Waits for a response, and polls `isStalled` each second. A stall cancels the request with a timeout error.
    private static <T> T await(CompletableFuture<T> response, BooleanSupplier isStalled)
            throws IOException, InterruptedException, ExecutionException {
        try {
            while (true) {
                try {
                    return response.get(1, TimeUnit.SECONDS);
                } catch (TimeoutException waiting) {
                    if (isStalled.getAsBoolean()) {
                        throw new IOException("i/o timeout", waiting);
                    }
                }
            }
        } finally {
            if (!response.isDone()) {
                response.cancel(true);
            }
        }
    }

    /// Converts a failure of the JDK's client to an `IOException` that explains certificate and proxy problems.
    private IOException translateFailure(Throwable failure, URI url, Trust trust) throws IOException {
        Optional<String> advice =
                TlsFailures.explain(failure, url.getHost(), trust.registry().map(this::certificateDirectory));
        if (advice.isPresent()) {
            return new SettingsException(advice.get(), failure);
        }
        return switch (failure) {
            case IOException broken ->
                proxies.server(url)
                        .map(proxy -> translateProxyFailure(broken, proxy))
                        .orElse(broken);
            // The JDK's client throws this exception for an invalid Content-Length.
            case NumberFormatException _ -> new IOException("malformed HTTP response", failure);
            default -> throw new IllegalStateException("a request to %s failed".formatted(url.getHost()), failure);
        };
    }

    /// Rewrites a failure to reach or tunnel through the proxy as a message for users. Returns other failures
    /// unchanged.
    private static IOException translateProxyFailure(IOException failure, ProxyServer proxy) {
        String message = String.valueOf(failure.getMessage());
        if (message.equals(TUNNEL_REFUSED + 401)) {
            // Some proxies respond to a wrong password with 401 instead of 407.
            return proxyAuthenticationFailure(proxy);
        }
        if (message.startsWith(TUNNEL_REFUSED)) {
            return new IOException(
                    PullText.PROXY_REFUSES_TUNNEL.format(proxy, message.substring(TUNNEL_REFUSED.length())), failure);
        }
        boolean isUnknown = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(UnresolvedAddressException.class::isInstance);
        String dial = "proxyconnect tcp: dial tcp %s: ".formatted(proxy);
        return switch (failure) {
            case HttpConnectTimeoutException _ -> new IOException(dial + "i/o timeout", failure);
            case ConnectException _ ->
                new IOException(dial + (isUnknown ? "no such host" : "connect: connection refused"), failure);
            default -> failure;
        };
    }

    /// Creates the error for missing or rejected proxy credentials.
    private static SettingsException proxyAuthenticationFailure(ProxyServer proxy) {
        return new SettingsException(
                proxy.login().isPresent()
                        ? PullText.PROXY_REFUSES_LOGIN.format(proxy)
                        : PullText.PROXY_NEEDS_LOGIN.format(proxy));
    }

    /// Returns the cached HTTP client for the proxy and trust settings, and rebuilds the client if a certificate
    /// file has changed.
    private HttpClient client(Optional<ProxyServer> proxy, Trust trust) throws IOException {
        Optional<Path> directory = trust.registry().map(this::certificateDirectory);
        RegistryCertificates ofRegistry =
                directory.isEmpty() ? RegistryCertificates.NONE : RegistryCertificates.scan(directory.get());
        List<CertificateFile> system = trust.isChecked() ? settings.systemCas().files() : List.of();
        var route = new ClientKey(
                proxy, ofRegistry.equals(RegistryCertificates.NONE) ? Optional.empty() : directory, trust.isChecked());
        synchronized (clients) {
            CachedClient known = clients.get(route);
            if (known == null
                    || !known.system().equals(system)
                    || !known.ofRegistry().equals(ofRegistry)) {
                // The previous client finishes the running requests, and shuts down when garbage collected.
                known = new CachedClient(system, ofRegistry, build(route, context(route, system, ofRegistry)));
                clients.put(route, known);
            }
            return known.http();
        }
    }

    /// Creates a JDK client with this host's proxy and CAs, for a library that sends requests itself. The caller
    /// must close the client.
    ///
    /// @param additionalCas the CAs to trust besides this host's
    public HttpClient clientFor(URI server, List<X509Certificate> additionalCas) throws IOException {
        Set<X509Certificate> roots = new LinkedHashSet<>(additionalCas);
        for (CertificateFile file : settings.systemCas().files()) {
            roots.addAll(file.readCaCertificates());
        }
        if (!proxies.isUsedFor(server)) {
            try {
                boolean _ = relays.prepare(server);
            } catch (InterruptedException _) {
                throw Interrupts.failure("interrupted while connecting to " + server.getHost());
            }
        }
        return build(
                new ClientKey(proxies.server(server), Optional.empty(), true),
                TlsContexts.of(Optional.empty(), new ServerTrust(List.copyOf(roots))));
    }

    /// Creates the TLS context with the registry's client certificates. Trusts the system's and the registry's
    /// CAs, or any server if verification is off.
    private static SSLContext context(ClientKey route, List<CertificateFile> system, RegistryCertificates ofRegistry)
            throws IOException {
        if (!route.isChecked()) {
            return TlsContexts.of(ofRegistry.keys(), TlsContexts.trustingAnyone());
        }
        Set<X509Certificate> roots = new LinkedHashSet<>();
        for (CertificateFile file : system) {
            roots.addAll(file.readCaCertificates());
        }
        for (CertificateFile file : ofRegistry.caFiles()) {
            roots.addAll(file.readCaCertificates());
        }
        return TlsContexts.of(ofRegistry.keys(), new ServerTrust(List.copyOf(roots)));
    }

    /// Creates a JDK HTTP/1.1 client with the key's proxy and this TLS context. Rejects a proxy that is not
    /// `http://`.
    private HttpClient build(ClientKey route, SSLContext context) throws IOException {
        if (route.proxy().isPresent() && !route.proxy().get().scheme().equals("http")) {
            throw new SettingsException(PullText.UNUSABLE_PROXY.format(
                    route.proxy().get(), route.proxy().get().scheme()));
        }
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout)
                .proxy(route.proxy()
                        .map(proxy -> ProxySelector.of(InetSocketAddress.createUnresolved(proxy.host(), proxy.port())))
                        .orElse(relays))
                .sslContext(context)
                .executor(threads)
                .build();
    }

    /// Shuts down all cached HTTP clients, and aborts the requests in progress.
    @Override
    public void close() {
        synchronized (clients) {
            clients.values().forEach(client -> client.http().shutdownNow());
        }
        relays.close();
        threads.shutdownNow();
    }
}
