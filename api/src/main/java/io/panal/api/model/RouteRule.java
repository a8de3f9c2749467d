package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.address.Ipv6Subnet;
import io.panal.api.codec.Since;
import io.panal.api.reason.LabelText;
import io.panal.api.reason.ReasonKind;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A processing step that the proxy applies to the requests of a [Route], like a Traefik middleware. A route's
/// rules run in order.
///
/// The constructors validate all values, even values sent by the leader, and throw `IllegalArgumentException` with
/// a message for the user.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface RouteRule {
    /// Limits the length of a rule, which must fit into an HAProxy buffer even with every character escaped.
    int CHARACTERS_MAX = 4000;

    /// Returns whether the rule restricts access: an IP allowlist, basic authentication or forward authentication.
    default boolean isGuard() {
        return this instanceof Allow || this instanceof Passwords || this instanceof ForwardAuth;
    }

    /// Returns the length of the header name and value that the rule sets; 0 for other kinds of rules.
    default int headerCharacters() {
        if (this instanceof RequestHeader(String name, String value)) {
            return name.length() + value.length();
        }
        return this instanceof ResponseHeader(String name, String value) ? name.length() + value.length() : 0;
    }

    /// An IP allowlist: clients outside these networks get status 403.
    record Allow(List<String> networks) implements RouteRule {
        /// The regular expression for one IPv4 octet, 0 to 255.
        private static final String BYTE = "(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
        /// Matches an IPv4 address with an optional prefix length.
        private static final Pattern IPV4 = Pattern.compile("(%1$s\\.){3}%1$s(/(3[0-2]|[12]?[0-9]))?".formatted(BYTE));

        public Allow {
            require(!networks.isEmpty(), "", LabelText.NO_NETWORK_LIST);
            networks = networks.stream().map(Allow::normalizeNetwork).toList();
            requireText(String.join(",", networks));
        }

        /// Validates an IP address or CIDR network, and converts IPv6 to the canonical form.
        ///
        /// @throws IllegalArgumentException if the text is neither
        static String normalizeNetwork(String text) {
            Optional<Ipv6Subnet> ipv6 = Ipv6Subnet.parse(text);
            require(ipv6.isPresent() || IPV4.matcher(text).matches(), text, LabelText.INVALID_NETWORK);
            return ipv6.map(Ipv6Subnet::toString).orElse(text);
        }
    }

    /// A token bucket for each client on each node; a request without a token gets status 429.
    ///
    /// @param interval the time between two new tokens
    /// @param burst the size of the bucket
    record RateLimit(Duration interval, int burst) implements RouteRule {
        public RateLimit {
            if (interval.compareTo(Duration.ofNanos(1000)) < 0 || interval.toDays() > 1 || burst < 1) {
                throw new IllegalArgumentException(LabelText.RATE_OUT_OF_RANGE.format());
            }
        }
    }

    /// Redirects the client to the same path and query on another host.
    ///
    /// @param status the status for GET; other methods get 308 for 301, and 307 for 302
    record Redirect(String host, int status) implements RouteRule {
        public Redirect {
            Route.requireHost(host);
            require(!host.startsWith("*"), host, LabelText.INVALID_REDIRECT);
        }
    }

    /// Requires HTTP basic authentication (RFC 7617).
    ///
    /// @param users the htpasswd lines; if empty, every client is rejected
    /// @param userHeader the header that passes the user's name to the application; may be empty
    record Passwords(List<String> users, String realm, String userHeader) implements RouteRule {
        /// Limits the htpasswd entries of one route.
        private static final int USERS_MAX = 1000;
        /// Matches an htpasswd line with a supported hash. The hash cost is limited, because all routes of a
        /// node share the thread that verifies passwords.
        private static final Pattern HTPASSWD_LINE = Pattern.compile("[^:\\p{Cntrl}]{1,255}:("
                + "\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}"
                + "|\\$(apr1|1|[56](\\$rounds=[0-9]{1,6})?)\\$[./A-Za-z0-9]{1,16}\\$[./A-Za-z0-9]{22,86}"
                + "|\\{SHA}[A-Za-z0-9+/]{27}=)");

        public Passwords {
            users = List.copyOf(users);
            if (users.size() > USERS_MAX) {
                throw new IllegalArgumentException(LabelText.TOO_MANY_ROUTE_USERS.format(USERS_MAX));
            }
            for (int at = 0; at < users.size(); at++) {
                if (!HTPASSWD_LINE.matcher(users.get(at)).matches()) {
                    throw new IllegalArgumentException(LabelText.INVALID_HTPASSWD.format(at + 1));
                }
            }
            require(realm.matches("[ -~&&[^\"\\\\]]{1,253}"), realm, LabelText.INVALID_REALM);
            if (!userHeader.isEmpty()) {
                requireHeader(userHeader);
            }
        }

        @Override
        public String toString() {
            return users.size() + " users";
        }
    }

    /// Delegates the authorization of each request to another service. A 2xx status lets the request pass, and any
    /// other response is returned to the client.
    ///
    /// @param path the path, including any query
    /// @param headers the headers of the auth response that replace the request's headers
    record ForwardAuth(String service, int port, String path, List<String> headers) implements RouteRule {
        /// Splits an auth service address such as `login:4180/verify` into service, optional port and optional
        /// path.
        private static final Pattern ADDRESS = Pattern.compile("(?:http://)?([\\w-]++)(?::([0-9]{1,5}))?(/.*)?");

        public ForwardAuth {
            require(port > 0 && port <= 65_535, Integer.toString(port), LabelText.PORT_OUT_OF_RANGE);
            require(path.matches("/[!-~]*+"), path, LabelText.INVALID_RULE_PATH);
            headers = List.copyOf(headers);
            headers.forEach(RouteRule::requireHeader);
            requireText(service + path + headers);
        }

        /// Parses an auth service address of the form `SERVICE:PORT/PATH`. The port defaults to 80, and the
        /// path to `/`.
        ///
        /// @param headers the auth response headers to copy to the request
        static ForwardAuth parse(String address, List<String> headers) {
            Matcher parts = ADDRESS.matcher(address.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(LabelText.INVALID_AUTH_SERVICE.format());
            }
            int port = Integer.parseInt(Objects.requireNonNullElse(parts.group(2), "80"));
            return new ForwardAuth(parts.group(1), port, Objects.requireNonNullElse(parts.group(3), "/"), headers);
        }

        /// Returns a copy that targets the auth service under another name.
        public ForwardAuth withService(String name) {
            return new ForwardAuth(name, port, path, headers);
        }
    }

    /// Removes the first matching prefix from the request path, and passes that prefix in `X-Forwarded-Prefix`.
    record StripPrefix(List<String> prefixes) implements RouteRule {
        public StripPrefix {
            prefixes = List.copyOf(prefixes);
            prefixes.forEach(prefix -> require(prefix.matches("/[!-~]*+"), prefix, LabelText.INVALID_RULE_PATH));
            requireText(prefixes.toString());
        }
    }

    /// Sets a header on each request.
    ///
    /// @param value the new value; empty removes the header
    record RequestHeader(String name, String value) implements RouteRule {
        public RequestHeader {
            requireHeader(name);
            requireText(value);
        }
    }

    /// Sets a header on each response.
    ///
    /// @param value the new value; empty removes the header
    record ResponseHeader(String name, String value) implements RouteRule {
        public ResponseHeader {
            requireHeader(name);
            requireText(value);
        }
    }

    /// Prepends a prefix to the request path.
    record AddPrefix(String prefix) implements RouteRule {
        public AddPrefix {
            require(prefix.matches("/[\\w./~-]{0,200}"), prefix, LabelText.INVALID_RULE_PATH);
        }
    }

    /// Responds to CORS preflight requests in the proxy, and lets pages from the listed origins read the other
    /// responses.
    ///
    /// @param origins the allowed origins; `*` stands for all, and `.DOMAIN` for the domain's subdomains over
    ///     HTTPS
    /// @param methods the value of the corresponding CORS header, as are `headers` and `exposed`; empty to omit
    ///     the header
    record Cors(
            List<String> origins,
            String methods,
            String headers,
            String exposed,
            boolean allowsCredentials,
            int maxAgeSeconds)
            implements RouteRule {
        public Cors {
            origins = List.copyOf(origins);
            requireText(origins + methods + headers + exposed);
        }
    }

    /// Compresses responses with gzip, for textual content types that are not streams.
    record Compress() implements RouteRule {}

    /// Excludes hosts and paths from a route. The proxy responds to such requests with 404, and to alternative
    /// spellings of the paths with 400.
    ///
    /// @param paths the path patterns as in [Route#path], each ending with `*` or `$`
    record Exclude(List<String> hosts, List<String> paths) implements RouteRule {
        public Exclude {
            hosts = List.copyOf(hosts);
            paths = List.copyOf(paths);
            hosts.forEach(Route::requireHost);
            paths.forEach(Route::requirePath);
            requireText(hosts.toString() + paths);
        }
    }

    /// Replaces a prefix of the request path, and passes the original path in the `X-Replaced-Path` header.
    ///
    /// @param repeated a string whose repetitions after the prefix are replaced too; may be empty
    /// @param needsBoundary whether a slash or the end of the path must follow the prefix
    record ReplacePrefix(String prefix, String repeated, boolean needsBoundary, String replacement)
            implements RouteRule {
        public ReplacePrefix {
            for (String path : List.of(prefix + repeated, replacement)) {
                require(path.matches("(/[\\w./~+@:=-]{0,400})?"), path, LabelText.INVALID_RULE_PATH);
            }
        }
    }

    /// Responds with status 503 and a message, in place of the service.
    @Since("0.5.0")
    record Maintenance(String message) implements RouteRule {
        /// Limits the message, each character of which may take twelve bytes in HAProxy's buffer.
        public static final int MESSAGE_LENGTH_MAX = 500;

        public Maintenance {
            if (message.isBlank() || message.length() > MESSAGE_LENGTH_MAX) {
                throw new IllegalArgumentException(LabelText.MESSAGE_LENGTH.format(MESSAGE_LENGTH_MAX));
            }
        }
    }

    /// Makes the proxy connect to the tasks over TLS, without verifying the tasks' certificates.
    record BackendTls() implements RouteRule {}

    /// Makes the proxy serve the route over plain HTTP on port 80, instead of redirecting to HTTPS.
    record PlainHttp() implements RouteRule {}

    /// Rejects an invalid HTTP header name, and headers that control message framing, such as `Content-Length`.
    private static void requireHeader(String name) {
        require(
                name.matches("(?i)(?!(content-length|transfer-encoding|te|expect)$)[\\w.-]{1,100}"),
                name,
                LabelText.PROTECTED_HEADER);
    }

    /// Validates that a value is a single line of printable ASCII within the length limit. The error message omits
    /// the value, which may be a secret token.
    private static void requireText(String text) {
        if (text.length() > CHARACTERS_MAX || !text.matches("[ -~]*+")) {
            throw new IllegalArgumentException(LabelText.INVALID_HEADER_VALUE.format(CHARACTERS_MAX));
        }
    }

    /// Throws an `IllegalArgumentException` saying that `text` is not a valid `kind`, unless `isValid` is true.
    private static void require(boolean isValid, String text, ReasonKind error) {
        if (!isValid) {
            throw new IllegalArgumentException(error.format(Route.quoteForMessage(text)));
        }
    }
}
