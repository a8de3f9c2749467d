package io.panal.images.client;

import io.panal.images.outside.TlsFailures;
import io.panal.images.outside.WebClient;
import io.panal.kernel.crypto.TlsContexts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocket;

/// Finds out once for each host whether and how its registry can be reached.
///
/// Registries are reached over HTTPS with a valid certificate. For hosts that no authority certifies, and those
/// that the user lists as insecure, any certificate and plain HTTP are accepted, as with docker's
/// `insecure-registries`. A name that resolves to a private address does not count as insecure, because an attacker
/// who controls DNS could do this with any name.
final class Dialer {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /// A server without TLS may wait for a request instead of refusing the TLS handshake.
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(3);

    private final WebClient web;
    private final Probe probe;
    private volatile InsecureRegistries insecure;
    private final Map<String, CachedEndpoint> endpointCache = new ConcurrentHashMap<>();

    /// Asks a registry for `/v2/`.
    interface Probe {
        int status(RegistryEndpoint registry) throws IOException;
    }

    /// @param hadCertificates whether the host had files in `certs.d` when it was dialled
    private record CachedEndpoint(RegistryEndpoint endpoint, boolean hadCertificates) {}

    Dialer(WebClient web, Probe probe, InsecureRegistries insecure) {
        this.web = web;
        this.probe = probe;
        this.insecure = insecure;
    }

    /// @param host the host, with its port if it has one
    /// @throws RegistryException with docker's message if nobody answers there
    RegistryEndpoint endpoint(String host) throws IOException, InterruptedException {
        URI https = url(host);
        boolean hasCertificates = hasCertificates(https);
        CachedEndpoint before = endpointCache.get(host);
        if (before != null && before.hadCertificates() == hasCertificates) {
            return before.endpoint();
        }
        RegistryEndpoint found = dial(host, https, hasCertificates);
        endpointCache.put(host, new CachedEndpoint(found, hasCertificates));
        return found;
    }

    private boolean hasCertificates(URI https) throws RegistryException {
        try {
            return web.hasCertificates(https);
        } catch (IOException unusable) {
            throw RegistryException.invalid(String.valueOf(unusable.getMessage()));
        }
    }

    /// Replaces the insecure registries; each host is checked again.
    void setInsecureRegistries(InsecureRegistries others) {
        insecure = others;
        endpointCache.clear();
    }

    /// Whether an administrator has listed this very registry as insecure; a range does not count.
    boolean isListed(URI registry) {
        return insecure.named().stream().anyMatch(registry.getAuthority()::equalsIgnoreCase);
    }

    /// Forgets how to reach a host, because this no longer works.
    void forget(String host) {
        endpointCache.remove(host);
    }

    private RegistryEndpoint dial(String host, URI https, boolean hasCertificates)
            throws IOException, InterruptedException {
        URI http = URI.create("http://" + host);
        boolean isProxied = web.proxies().isUsedFor(https);
        if ((isProxied || web.proxies().isUsedFor(http))
                && insecure.isInsecure(https.getAuthority(), addressesBehindProxy(https), hasCertificates)) {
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
        if (!insecure.isInsecure(https.getAuthority(), addresses, hasCertificates)) {
            findReachableAddress(https, addresses, portOf(https));
            return new RegistryEndpoint(https, true);
        }
        return dialInsecure(https, http, addresses);
    }

    /// If there is a proxy, this host may have neither a name server nor a route.
    private List<InetAddress> addressesBehindProxy(URI https) throws InterruptedException {
        try {
            return insecure.hasRanges() ? NameLookup.addresses(https.getHost()) : List.of();
        } catch (RegistryException _) {
            return List.of();
        }
    }

    /// Only requests pass a proxy, and it answers them itself if the registry is down.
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

    private static URI url(String host) throws RegistryException {
        URI url = URI.create("https://" + host);
        if (url.getHost() == null) {
            throw RegistryException.invalid("\"%s\" is not a valid host name of a registry".formatted(host));
        }
        return url;
    }

    private static RegistryEndpoint dialInsecure(URI https, URI http, List<InetAddress> addresses)
            throws RegistryException {
        if (https.getPort() >= 0) {
            InetSocketAddress peer = findReachableAddress(http, addresses, https.getPort());
            return speaksTls(peer) ? new RegistryEndpoint(https, false) : new RegistryEndpoint(http, false);
        }
        try {
            if (speaksTls(findReachableAddress(https, addresses, 443))) {
                return new RegistryEndpoint(https, false);
            }
        } catch (RegistryException closed) {
            // Plain HTTP is the last possibility, so report its error.
            findReachableAddress(http, addresses, 80);
            return new RegistryEndpoint(http, false);
        }
        findReachableAddress(http, addresses, 80);
        return new RegistryEndpoint(http, false);
    }

    /// The first address that accepts a connection.
    private static InetSocketAddress findReachableAddress(URI url, List<InetAddress> addresses, int port) throws RegistryException {
        String reason = "no address";
        for (InetAddress address : addresses) {
            InetSocketAddress peer = new InetSocketAddress(address, port);
            try (Socket socket = new Socket()) {
                socket.connect(peer, (int) CONNECT_TIMEOUT.toMillis());
                return peer;
            } catch (IOException failure) {
                reason = "dial tcp %s: %s".formatted(formatAddress(peer), describeConnectFailure(failure));
            }
        }
        throw RegistryException.unreachable("Get \"%s/v2/\"".formatted(url), reason);
    }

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

    /// Go's message for the kernel's error.
    static String describeConnectFailure(IOException failure) {
        if (failure instanceof SocketTimeoutException) {
            return "i/o timeout";
        }
        // Java's HTTP client reports a refused connection without a message.
        String message = Objects.requireNonNullElse(
                        failure.getMessage(),
                        failure instanceof ConnectException ? "connection refused" : "connection closed")
                .toLowerCase(Locale.ROOT);
        for (String known : List.of("connection refused", "no route to host", "network is unreachable")) {
            if (message.contains(known)) {
                return "connect: " + known;
            }
        }
        return message.contains("timed out") ? "connect: connection timed out" : "connect: " + message;
    }

    private static String formatAddress(InetSocketAddress peer) {
        String address = peer.getAddress().getHostAddress();
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + peer.getPort();
    }

    private static int portOf(URI https) {
        return https.getPort() < 0 ? 443 : https.getPort();
    }
}
