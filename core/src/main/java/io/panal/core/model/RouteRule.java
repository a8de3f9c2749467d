package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.codec.Since;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One thing that the proxy does with the requests of a [Route]. A route's rules run in their order.
///
/// The constructors throw `IllegalArgumentException` with a message for the user, also for a leader's orders.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface RouteRule {
    /// A rule must fit into one of HAProxy's buffers, also when each character is escaped.
    int CHARACTERS_MAX = 4000;

    /// Whether it keeps clients out.
    default boolean isGuard() {
        return this instanceof Allow || this instanceof Passwords || this instanceof ForwardAuth;
    }

    default int headerCharacters() {
        if (this instanceof RequestHeader(String name, String value)) {
            return name.length() + value.length();
        }
        return this instanceof ResponseHeader(String name, String value) ? name.length() + value.length() : 0;
    }

    /// Clients outside these networks get 403.
    record Allow(List<String> networks) implements RouteRule {
        private static final String BYTE = "(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
        private static final Pattern IPV4 = Pattern.compile("(%1$s\\.){3}%1$s(/(3[0-2]|[12]?[0-9]))?".formatted(BYTE));

        public Allow {
            require(!networks.isEmpty(), "", "list of networks");
            networks = networks.stream().map(Allow::normalizeNetwork).toList();
            requireText(String.join(",", networks));
        }

        static String normalizeNetwork(String text) {
            Optional<Ipv6Subnet> ipv6 = Ipv6Subnet.parse(text);
            require(ipv6.isPresent() || IPV4.matcher(text).matches(), text, "address or network such as 192.0.2.0/24");
            return ipv6.map(Ipv6Subnet::toString).orElse(text);
        }
    }

    /// A token bucket for each client on each node; a request without a token gets 429.
    ///
    /// @param interval between two new tokens
    /// @param burst the size of the bucket
    record RateLimit(Duration interval, int burst) implements RouteRule {
        public RateLimit {
            if (interval.compareTo(Duration.ofNanos(1000)) < 0 || interval.toDays() > 1 || burst < 1) {
                throw new IllegalArgumentException("a rate must be between one a day and a million a second");
            }
        }
    }

    /// Sends the client to the same path and query of another host.
    ///
    /// @param status the status for GET; other methods get 308 for 301, and 307 for 302
    record Redirect(String host, int status) implements RouteRule {
        public Redirect {
            Route.requireHost(host);
            require(!host.startsWith("*"), host, "single name to which a client can be sent");
        }
    }

    /// Basic authentication (RFC 7617).
    ///
    /// @param users lines of htpasswd; nobody gets in if there are none
    /// @param userHeader tells the application the user's name; may be empty
    record Passwords(List<String> users, String realm, String userHeader) implements RouteRule {
        private static final int USERS_MAX = 1000;
        /// Costs are limited, because all routes of a node share the thread that checks them.
        private static final Pattern HTPASSWD_LINE = Pattern.compile("[^:\\p{Cntrl}]{1,255}:("
                + "\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}"
                + "|\\$(apr1|1|[56](\\$rounds=[0-9]{1,6})?)\\$[./A-Za-z0-9]{1,16}\\$[./A-Za-z0-9]{22,86}"
                + "|\\{SHA}[A-Za-z0-9+/]{27}=)");

        public Passwords {
            users = List.copyOf(users);
            if (users.size() > USERS_MAX) {
                throw new IllegalArgumentException("a route has at most %d users".formatted(USERS_MAX));
            }
            for (int at = 0; at < users.size(); at++) {
                if (!HTPASSWD_LINE.matcher(users.get(at)).matches()) {
                    throw new IllegalArgumentException(
                            "entry %d is not USER:HASH as `htpasswd -nB USER` prints it, with a cost of at most 14"
                                    .formatted(at + 1));
                }
            }
            require(realm.matches("[ -~&&[^\"\\\\]]{1,253}"), realm, "realm");
            if (!userHeader.isEmpty()) {
                requireHeader(userHeader);
            }
        }

        @Override
        public String toString() {
            return users.size() + " users";
        }
    }

    /// Asks another service about each request. A status of 2xx lets it pass, and any other answer goes to the
    /// client.
    ///
    /// @param path the path with its query
    /// @param headers the headers of the answer, which replace those of the request
    record ForwardAuth(String service, int port, String path, List<String> headers) implements RouteRule {
        private static final Pattern ADDRESS = Pattern.compile("(?:http://)?([\\w-]++)(?::([0-9]{1,5}))?(/.*)?");

        public ForwardAuth {
            require(port > 0 && port <= 65_535, Integer.toString(port), "port from 1 to 65535");
            require(path.matches("/[!-~]*+"), path, "path");
            headers = List.copyOf(headers);
            headers.forEach(RouteRule::requireHeader);
            requireText(service + path + headers);
        }

        static ForwardAuth parse(String address, List<String> headers) {
            Matcher parts = ADDRESS.matcher(address.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "the auth service must be a service of this swarm, written as SERVICE:PORT/PATH, such as login:4180/");
            }
            int port = Integer.parseInt(Objects.requireNonNullElse(parts.group(2), "80"));
            return new ForwardAuth(parts.group(1), port, Objects.requireNonNullElse(parts.group(3), "/"), headers);
        }

        public ForwardAuth withService(String name) {
            return new ForwardAuth(name, port, path, headers);
        }
    }

    /// Removes the first of these that begins the path, and names it in `X-Forwarded-Prefix`.
    record StripPrefix(List<String> prefixes) implements RouteRule {
        public StripPrefix {
            prefixes = List.copyOf(prefixes);
            prefixes.forEach(prefix -> require(prefix.matches("/[!-~]*+"), prefix, "path"));
            requireText(prefixes.toString());
        }
    }

    /// @param value empty removes the header
    record RequestHeader(String name, String value) implements RouteRule {
        public RequestHeader {
            requireHeader(name);
            requireText(value);
        }
    }

    /// @param value empty removes the header
    record ResponseHeader(String name, String value) implements RouteRule {
        public ResponseHeader {
            requireHeader(name);
            requireText(value);
        }
    }

    /// Puts this before the path.
    @Since("0.3.0")
    record AddPrefix(String prefix) implements RouteRule {
        public AddPrefix {
            require(prefix.matches("/[\\w./~-]{0,200}"), prefix, "path");
        }
    }

    /// Answers a browser's preflight itself, and lets pages of these origins read the other answers.
    ///
    /// @param origins the origins; `*` stands for all, and `.DOMAIN` for its subdomains by HTTPS
    /// @param methods the value of its header, as are `headers` and `exposed`; empty for none
    @Since("0.3.0")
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

    /// gzip, for types of text that are no streams.
    record Compress() implements RouteRule {}

    /// Responds with 404 to the requests for some hosts and paths, and with 400 to other spellings of the paths.
    ///
    /// @param paths the paths as in [Route#path], each with `*` or `$` at its end
    @Since("0.3.1")
    record Exclude(List<String> hosts, List<String> paths) implements RouteRule {
        public Exclude {
            hosts = List.copyOf(hosts);
            paths = List.copyOf(paths);
            hosts.forEach(Route::requireHost);
            paths.forEach(Route::requirePath);
            requireText(hosts.toString() + paths);
        }
    }

    /// Replaces the beginning of a path, and names the original path in `X-Replaced-Path`.
    ///
    /// @param repeated a text whose repetitions after the prefix are replaced too; may be empty
    /// @param needsBoundary whether a slash or the end of the path must follow the prefix
    @Since("0.3.1")
    record ReplacePrefix(String prefix, String repeated, boolean needsBoundary, String replacement)
            implements RouteRule {
        public ReplacePrefix {
            for (String path : List.of(prefix + repeated, replacement)) {
                require(path.matches("(/[\\w./~+@:=-]{0,400})?"), path, "path");
            }
        }
    }

    /// Connects to the tasks by TLS, without verifying their certificates.
    @Since("0.3.1")
    record BackendTls() implements RouteRule {}

    /// Serves requests on port 80 instead of redirecting them to HTTPS.
    @Since("0.3.1")
    record PlainHttp() implements RouteRule {}

    private static void requireHeader(String name) {
        require(
                name.matches("(?i)(?!(content-length|transfer-encoding|te|expect)$)[\\w.-]{1,100}"),
                name,
                "header that a route may change");
    }

    /// The message leaves the text out, because it may be a token.
    private static void requireText(String text) {
        if (text.length() > CHARACTERS_MAX || !text.matches("[ -~]*+")) {
            throw new IllegalArgumentException(
                    "a value must be one line of at most %d ASCII characters".formatted(CHARACTERS_MAX));
        }
    }

    private static void require(boolean isValid, String text, String kind) {
        if (!isValid) {
            throw new IllegalArgumentException("%s is no %s".formatted(Route.quoteForMessage(text), kind));
        }
    }
}
