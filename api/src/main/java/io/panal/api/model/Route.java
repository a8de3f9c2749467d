package io.panal.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.reason.LabelText;
import io.panal.api.text.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Maps a host name and path, which every node's proxy serves over HTTPS, to a port of a service's tasks.
///
/// The constructor accepts only characters with no special meaning in the proxy's configuration, even in routes
/// sent by the leader.
///
/// @param host the host name in lower case, or [#ANY_HOST]; in `*.example.com`, the wildcard matches a single DNS
///     label
/// @param path the prefix in whole segments, such as `/api/v1`; empty for all paths that no other route has.
///     `/api*` also matches `/apiary`, and `/api$` matches no subpath
/// @param allowsTunnels whether [Label#HTTPS_TUNNELS] is set
public record Route(
        String host,
        String path,
        int port,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RouteRule> rules,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean allowsTunnels) {
    /// The host of a catch-all route, which receives the requests that match no route of the requested host.
    public static final String ANY_HOST = "*";
    /// The host name in the default certificate, which belongs to the [#ANY_HOST] routes and is presented when the
    /// requested host has no certificate.
    public static final String DEFAULT_CERTIFICATE_HOST = "default.panal.internal";
    /// Matches the special characters that a URL path may contain only if the route comes from a Traefik rule.
    private static final Pattern EXTENDED_CHARACTER = Pattern.compile("[+@:=]");
    /// Matches one lower-case DNS label of a host name.
    private static final Pattern HOST_LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
    /// Matches a valid route path: segments other than `.` and `..`, optionally followed by `*` or `$`.
    private static final Pattern PATH = Pattern.compile("(/(?!\\.{1,2}(/|$))[A-Za-z0-9._~+@:=-]++)*+(/?(?<=.)[*$])?");
    /// Splits a route such as `example.com/api:9000` into host, path and port.
    private static final Pattern ENTRY = Pattern.compile("([^/:]*+)([^:]*+):([0-9]{1,5})");
    /// Limits the proxy rules of one route, such as access checks and header changes.
    private static final int RULES_MAX = 64;
    /// Limits the total length of the headers that a route sets. HAProxy reserves 8 KB of each buffer for added
    /// headers.
    private static final int HEADER_CHARACTERS_MAX = 6000;
    /// Limits the total text of the proxy rules over all routes of one service.
    private static final long SERVICE_RULE_CHARACTERS_MAX = 500_000;

    /// The maximum length of a route's host name, which is the limit of DNS.
    private static final int HOST_CHARACTERS_MAX = 253;
    /// The maximum length of a route's URL path prefix.
    private static final int PATH_CHARACTERS_MAX = 200;

    /// Validates the host, path, port and the size of the rules.
    ///
    /// @throws IllegalArgumentException with a message for the user
    public Route {
        if (!host.equals(ANY_HOST)) {
            requireHost(host);
        }
        requirePath(path);
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(LabelText.PORT_OUT_OF_RANGE.format(port));
        }
        rules = List.copyOf(rules);
        if (rules.size() > RULES_MAX) {
            throw new IllegalArgumentException(LabelText.TOO_MANY_GUARDS.format(RULES_MAX));
        }
        if (rules.stream().mapToInt(RouteRule::headerCharacters).sum() > HEADER_CHARACTERS_MAX) {
            throw new IllegalArgumentException(LabelText.HEADERS_TOO_LONG.format(HEADER_CHARACTERS_MAX));
        }
    }

    /// Validates the syntax and length of a route's URL path.
    ///
    /// @throws IllegalArgumentException with a message for the user
    static void requirePath(String path) {
        if (path.length() > PATH_CHARACTERS_MAX || !PATH.matcher(path).matches()) {
            throw invalidPath(path);
        }
    }

    /// Returns the exception that explains the valid syntax of route paths to the user.
    private static IllegalArgumentException invalidPath(String path) {
        return new IllegalArgumentException(LabelText.INVALID_PATH.format(quoteForMessage(path)));
    }

    /// Rejects a service whose routes have more than 500,000 characters of rules in total.
    ///
    /// Call this method before building the rules, because the leader and every node hold a separate copy for each
    /// route.
    ///
    /// @param characters the length of the labels and passwords behind a service's rules, counted once for each
    ///     route
    /// @throws IllegalArgumentException with a message for the user
    public static void validateTotalRuleSize(long characters) {
        if (characters > SERVICE_RULE_CHARACTERS_MAX) {
            throw new IllegalArgumentException(LabelText.RULES_TOO_LONG.format(SERVICE_RULE_CHARACTERS_MAX));
        }
    }

    /// Returns the total length of the elements as strings, as input for [#validateTotalRuleSize].
    public static long totalLength(Stream<?> texts) {
        return texts.mapToLong(text -> text.toString().length()).sum();
    }

    /// Creates a route without rules or tunnels.
    public Route(String host, String path, int port) {
        this(host, path, port, List.of(), false);
    }

    /// Returns a copy with the proxy rules replaced.
    public Route withRules(List<RouteRule> others) {
        return new Route(host, path, port, others, allowsTunnels);
    }

    /// Returns a copy that allows or forbids `CONNECT` and upgrades to protocols other than WebSocket.
    public Route withTunnels(boolean areAllowed) {
        return new Route(host, path, port, rules, areAllowed);
    }

    /// Validates a route's host: `localhost`, or a lower-case DNS name with a domain and an optional leading
    /// wildcard.
    ///
    /// @throws IllegalArgumentException with a message for the user
    public static void requireHost(String host) {
        List<String> labels = List.of((host.startsWith("*.") ? host.substring(2) : host).split("\\.", -1));
        if (host.length() > HOST_CHARACTERS_MAX
                || !labels.stream().allMatch(HOST_LABEL.asMatchPredicate())
                || Character.isDigit(labels.getLast().charAt(0))
                || (labels.size() == 1 && !host.equals("localhost"))) {
            throw new IllegalArgumentException(LabelText.INVALID_ROUTE_HOST.format(quoteForMessage(host)));
        }
    }

    /// Creates a route after converting the host to lower case and removing a trailing slash from the path.
    ///
    /// @throws IllegalArgumentException with a message for the user
    static Route fromUserInput(String host, String path, int port) {
        requireHost(host.toLowerCase(Locale.ROOT));
        if (EXTENDED_CHARACTER.matcher(path).find()) {
            throw invalidPath(path);
        }
        return new Route(
                host.toLowerCase(Locale.ROOT), path.endsWith("/") ? path.substring(0, path.length() - 1) : path, port);
    }

    /// Parses the value of [Label#HTTPS]: comma-separated routes such as `example.com/api:9000`.
    ///
    /// @throws IllegalArgumentException with a message for the user
    public static List<Route> parse(String text) {
        List<Route> routes = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            Matcher parts = ENTRY.matcher(entry.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        (entry.contains("://") ? LabelText.ROUTE_WITH_SCHEME : LabelText.INVALID_ROUTE)
                                .format(quoteForMessage(entry.strip())));
            }
            routes.add(fromUserInput(parts.group(1), parts.group(2), Integer.parseInt(parts.group(3))));
        }
        return distinct(routes);
    }

    /// Returns the routes without exact duplicates.
    ///
    /// @throws IllegalArgumentException if different routes, such as routes to two ports, claim the same host and
    ///     path
    static List<Route> distinct(List<Route> routes) {
        Map<String, Route> byKey = new LinkedHashMap<>();
        for (Route route : routes) {
            for (String key : route.keys()) {
                Route first = byKey.computeIfAbsent(key, _ -> route);
                if (!first.equals(route)) {
                    throw new IllegalArgumentException(
                            (first.port == route.port ? LabelText.ROUTE_NAMED_TWICE : LabelText.ROUTE_TWO_PORTS)
                                    .format(route.name()));
                }
            }
        }
        return byKey.values().stream().distinct().toList();
    }

    /// Returns user input in double quotes, as one printable line of at most 100 characters.
    static String quoteForMessage(String text) {
        return "\"" + Printable.line(text, 100) + "\"";
    }

    /// Returns host and path, such as `example.com/api`. Each such name belongs to a single service.
    public String name() {
        return host + path;
    }

    /// Returns whether this is a catch-all route, whose host is [#ANY_HOST].
    public boolean matchesAnyHost() {
        return host.equals(ANY_HOST);
    }

    /// Returns whether the route has what only Traefik's rules produce: the catch-all host, or `+@:=` in its path.
    public boolean hasExtendedName() {
        return matchesAnyHost() || EXTENDED_CHARACTER.matcher(path).find();
    }

    /// Returns the name under which the route's certificate is stored.
    public String certificateHost() {
        return matchesAnyHost() ? DEFAULT_CERTIFICATE_HOST : host;
    }

    /// Returns the paths that the route's rules exclude.
    public List<String> excludedPaths() {
        return exclusions().flatMap(rule -> rule.paths().stream()).toList();
    }

    /// Returns whether this route's rules exclude all requests of another route.
    public boolean excludes(Route other) {
        return exclusions()
                .anyMatch(rule -> rule.hosts().contains(other.host)
                        || rule.paths().stream().anyMatch(excluded -> includes(excluded, other.path)));
    }

    /// Returns the rules that exclude hosts or paths from this route.
    private Stream<RouteRule.Exclude> exclusions() {
        return rules.stream().filter(RouteRule.Exclude.class::isInstance).map(RouteRule.Exclude.class::cast);
    }

    /// Returns whether the path pattern `outer` matches every request that `inner` matches. Each pattern must be
    /// empty (all paths), or end with `*` (prefix) or `$` (exact path).
    public static boolean includes(String outer, String inner) {
        return pathKey(inner).startsWith(pathKey(outer));
    }

    /// Converts a path pattern to the path part of a lookup key (see [#keys]): `/api*` becomes `/api`, and `/api$`
    /// becomes `/api?`.
    ///
    /// @param path a pattern that is empty, or ends with `*` or `$`
    public static String pathKey(String path) {
        return path.replace("*", "").replace('$', '?');
    }

    /// Returns the path without a trailing `*` or `$`.
    public String plainPath() {
        return path.endsWith("*") || path.endsWith("$") ? path.substring(0, path.length() - 1) : path;
    }

    /// Returns the prefixes by which requests are matched to this route. A request belongs to the route with the
    /// longest key that is a prefix of `HOST/PATH?`.
    public List<String> keys() {
        String start = host + plainPath();
        if (path.endsWith("*")) {
            return List.of(start);
        }
        return path.endsWith("$") ? List.of(start + "?") : List.of(start + "/", start + "?");
    }

    /// Returns the distinct names of the rules for display, as spelled in the labels, without values that may be
    /// secret.
    public List<String> ruleNames() {
        return rules.stream()
                .map(rule -> switch (rule) {
                    case RouteRule.Allow _ -> "allow";
                    case RouteRule.RateLimit _ -> "rate-limit";
                    case RouteRule.Redirect redirect -> "redirect to " + redirect.host();
                    case RouteRule.Passwords _ -> "users";
                    case RouteRule.ForwardAuth _ -> "auth";
                    case RouteRule.StripPrefix _ -> "strip-prefix";
                    case RouteRule.RequestHeader _, RouteRule.ResponseHeader _ -> "headers";
                    case RouteRule.AddPrefix _ -> "add-prefix";
                    case RouteRule.Cors _ -> "cors";
                    case RouteRule.Compress _ -> "compress";
                    case RouteRule.Exclude exclude ->
                        Stream.concat(exclude.hosts().stream(), exclude.paths().stream())
                                .collect(Collectors.joining(" ", "except ", ""));
                    case RouteRule.ReplacePrefix _ -> "replace-prefix";
                    case RouteRule.BackendTls _ -> "backend-tls";
                    case RouteRule.PlainHttp _ -> "plain-http";
                    case RouteRule.Maintenance _ -> "maintenance";
                })
                .distinct()
                .toList();
    }

    /// Returns whether the route restricts access by client network, password or auth service.
    public boolean isGuarded() {
        return rules.stream().anyMatch(RouteRule::isGuard);
    }

    /// Returns whether a host is under a domain for which no public CA issues certificates (RFC 6761, and ICANN's
    /// `.internal`).
    public static boolean isPrivate(String host) {
        return privateDomains().contains(host.substring(host.lastIndexOf('.') + 1));
    }

    /// Returns the top-level domains for which no public CA issues certificates.
    public static List<String> privateDomains() {
        return List.of("test", "localhost", "internal");
    }

    /// Returns the wildcard that covers a host name: `*.example.com` for `shop.example.com`.
    public static String wildcardOf(String host) {
        return "*" + host.substring(Math.max(0, host.indexOf('.')));
    }

    /// Returns whether the proxy responds with a message of maintenance in place of the service.
    public boolean hasMaintenance() {
        return rules.stream().anyMatch(RouteRule.Maintenance.class::isInstance);
    }

    /// Returns a checksum of the names and messages of the routes that are in maintenance, in any order; 0 for none.
    public static int checksumMaintenance(Stream<Route> routes) {
        return routes.flatMap(route -> route.rules.stream()
                        .filter(RouteRule.Maintenance.class::isInstance)
                        .map(rule -> route.name() + " " + ((RouteRule.Maintenance) rule).message()))
                .distinct()
                .mapToInt(String::hashCode)
                .sum();
    }
}
