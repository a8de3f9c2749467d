package io.panal.proxy.certificates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.api.text.Printable;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.time.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Fetches an HTTP-01 token from one address of a host, by the rules of Let's Encrypt (`va/http.go` in Boulder).
///
/// It uses sockets, because the JDK's HTTP client cannot be given the address of a name.
///
/// @param thumbprint the thumbprint of the swarm's ACME account, which the right response contains
record TokenFetcher(String thumbprint, Resolver resolver) {
    private static final int CONNECT_TIMEOUT_MILLIS = 3000;
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
    /// Limits a response with its headers, of which a CDN adds several kilobytes.
    private static final int RESPONSE_BYTES_MAX = 32 << 10;

    private static final int REDIRECTS_MAX = 10;
    /// The statuses of the redirects that a CA may follow. The Baseline Requirements (3.2.2.4.19) exclude 303.
    private static final List<String> REDIRECT_STATUSES = List.of("301", "302", "307", "308");

    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");
    private static final Pattern LOCATION = Pattern.compile("(?im)^location:[ \\t]*(\\S+)");

    /// Looks up the addresses of a host name.
    interface Resolver {
        /// Returns at least one address.
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /// The result of fetching a token.
    sealed interface Reply {
        /// The server has returned the token with the account's thumbprint.
        record Right() implements Reply {}

        /// The server has responded in a way that fails the validation.
        ///
        /// @param detail what the server has done, as the rest of a sentence that begins with "it"
        record Wrong(String detail) implements Reply {}

        /// The server has accepted the connection, but has not responded.
        record Silent() implements Reply {}

        /// The address has accepted no connection.
        record Unreachable() implements Reply {}
    }

    /// Requests a token from port 80 of an address, and follows redirects.
    Reply fetch(String host, InetAddress address, String token) {
        URI first = URI.create("http://%s/.well-known/acme-challenge/%s".formatted(host, token));
        URI url = first;
        List<InetAddress> addresses = List.of(address);
        for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
            String prefix =
                    redirects == 0 ? "" : "redirects to %s, which ".formatted(Printable.line(url.toString(), 100));
            Optional<Socket> socket = connect(addresses, portOf(url));
            Optional<String> response = socket.isEmpty() ? Optional.empty() : exchange(socket.get(), url);
            if (response.isEmpty()) {
                Reply none = socket.isEmpty() ? new Reply.Unreachable() : new Reply.Silent();
                return redirects == 0 ? none : new Reply.Wrong(prefix + "does not respond");
            }
            Matcher statusLine = STATUS.matcher(response.get());
            String status = statusLine.lookingAt() ? statusLine.group(1) : "unknown";
            Matcher location = LOCATION.matcher(response.get().split("\r\n\r\n", 2)[0]);
            if (!REDIRECT_STATUSES.contains(status) || !location.find()) {
                return status.equals("200") && response.get().contains(token + "." + thumbprint)
                        ? new Reply.Right()
                        : new Reply.Wrong(prefix + "responds with status %s and no token".formatted(status));
            }
            Optional<URI> next = parseRedirect(url, location.group(1));
            addresses =
                    next.map(target -> findAddresses(target, first, address)).orElse(List.of());
            if (next.isEmpty() || addresses.isEmpty()) {
                return new Reply.Wrong("redirects to %s, where a CA does not follow"
                        .formatted(Printable.line(location.group(1), 100)));
            }
            url = next.get();
        }
        return new Reply.Wrong("redirects more than %d times".formatted(REDIRECTS_MAX));
    }

    /// Returns the target of a redirect; empty unless it is HTTP or HTTPS at port 80 or 443.
    private static Optional<URI> parseRedirect(URI base, String location) {
        try {
            return Optional.of(base.resolve(location))
                    .filter(url -> url.getHost() != null && url.getScheme().matches("(?i)https?"))
                    .filter(url -> portOf(url) == 80 || portOf(url) == 443);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns the addresses at which to follow a redirect. The first host stays at the address under test.
    ///
    /// A private address is asked only for the token's own path, so that a foreign server cannot make the leader
    /// request other paths in its network.
    private List<InetAddress> findAddresses(URI target, URI first, InetAddress tested) {
        if (target.getHost().equalsIgnoreCase(first.getHost())) {
            return List.of(tested);
        }
        boolean keepsPath = first.getRawPath().equals(target.getRawPath()) && target.getRawQuery() == null;
        try {
            return List.of(resolver.resolve(target.getHost())).stream()
                    .filter(address -> keepsPath || isPublic(address))
                    .toList();
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    private static boolean isPublic(InetAddress address) {
        byte[] bytes = address.getAddress();
        // These are the unique local addresses of IPv6, and the shared address space of IPv4 (RFC 6598).
        boolean isInternal = address instanceof Inet6Address
                ? (bytes[0] & 0xfe) == 0xfc
                : bytes[0] == 100 && (bytes[1] & 0xc0) == 64;
        return !(isInternal
                || address.isAnyLocalAddress()
                || address.isLoopbackAddress()
                || address.isLinkLocalAddress()
                || address.isSiteLocalAddress());
    }

    private static boolean isTls(URI url) {
        return url.getScheme().equalsIgnoreCase("https");
    }

    private static int portOf(URI url) {
        int byScheme = isTls(url) ? 443 : 80;
        return url.getPort() < 0 ? byScheme : url.getPort();
    }

    /// Connects to the first of the addresses that accepts a connection.
    private static Optional<Socket> connect(List<InetAddress> addresses, int port) {
        return addresses.stream()
                .flatMap(address -> connect(new InetSocketAddress(address, port)).stream())
                .findFirst();
    }

    private static Optional<Socket> connect(InetSocketAddress server) {
        try {
            // A socket closes itself if it cannot connect.
            var socket = new Socket();
            socket.connect(server, CONNECT_TIMEOUT_MILLIS);
            return Optional.of(socket);
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Sends a GET, returns the response with its headers, and closes the socket; empty if there is no response.
    /// Like a CA, it accepts any certificate.
    private static Optional<String> exchange(Socket connection, URI url) {
        try (connection;
                Socket socket = isTls(url)
                        ? TlsContexts.of(Optional.empty(), TlsContexts.trustingAnyone())
                                .getSocketFactory()
                                .createSocket(connection, url.getHost(), portOf(url), true)
                        : connection) {
            socket.setSoTimeout((int) RESPONSE_TIMEOUT.toMillis());
            String target = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                    + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
            // Web application firewalls refuse requests without User-Agent or Accept.
            socket.getOutputStream()
                    .write(
                            "GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: Panal\r\nAccept: */*\r\nConnection: close\r\n\r\n"
                                    .formatted(target, url.getHost())
                                    .getBytes(ISO_8859_1));
            return Optional.of(read(socket.getInputStream())).filter(response -> !response.isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Reads until the stream ends, or a limit of time or size is reached.
    private static String read(InputStream stream) throws IOException {
        var response = new ByteArrayOutputStream();
        var buffer = new byte[4096];
        Deadline end = Deadline.after(RESPONSE_TIMEOUT);
        for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
            response.write(buffer, 0, count);
            if (response.size() >= RESPONSE_BYTES_MAX || end.isOver()) {
                break;
            }
        }
        return response.toString(ISO_8859_1);
    }
}
