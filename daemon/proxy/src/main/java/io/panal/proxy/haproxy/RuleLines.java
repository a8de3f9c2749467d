package io.panal.proxy.haproxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.Hashes;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Id;
import io.panal.api.model.Route;
import io.panal.api.model.RouteRule;
import io.panal.api.model.Service;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rules of a route, serialized for HAProxy's script `routes.lua`.
///
/// @param lines the rules in order, each as the kind followed by comma-separated, URL-encoded fields
/// @param compresses whether responses are compressed with gzip
record RuleLines(List<String> lines, boolean compresses, boolean allowsTunnels, boolean allowsPlainHttp) {
    /// Limits the dashboard's requests from one address: 100 a second, and 1,000 at once. HAProxy cannot tell who
    /// has signed in, so the limit leaves room for an office behind one NAT.
    private static final RouteRule DASHBOARD_RATE = new RouteRule.RateLimit(Duration.ofMillis(10), 1000);

    /// Returns the rules of the dashboard. A refused request does not start the page's process.
    static RuleLines of(Dashboard dashboard) {
        List<String> lines = new ArrayList<>();
        if (!dashboard.allowed().isEmpty()) {
            lines.add(formatLine("dashboard_allow", dashboard.allowed()));
        }
        lines.add(formatRule(DASHBOARD_RATE, Map.of()));
        lines.add("dashboard");
        return new RuleLines(lines, false, false, false);
    }

    /// Serializes the rules of a route for HAProxy's Lua script.
    ///
    /// @param guarded the keys (host and path) of other routes with access restrictions; another spelling of such
    ///     a path must not bypass the restriction through this route
    /// @param services the IDs of the services in the ingress network, by name
    static RuleLines of(Route route, List<String> guarded, Map<String, Id<Service>> services) {
        Stream<String> outside =
                guarded.stream().map(key -> formatLine("outside", List.of(key.toLowerCase(Locale.ROOT))));
        Stream<String> ofRoute =
                route.rules().stream().map(rule -> formatRule(rule, services)).filter(line -> !line.isEmpty());
        return new RuleLines(
                Stream.concat(outside, ofRoute).toList(),
                route.rules().contains(new RouteRule.Compress()),
                route.allowsTunnels(),
                route.rules().contains(new RouteRule.PlainHttp()));
    }

    /// Serializes a rule as a line for `routes.lua`. Returns an empty string for a rule that needs no line, such
    /// as compression.
    private static String formatRule(RouteRule rule, Map<String, Id<Service>> services) {
        return switch (rule) {
            case RouteRule.Allow(List<String> networks) -> formatLine("allow", networks);
            case RouteRule.RateLimit(Duration interval, int burst) ->
                formatLine("rate", List.of(interval.toNanos(), burst));
            case RouteRule.Redirect(String host, int status) -> formatLine("redirect", List.of(host, status));
            case RouteRule.Passwords passwords ->
                formatLine(
                        "passwords",
                        List.of(
                                digest(passwords.users()),
                                passwords.realm(),
                                passwords.userHeader(),
                                PasswordChecker.costMicros(passwords.users())));
            case RouteRule.ForwardAuth auth ->
                formatLine("auth", fields(auth, Optional.ofNullable(services.get(auth.service()))));
            case RouteRule.StripPrefix(List<String> prefixes) -> formatLine("strip", prefixes);
            case RouteRule.RequestHeader(String name, String value) ->
                formatLine("request_header", List.of(name, value));
            case RouteRule.ResponseHeader(String name, String value) ->
                formatLine("response_header", List.of(name, value));
            case RouteRule.Maintenance(String message) -> formatLine("maintenance", List.of(message));
            case RouteRule.AddPrefix(String prefix) -> formatLine("add_prefix", List.of(prefix));
            case RouteRule.Cors cors -> formatLine("cors", fields(cors));
            case RouteRule.Exclude(List<String> hosts, List<String> paths) ->
                formatLine(
                        "exclude",
                        Stream.concat(hosts.stream(), paths.stream().map(Route::pathKey))
                                .toList());
            case RouteRule.ReplacePrefix(String prefix, String repeated, boolean needsBoundary, String replacement) ->
                formatLine("replace_prefix", List.of(prefix, repeated, needsBoundary, replacement));
            case RouteRule.Compress _, RouteRule.BackendTls _, RouteRule.PlainHttp _ -> "";
        };
    }

    /// Returns the fields of a serialized forward authentication rule: backend, `Host` header, path and header
    /// names.
    private static List<String> fields(RouteRule.ForwardAuth auth, Optional<Id<Service>> service) {
        // Tomcat and Django refuse a host name with an underscore.
        String host = auth.service().replaceAll("[^A-Za-z0-9]", "-");
        List<String> fields = new ArrayList<>();
        fields.add(service.map(id -> Sites.target(id, auth.port())).orElse("none"));
        fields.add(host + ":" + auth.port());
        fields.add(auth.path());
        auth.headers().forEach(name -> fields.add(name.toLowerCase(Locale.ROOT)));
        return fields;
    }

    /// Returns the fields of a serialized CORS rule, in the order that `routes.lua` expects.
    private static List<String> fields(RouteRule.Cors cors) {
        List<String> fields = new ArrayList<>(List.of(cors.methods(), cors.headers(), cors.exposed()));
        fields.add(cors.allowsCredentials() ? "true" : "");
        fields.add(Integer.toString(cors.maxAgeSeconds()));
        fields.addAll(cors.origins());
        return fields;
    }

    /// Joins a rule's kind and URL-encoded fields with commas.
    private static String formatLine(String kind, List<?> fields) {
        return fields.stream()
                .map(field -> "," + URLEncoder.encode(field.toString(), UTF_8).replace("+", "%20"))
                .collect(Collectors.joining("", kind, ""));
    }

    /// Returns whether a serialized rule restricts access: an IP allowlist, passwords or forward authentication.
    static boolean isGuard(String line) {
        return Stream.of("allow,", "passwords,", "auth,").anyMatch(line::startsWith);
    }

    /// Returns a hash of the lines as 32 hex digits, for use as an ID.
    static String digest(List<String> lines) {
        return Hashes.hex(String.join("\n", lines)).substring(0, 32);
    }

    /// Returns the ID of this rule list in HAProxy's maps, as `DIGEST-LINE_COUNT`.
    private String id() {
        return digest(lines) + "-" + lines.size();
    }

    /// Returns the suffix that attaches a route's rules to the backend name in HAProxy's `routes.map`. The suffix
    /// has the rules' ID and the flags; empty if there are no rules or flags.
    ///
    /// A single map entry holds the backend and the rules, so a route and the route's access checks change
    /// atomically.
    String suffix() {
        String flags =
                (allowsPlainHttp ? ":plain" : "") + (allowsTunnels ? ":tunnels" : "") + (compresses ? ":gzip" : "");
        return lines.isEmpty() && flags.isEmpty() ? "" : ":" + id() + flags;
    }

    /// Adds each line to the entries of `rules.map`, under the key `ID.POSITION`.
    void addTo(Map<String, String> rules) {
        String id = lines.isEmpty() ? "" : id();
        for (int at = 0; at < lines.size(); at++) {
            rules.put(id + "." + (at + 1), lines.get(at));
        }
    }
}
