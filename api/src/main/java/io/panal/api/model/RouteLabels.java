package io.panal.api.model;

import io.panal.api.reason.LabelText;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import io.panal.api.text.Durations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/// Defines the value types of the `io.panal.https*` labels, and builds a service's routes from the parsed values.
record RouteLabels(Settings settings) {
    /// Parses a label value that lists routes, such as `shop.example.com:8080`.
    static final ValueType<List<Route>> ROUTES = new ValueType<>(
            "names with ports", "shop.example.com:8080", "[^:,]+:[0-9]+\\s*(,[^:,]+:[0-9]+\\s*)*", Route::parse);
    /// Parses a label value that lists IP addresses or CIDR networks.
    static final ValueType<List<String>> NETWORKS =
            new ValueType<>("a network", "192.0.2.0/24", "[0-9A-Fa-f.:/]+", RouteRule.Allow::normalizeNetwork).list();
    /// Parses a label value that lists host names.
    static final ValueType<List<String>> HOSTS = ValueType.text(
                    LabelText.VALUE_HOST.format(), "www.example.com", "[\\w*.-]+")
            .list();
    /// Parses a label value that lists wildcard names.
    static final ValueType<List<String>> WILDCARDS = ValueType.text(
                    LabelText.VALUE_WILDCARD.format(), "*.example.com", "\\*\\.[a-z0-9-]+\\.[a-z0-9.-]+")
            .map(name -> {
                Route.requireHost(name);
                return name;
            })
            .list();
    /// Parses a label value that lists HTTP header names.
    static final ValueType<List<String>> HEADER_NAMES = ValueType.text(
                    LabelText.VALUE_HEADER.format(), "X-User", "[\\w.-]+")
            .list();
    /// Validates a label value as an HTTP header value: one line of printable ASCII.
    static final ValueType<String> HEADER = ValueType.text(LabelText.VALUE_LINE.format(), "no-store", "[ -~]*");
    /// Parses a label value such as `20/s` into a rate limit rule.
    static final ValueType<RouteRule> RATE =
            ValueType.of(LabelText.VALUE_RATE.format(), "20/s", "[1-9][0-9]{0,8}/[0-9]*[smh]", RouteLabels::parseRate);
    /// Parses a label value of the form `SERVICE:PORT/PATH` into a forward-auth rule.
    static final ValueType<RouteRule.ForwardAuth> AUTH = new ValueType<>(
            "SERVICE:PORT/PATH",
            "login:4180/",
            "(http://)?[\\w-]+(:[0-9]+)?(/.*)?",
            address -> RouteRule.ForwardAuth.parse(address, List.of()));
    /// Validates a label value as an email address.
    static final ValueType<String> EMAIL =
            ValueType.text(LabelText.VALUE_EMAIL.format(), "ana@example.com", "[\\w.+'-]+@[A-Za-z0-9.-]+");
    /// Validates a label value as the HTTPS URL of an ACME directory.
    static final ValueType<String> DIRECTORY = ValueType.text(
            LabelText.VALUE_DIRECTORY.format(),
            HttpsSettings.LETS_ENCRYPT,
            "https://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+\\])(:[0-9]{1,5})?(/[\\w./~=?&-]*)?");

    /// Builds the routes that a service's labels request. If `io.panal.https` is set, all Traefik labels are
    /// ignored.
    ///
    /// The routes have no passwords yet, and the name of the auth service is still unresolved.
    RouteClaim buildClaim(Map<String, String> labels) {
        String key = Label.HTTPS.key();
        if (!labels.containsKey(key)) {
            return TraefikLabels.parseClaim(labels);
        }
        Optional<List<Route>> routes =
                settings.find(Label.HTTPS).flatMap(named -> settings.tryParse(key, () -> buildRoutes(named, labels)));
        return settings.firstErrorWithPrefix(key)
                .map(error -> RouteClaim.NONE.withRejection(error.message()))
                .orElseGet(() -> new RouteClaim(routes.orElseThrow(), false, "", List.of()));
    }

    /// Adds the rules from the other labels to the declared routes, and appends the redirect routes.
    private List<Route> buildRoutes(List<Route> declared, Map<String, String> labels) {
        String redirects = Label.HTTPS_REDIRECT_FROM.key();
        List<String> hosts = settings.find(Label.HTTPS_REDIRECT_FROM).orElse(List.of());
        long weight = Route.totalLength(labels.entrySet().stream()
                .filter(label -> label.getKey().startsWith(Label.HTTPS + ".") && !redirects.equals(label.getKey())));
        Route.validateTotalRuleSize((declared.size() + hosts.size()) * weight);
        // Response headers come first, so that rejections have the headers too.
        List<RouteRule> leadingRules = headerRules(Label.HTTPS_RESPONSE_HEADER, RouteRule.ResponseHeader::new);
        settings.find(Label.HTTPS_ALLOW).ifPresent(leadingRules::add);
        settings.find(Label.HTTPS_RATE_LIMIT).ifPresent(leadingRules::add);
        List<String> copied = settings.find(Label.HTTPS_AUTH_HEADERS).orElse(List.of());
        Optional<RouteRule> auth = settings.find(Label.HTTPS_AUTH)
                .flatMap(authRule -> settings.tryParse(
                        Label.HTTPS_AUTH_HEADERS.key(),
                        () -> new RouteRule.ForwardAuth(authRule.service(), authRule.port(), authRule.path(), copied)));
        List<RouteRule> trailingRules = headerRules(Label.HTTPS_REQUEST_HEADER, RouteRule.RequestHeader::new);
        if (settings.value(Label.HTTPS_COMPRESS)) {
            trailingRules.add(new RouteRule.Compress());
        }
        List<Route> routes = declared.stream()
                .map(route -> withRules(route, leadingRules, auth, trailingRules))
                .toList();
        return hosts.isEmpty()
                ? routes
                : settings.tryParse(redirects, () -> withRedirects(routes, leadingRules, hosts))
                        .orElse(routes);
    }

    /// Returns the route with the proxy rules in execution order: leading rules, basic auth, forward auth, prefix
    /// stripping and trailing rules.
    private Route withRules(
            Route route, List<RouteRule> leadingRules, Optional<RouteRule> auth, List<RouteRule> trailingRules) {
        List<RouteRule> rules = new ArrayList<>(leadingRules);
        if (settings.find(Label.HTTPS_USERS).isPresent()) {
            rules.add(new RouteRule.Passwords(List.of(), route.host(), ""));
        }
        auth.ifPresent(rules::add);
        if (settings.value(Label.HTTPS_STRIP_PREFIX) && !route.path().isEmpty()) {
            rules.add(new RouteRule.StripPrefix(List.of(route.plainPath())));
        }
        rules.addAll(trailingRules);
        return route.withRules(rules);
    }

    /// Returns the routes plus one route for each of `hosts`, which redirects to the first route's host with
    /// status 308.
    private static List<Route> withRedirects(List<Route> routes, List<RouteRule> leadingRules, List<String> hosts) {
        List<RouteRule> rules = new ArrayList<>(leadingRules);
        rules.add(new RouteRule.Redirect(routes.getFirst().host(), 308));
        List<Route> all = new ArrayList<>(routes);
        for (String host : hosts) {
            if (host.equalsIgnoreCase(routes.getFirst().host())) {
                throw new IllegalArgumentException(LabelText.REDIRECTS_TO_ITSELF.format(host));
            }
            all.add(Route.fromUserInput(host, "", routes.getFirst().port()).withRules(rules));
        }
        return Route.distinct(all);
    }

    /// Parses `20/s` or `100/5m` into a token bucket rule; empty if the period is invalid.
    private static Optional<RouteRule> parseRate(String text) {
        String[] parts = text.split("/", 2);
        int requests = Integer.parseInt(parts[0]);
        return Durations.parse((parts[1].length() == 1 ? "1" : "") + parts[1])
                .map(period -> new RouteRule.RateLimit(period.dividedBy(requests), requests));
    }

    /// Creates a proxy rule from the header name and value of each label in a family such as
    /// `io.panal.https.request-header.NAME`.
    private List<RouteRule> headerRules(Setting<String> setting, BiFunction<String, String, RouteRule> rule) {
        List<RouteRule> rules = new ArrayList<>();
        settings.byName(setting)
                .forEach((name, value) -> settings.tryParse(setting.keyFor(name), () -> rule.apply(name, value))
                        .ifPresent(rules::add));
        return rules;
    }
}
