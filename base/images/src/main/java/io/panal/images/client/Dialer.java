package io.panal.images.client;

import io.panal.api.reason.PullText;
import io.panal.images.outside.TlsFailures;
import io.panal.images.outside.UnreachableAddressException;
import io.panal.images.outside.WebClient;
import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocket;

/// Determines and caches for each registry host whether the host is reachable, and whether to use verified HTTPS,
/// unverified HTTPS or plain HTTP.
///
/// The default is HTTPS with a valid certificate. Only [InsecureRegistries] may have any certificate, or use plain
/// HTTP.
final class Dialer {
    /// Limits the TCP connect for the trial TLS handshake.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /// Limits the trial TLS handshake, because a server without TLS may wait for a request instead of rejecting
    /// the handshake.
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(3);

    /// Supplies the proxy settings, and chooses among a registry's addresses.
    private final WebClient web;
    /// Sends the test request `GET /v2/` to a registry behind a proxy.
    private final Probe probe;
    /// The registries that may use plain HTTP or an unverified certificate.
    private volatile InsecureRegistries insecure;
    /// The probed scheme and certificate policy of each registry, by host and port.
    private final Map<String, RegistryEndpoint> endpointCache = new ConcurrentHashMap<>();

    /// Tests whether a registry responds at an endpoint, by requesting `/v2/`.
    interface Probe {
        /// Sends `GET /v2/` to the registry, and returns the HTTP status.
        int status(RegistryEndpoint registry) throws IOException;
    }

    Dialer(WebClient web, Probe probe, InsecureRegistries insecure) {
        this.web = web;
        this.probe = probe;
        this.insecure = insecure;
    }

    /// Returns the scheme and the certificate policy for a registry, from the cache or by probing the host.
    ///
    /// @param host the host, with an optional port
    /// @throws RegistryException with docker's message if the host is unreachable
    RegistryEndpoint endpoint(String host) throws IOException, InterruptedException {
        RegistryEndpoint endpoint = endpointCache.get(host);
        if (endpoint == null) {
            endpoint = dial(host, url(host));
            endpointCache.put(host, endpoint);
        }
        return endpoint;
    }

    /// Replaces the list of insecure registries, and clears the cache so that each host is probed again.
    void setInsecureRegistries(InsecureRegistries others) {
        insecure = others;
        endpointCache.clear();
    }

    /// Returns whether an administrator has listed this exact registry as insecure; an address range does not
    /// count.
    boolean isListed(URI registry) {
        return insecure.named().stream().anyMatch(registry.getAuthority()::equalsIgnoreCase);
    }

    /// Removes the cached endpoint of a host after a failed request, so that the host is probed again.
    void forget(String host) {
        endpointCache.remove(host);
    }

    /// Probes a registry host, directly or through the proxy, to choose the scheme and the certificate policy.
    private RegistryEndpoint dial(String host, URI https) throws IOException, InterruptedException {
        URI http = URI.create("http://" + host);
        boolean isProxied = web.proxies().isUsedFor(https);
        if ((isProxied || web.proxies().isUsedFor(http))
                && insecure.isInsecure(https.getAuthority(), addressesBehindProxy(https))) {
            return probeInsecureThroughProxy(https, http);
        }
        if (isProxied) {
            return new RegistryEndpoint(https, true);
        }
        List<InetAddress> addresses;
        try {
            addresses = NameLookup.addresses(https.getHost());
        } catch (RegistryException unknown) {
            throw RegistryException.unreachable(
                    "Get \"%s/v2/\"".formatted(https), String.valueOf(unknown.getMessage()));
        }
        if (!insecure.isInsecure(https.getAuthority(), addresses)) {
            findReachableAddress(https, addresses);
            return new RegistryEndpoint(https, true);
        }
        return dialInsecure(https, http, addresses);
    }

    /// Looks up the IP addresses of a registry that is reached through a proxy, for matching against the address
    /// ranges of insecure registries. Skips the lookup if no ranges are configured.
    ///
    /// Returns an empty list on failure, because a host behind a proxy may have neither a name server nor a route.
    private List<InetAddress> addressesBehindProxy(URI https) throws InterruptedException {
        try {
            return insecure.hasRanges() ? NameLookup.addresses(https.getHost()) : List.of();
        } catch (RegistryException _) {
            return List.of();
        }
    }

    /// Chooses between unverified HTTPS and plain HTTP for an insecure registry behind a proxy, by requesting
    /// `/v2/` with each scheme.
    ///
    /// Only HTTP requests pass a proxy. The status must be checked, because the proxy itself responds if the
    /// registry is down.
    private RegistryEndpoint probeInsecureThroughProxy(URI https, URI http) throws IOException {
        var encrypted = new RegistryEndpoint(https, false);
        var plain = new RegistryEndpoint(http, false);
        try {
            int _ = probe.status(encrypted);
            return encrypted;
        } catch (RegistryException failure) {
            if (TlsFailures.isRefusal(failure)) {
                throw failure;
            }
            String outcome;
            try {
                int status = probe.status(plain);
                if (status < 400 || status == 401) {
                    return plain;
                }
                outcome = "Get \"%s/v2/\": received unexpected HTTP status: %d".formatted(http, status);
            } catch (RegistryException second) {
                outcome = second.getMessage();
            }
            throw RegistryException.unreachable(failure.getMessage() + "; " + outcome);
        }
    }

    /// Returns the HTTPS base URL for a registry's host and optional port; throws for an invalid host name.
    private static URI url(String host) throws RegistryException {
        URI url = URI.create("https://" + host);
        if (url.getHost() == null) {
            throw RegistryException.invalid(PullText.INVALID_REGISTRY_HOST.format(host));
        }
        return url;
    }

    /// Chooses unverified HTTPS if an insecure registry responds to a TLS handshake, and otherwise plain HTTP.
    private RegistryEndpoint dialInsecure(URI https, URI http, List<InetAddress> addresses)
            throws IOException, InterruptedException {
        if (https.getPort() >= 0) {
            InetSocketAddress peer = findReachableAddress(http, addresses);
            return speaksTls(peer) ? new RegistryEndpoint(https, false) : new RegistryEndpoint(http, false);
        }
        try {
            if (speaksTls(findReachableAddress(https, addresses))) {
                return new RegistryEndpoint(https, false);
            }
        } catch (RegistryException closed) {
            // Plain HTTP is the last possibility, so report its error.
            findReachableAddress(http, addresses);
            return new RegistryEndpoint(http, false);
        }
        findReachableAddress(http, addresses);
        return new RegistryEndpoint(http, false);
    }

    /// Returns an address of the URL's server that accepts a TCP connection.
    ///
    /// @throws RegistryException with docker's message if no address accepts
    private InetSocketAddress findReachableAddress(URI url, List<InetAddress> addresses)
            throws IOException, InterruptedException {
        try {
            return web.chooseAddress(url, addresses);
        } catch (UnreachableAddressException failure) {
            throw RegistryException.unreachable("Get \"%s/v2/\"".formatted(url), String.valueOf(failure.getMessage()));
        }
    }

    /// Returns whether a server uses TLS, by trying a handshake that accepts any certificate.
    private static boolean speaksTls(InetSocketAddress peer) {
        try (Socket plain = new Socket()) {
            plain.connect(peer, (int) CONNECT_TIMEOUT.toMillis());
            plain.setSoTimeout((int) HANDSHAKE_TIMEOUT.toMillis());
            try (SSLSocket secure = (SSLSocket) TlsContexts.of(Optional.empty(), TlsContexts.trustingAnyone())
                    .getSocketFactory()
                    .createSocket(plain, peer.getAddress().getHostAddress(), peer.getPort(), true)) {
                secure.startHandshake();
                return true;
            }
        } catch (IOException failure) {
            return TlsFailures.isRefusal(failure);
        }
    }
}
