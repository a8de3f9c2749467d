package io.panal.images.client;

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
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// Finds out once for each host whether and how its registry can be reached.
///
/// Registries are reached over HTTPS with a valid certificate. For hosts that no authority certifies, and those
/// that the user lists as insecure, any certificate and plain HTTP are accepted, as with docker's
/// `insecure-registries`. A name that resolves to a private address does not count as insecure, because an attacker
/// who controls DNS could do this with any name.
final class Dialer {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /// A server without TLS may wait for a request instead of refusing the TLS handshake.
    private static final Duration HANDSHAKE = Duration.ofSeconds(3);

    private final Lazy<SSLContext> unchecked;
    private final Proxies proxies;
    private volatile InsecureRegistries insecure;
    private final Map<String, RegistryEndpoint> known = new ConcurrentHashMap<>();

    /// @param unchecked TLS that accepts any certificate, to find out whether the server supports TLS
    Dialer(Lazy<SSLContext> unchecked, Proxies proxies, InsecureRegistries insecure) {
        this.insecure = insecure;
        this.unchecked = unchecked;
        this.proxies = proxies;
    }

    /// @param host with its port if it has one
    /// @throws RegistryException with docker's message if nobody answers there
    RegistryEndpoint endpoint(String host) throws RegistryException, InterruptedException {
        RegistryEndpoint before = known.get(host);
        if (before != null) {
            return before;
        }
        RegistryEndpoint found = dial(host);
        known.put(host, found);
        return found;
    }

    /// Replaces the insecure registries; each host is checked again.
    void trust(InsecureRegistries others) {
        insecure = others;
        known.clear();
    }

    /// Forgets how to reach a host, because this no longer works.
    void forget(String host) {
        known.remove(host);
    }

    private RegistryEndpoint dial(String host) throws RegistryException, InterruptedException {
        URI https = url(host);
        if (proxies.proxy(https).isPresent()) {
            // If there is a proxy, this host may have neither a name server nor a route.
            return new RegistryEndpoint(https, true);
        }
        List<InetAddress> addresses;
        try {
            addresses = NameLookup.addresses(https.getHost());
        } catch (RegistryException unknown) {
            throw RegistryException.unreachable("Get \"%s/v2/\": %s".formatted(https, unknown.getMessage()));
        }
        if (!insecure.holds(https.getAuthority(), addresses)) {
            reach(https, addresses, portOf(https));
            return new RegistryEndpoint(https, true);
        }
        return dialInsecure(host, https, addresses);
    }

    private static URI url(String host) throws RegistryException {
        URI url = URI.create("https://" + host);
        if (url.getHost() == null) {
            throw RegistryException.refused("\"%s\" is not a valid host name of a registry".formatted(host));
        }
        return url;
    }

    private RegistryEndpoint dialInsecure(String host, URI https, List<InetAddress> addresses)
            throws RegistryException {
        URI http = URI.create("http://" + host);
        if (https.getPort() >= 0) {
            InetSocketAddress peer = reach(http, addresses, https.getPort());
            return speaksTls(peer) ? new RegistryEndpoint(https, false) : new RegistryEndpoint(http, false);
        }
        try {
            if (speaksTls(reach(https, addresses, 443))) {
                return new RegistryEndpoint(https, false);
            }
        } catch (RegistryException closed) {
            // Plain HTTP is the last possibility, so report its error.
            reach(http, addresses, 80);
            return new RegistryEndpoint(http, false);
        }
        reach(http, addresses, 80);
        return new RegistryEndpoint(http, false);
    }

    /// The first address that accepts a connection.
    private static InetSocketAddress reach(URI url, List<InetAddress> addresses, int port) throws RegistryException {
        String reason = "no address";
        for (InetAddress address : addresses) {
            InetSocketAddress peer = new InetSocketAddress(address, port);
            try (Socket socket = new Socket()) {
                socket.connect(peer, (int) PATIENCE.toMillis());
                return peer;
            } catch (IOException failure) {
                reason = "dial tcp %s: %s".formatted(text(peer), reason(failure));
            }
        }
        throw RegistryException.unreachable("Get \"%s/v2/\": %s".formatted(url, reason));
    }

    private boolean speaksTls(InetSocketAddress peer) {
        try (Socket plain = new Socket()) {
            plain.connect(peer, (int) PATIENCE.toMillis());
            plain.setSoTimeout((int) HANDSHAKE.toMillis());
            try (SSLSocket secure = (SSLSocket) unchecked
                    .value()
                    .getSocketFactory()
                    .createSocket(plain, peer.getAddress().getHostAddress(), peer.getPort(), true)) {
                secure.startHandshake();
                return true;
            }
        } catch (IOException notTls) {
            return false;
        }
    }

    /// Go's message for the kernel's error.
    static String reason(IOException failure) {
        if (failure instanceof SocketTimeoutException) {
            return "i/o timeout";
        }
        // Java's HTTP client reports a refused connection without a message.
        String said = Objects.requireNonNullElse(
                        failure.getMessage(),
                        failure instanceof ConnectException ? "connection refused" : "connection closed")
                .toLowerCase(Locale.ROOT);
        for (String known : List.of("connection refused", "no route to host", "network is unreachable")) {
            if (said.contains(known)) {
                return "connect: " + known;
            }
        }
        return said.contains("timed out") ? "connect: connection timed out" : "connect: " + said;
    }

    private static String text(InetSocketAddress peer) {
        String address = peer.getAddress().getHostAddress();
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + peer.getPort();
    }

    private static int portOf(URI https) {
        return https.getPort() < 0 ? 443 : https.getPort();
    }
}
