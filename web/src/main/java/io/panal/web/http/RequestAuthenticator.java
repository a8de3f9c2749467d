package io.panal.web.http;

import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;

/// Authenticates requests, and refuses those that a foreign site's page causes.
///
/// Only a token counts, also on the loopback: containers with the host's network and the daemon's downloads come from
/// there as root. It is no cookie, because browsers send cookies to all ports of a host.
///
/// @param isTls whether browsers use `https`; otherwise they connect to their own loopback
public record RequestAuthenticator(Tokens tokens, boolean isTls) {
    /// Headers of every answer; only [PageFiles] replaces them. Bytes of machines, containers and engines thus
    /// never run as a page of this origin.
    public static final Map<String, String> SECURITY_HEADERS = Map.of(
            "Content-Security-Policy", "sandbox; default-src 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options", "nosniff",
            "Cache-Control", "no-store");

    /// The tokens in the teacher's links.
    public record Tokens(String teacher, String student) {}

    /// @throws HttpRefusal 403 if another site's page causes the request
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

    /// The token is in the header `Authorization`, or in the query: a browser's websockets cannot set headers.
    public VisitorRole role(Exchange exchange) {
        String token = exchange.header("Authorization")
                .map(value -> value.replaceFirst("^Bearer ", ""))
                .orElseGet(() -> exchange.query().text("token"));
        if (equalsInConstantTime(token, tokens.teacher())) {
            return VisitorRole.TEACHER;
        }
        return equalsInConstantTime(token, tokens.student()) ? VisitorRole.STUDENT : VisitorRole.NONE;
    }

    /// Whether the browser runs on this host.
    public boolean isLocal(Exchange exchange) {
        return exchange.peer()
                .map(InetSocketAddress::getAddress)
                .map(address -> address.isLoopbackAddress())
                .orElse(false);
    }

    private static boolean hasLoopbackHostHeader(Exchange exchange) {
        String host = exchange.header("Host").orElse("").replaceFirst(":\\d+$", "");
        return host.equals("localhost") || host.equals("127.0.0.1") || host.equals("[::1]");
    }

    private static boolean equalsInConstantTime(String actual, String expected) {
        return MessageDigest.isEqual(actual.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
    }
}
