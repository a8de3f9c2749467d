package io.panal.web.http;

import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Refuses the requests that other sites' pages make to the served dashboard.
///
/// Deployers' sites have sibling names, so a browser sends even a strict cookie with their requests.
///
/// @param origin the dashboard's origin as a browser writes it, such as `https://panal.example.com`
public record OriginGuard(String origin) {
    /// Returns the headers of every response, which forbid other origins to embed it or to keep its window.
    public static Map<String, String> responseHeaders() {
        Map<String, String> headers = new HashMap<>(RequestAuthenticator.SECURITY_HEADERS);
        headers.put("Cross-Origin-Resource-Policy", "same-origin");
        headers.put("Cross-Origin-Opener-Policy", "same-origin");
        headers.put("Origin-Agent-Cluster", "?1");
        headers.put("Referrer-Policy", "no-referrer");
        // The cookie goes to all ports of the name. Nobody may click through the certificate of a deployer's port.
        headers.put("Strict-Transport-Security", "max-age=86400");
        return headers;
    }

    /// Validates the headers by which a browser says where a request comes from.
    ///
    /// @param isLinkTarget whether other sites may link to the path
    /// @throws HttpRefusal 403 unless the dashboard's own page sent the request, or the user followed such a link
    public void check(Exchange exchange, boolean isLinkTarget) throws HttpRefusal {
        boolean isRead = List.of("GET", "HEAD").contains(exchange.method())
                && exchange.header("Upgrade").isEmpty();
        boolean hasValidOrigin = exchange.header("Origin").map(origin::equals).orElse(isRead);
        boolean isFromElsewhere =
                !exchange.header("Sec-Fetch-Site").orElse("same-origin").equals("same-origin");
        boolean isFollowedLink = isRead
                && isLinkTarget
                && exchange.header("Sec-Fetch-Dest").orElse("").equals("document");
        if (!hasValidOrigin || (isFromElsewhere && !isFollowedLink)) {
            throw new HttpRefusal(403, "only pages of %s may send this request".formatted(origin));
        }
    }
}
