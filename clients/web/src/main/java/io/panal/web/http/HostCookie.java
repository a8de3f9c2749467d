package io.panal.web.http;

import io.panal.http.Exchange;
import java.time.Duration;
import java.util.Optional;

/// A cookie that scripts cannot read, and that sites on sibling names cannot set.
///
/// @param name the name without the prefix `__Host-`
/// @param sameSite the attribute `SameSite`: `Strict` or `Lax`
public record HostCookie(String name, String sameSite) {
    /// The cookie with the token of the browser's session.
    public static final HostCookie SESSION = new HostCookie("panal", "Strict");

    /// Returns the cookie's value; empty if the request has none, or several.
    ///
    /// The name must match exactly, and quotes and commas mean nothing: a sibling site can set cookies with
    /// similar names and any value.
    public Optional<String> read(Exchange exchange) {
        String cookies = "; " + exchange.header("Cookie").orElse("") + ";";
        String start = "; __Host-" + name + "=";
        int at = cookies.indexOf(start);
        return at < 0 || at != cookies.lastIndexOf(start)
                ? Optional.empty()
                : Optional.of(cookies.substring(at + start.length(), cookies.indexOf(';', at + 1)));
    }

    /// Sets the cookie with the response. A lifetime of zero deletes the cookie.
    public void write(Exchange exchange, String content, Duration lifetime) {
        exchange.responseHeader(
                "Set-Cookie",
                "__Host-%s=%s; Path=/; Max-Age=%d; Secure; HttpOnly; SameSite=%s"
                        .formatted(name, content, lifetime.toSeconds(), sameSite));
    }
}
