package io.panal.web.http;

import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;

/// Authenticates requests to the web server by token, and rejects cross-origin requests.
///
/// A token is required even on loopback, because host-network containers and the daemon's downloads connect from
/// loopback as root. The token is not a cookie, because browsers send cookies to all ports of a host.
///
/// @param isTls whether browsers use `https`; otherwise browsers must connect through loopback
public record RequestAuthenticator(Tokens tokens, boolean isTls) {
    /// The default headers of every response, which only [PageFiles] overrides. The headers prevent content from
    /// machines, containers and daemons from running as a page of this origin.
    public static final Map<String, String> SECURITY_HEADERS = Map.of(
            "Content-Security-Policy", "sandbox; default-src 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options", "nosniff",
            "Cache-Control", "no-store");

    /// The access tokens for the teacher and student roles, as contained in the teacher's links.
    public record Tokens(String teacher, String student) {}

    /// Validates the request's `Origin` header and, without TLS, requires a loopback name in `Host`.
    ///
    /// @throws HttpRefusal 403 if the request comes from another site's page, or names another host
    public void checkOrigin(Exchange exchange) throws HttpRefusal {
        Optional<String> origin = exchange.header("Origin");
        String ownOrigin =
                (isTls ? "https://" : "http://") + exchange.header("Host").orElse("");
        if (origin.isPresent() && !origin.orElseThrow().equals(ownOrigin)) {
            throw new HttpRefusal(403, "pages of %s may not use this server".formatted(origin.orElseThrow()));
        }
        if (!isTls && !hasLoopbackHostHeader(exchange)) {
            throw new HttpRefusal(403, "open this server as 127.0.0.1 or localhost");
        }
    }

    /// Returns the role that the request's token grants; `NONE` for a missing or wrong token.
    ///
    /// The token is read from the `Authorization` header, or else from the query, because a browser's WebSocket
    /// cannot set headers.
    public VisitorRole role(Exchange exchange) {
        String token = exchange.header("Authorization")
                .map(value -> value.replaceFirst("^Bearer ", ""))
                .orElseGet(() -> exchange.query().text("token"));
        if (equalsInConstantTime(token, tokens.teacher())) {
            return VisitorRole.TEACHER;
        }
        return equalsInConstantTime(token, tokens.student()) ? VisitorRole.STUDENT : VisitorRole.NONE;
    }

    /// Returns whether the request comes from a loopback address, as from a browser on this host.
    public boolean isLocal(Exchange exchange) {
        return exchange.peer()
                .map(InetSocketAddress::getAddress)
                .map(address -> address.isLoopbackAddress())
                .orElse(false);
    }

    /// Returns whether the request's `Host` header names `localhost` or the IPv4 or IPv6 loopback address.
    private static boolean hasLoopbackHostHeader(Exchange exchange) {
        String host = exchange.header("Host").orElse("").replaceFirst(":\\d+$", "");
        return host.equals("localhost") || host.equals("127.0.0.1") || host.equals("[::1]");
    }

    private static boolean equalsInConstantTime(String actual, String expected) {
        return MessageDigest.isEqual(
                actual.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }
}
