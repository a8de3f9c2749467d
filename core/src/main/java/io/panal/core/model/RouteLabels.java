package io.panal.core.model;

import io.panal.core.text.Booleans;
import io.panal.core.text.Durations;
import io.panal.core.text.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads Panal's own labels of a service's routes. Methods throw `IllegalArgumentException` with a message for the
/// user.
record RouteLabels(Map<String, String> labels) {
    static final String PREFIX = Route.LABEL + ".";
    static final String AUTH = PREFIX + "auth";

    private static final List<String> NAMES = Label.below(PREFIX);
    private static final Pattern RATE = Pattern.compile("([1-9][0-9]{0,8})/([0-9]*+)([smh])");

    /// Their passwords are still missing, and their auth service has its name as it is written.
    List<Route> routes() {
        labels.keySet().stream().filter(label -> label.startsWith(PREFIX)).forEach(this::requireKnown);
        List<Route> named = read(Route.LABEL, Route::parse).orElse(List.of());
        if (named.isEmpty()) {
            return named;
        }
        int count = named.size()
                + Route.list(labels.getOrDefault(PREFIX + "redirect-from", "")).size();
        Route.requireWeight(count
                * Route.weight(labels.entrySet().stream()
                        .filter(label -> label.getKey().startsWith(PREFIX)
                                && !label.getKey().endsWith("redirect-from"))));
        // First, so that refusals have the headers too.
        List<RouteRule> first = new ArrayList<>(headers("response-header.", RouteRule.ResponseHeader::new));
        read(PREFIX + "allow", text -> new RouteRule.Allow(Route.list(text))).ifPresent(first::add);
        read(PREFIX + "rate-limit", RouteLabels::rate).ifPresent(first::add);
        List<Route> routes = named.stream()
                .map(route -> route.withRules(rules(first, route)))
                .toList();
        return read(PREFIX + "redirect-from", text -> withRedirects(routes, first, Route.list(text)))
                .orElse(routes);
    }

    private void requireKnown(String label) {
        String name = label.substring(PREFIX.length());
        if (!NAMES.contains(name.replaceFirst("(?s)-header\\..*", "-header.NAME"))) {
            throw new IllegalArgumentException("label %s is not known: those below %s are %s"
                    .formatted(Printable.line(label, 200), Route.LABEL, String.join(", ", NAMES)));
        }
        String needed = name.equals("auth.headers") ? AUTH : Route.LABEL;
        // A certificate also serves the routes of Traefik's labels.
        if (!labels.containsKey(needed) && !label.equals(Route.CERTIFICATE)) {
            throw new IllegalArgumentException(
                    "the label %s needs the label %s".formatted(Printable.line(label, 200), needed));
        }
    }

    private List<RouteRule> rules(List<RouteRule> first, Route route) {
        List<RouteRule> rules = new ArrayList<>(first);
        if (labels.containsKey(Route.USERS)) {
            rules.add(new RouteRule.Passwords(List.of(), route.host(), ""));
        }
        List<String> copied = Route.list(labels.getOrDefault(AUTH + ".headers", ""));
        read(AUTH, address -> RouteRule.ForwardAuth.parse(address, copied)).ifPresent(rules::add);
        if (isOn("strip-prefix") && !route.path().isEmpty()) {
            rules.add(new RouteRule.StripPrefix(List.of(route.plainPath())));
        }
        rules.addAll(headers("request-header.", RouteRule.RequestHeader::new));
        if (isOn("compress")) {
            rules.add(new RouteRule.Compress());
        }
        return rules;
    }

    private static List<Route> withRedirects(List<Route> routes, List<RouteRule> first, List<String> hosts) {
        List<RouteRule> rules = new ArrayList<>(first);
        rules.add(new RouteRule.Redirect(routes.getFirst().host(), 308));
        List<Route> all = new ArrayList<>(routes);
        for (String host : hosts) {
            if (host.equalsIgnoreCase(routes.getFirst().host())) {
                throw new IllegalArgumentException("%s would redirect to itself".formatted(host));
            }
            all.add(Route.written(host, "", routes.getFirst().port()).withRules(rules));
        }
        return Route.distinct(all);
    }

    private static RouteRule rate(String text) {
        Matcher parts = RATE.matcher(text);
        Duration period = Optional.of(parts)
                .filter(Matcher::matches)
                .flatMap(_ -> Durations.parse((parts.group(2).isEmpty() ? "1" : parts.group(2)) + parts.group(3)))
                .orElseThrow(() -> new IllegalArgumentException(
                        "%s is no rate such as 20/s or 100/5m".formatted(Route.quoted(text))));
        int requests = Integer.parseInt(parts.group(1));
        return new RouteRule.RateLimit(period.dividedBy(requests), requests);
    }

    private List<RouteRule> headers(String kind, BiFunction<String, String, RouteRule> rule) {
        String prefix = PREFIX + kind;
        return labels.keySet().stream()
                .filter(label -> label.startsWith(prefix))
                .sorted()
                .flatMap(label -> read(label, value -> rule.apply(label.substring(prefix.length()), value)).stream())
                .toList();
    }

    private boolean isOn(String name) {
        return read(
                        PREFIX + name,
                        text -> Booleans.parse(text)
                                .orElseThrow(() -> new IllegalArgumentException("write true or false")))
                .orElse(false);
    }

    private <T> Optional<T> read(String label, Function<String, T> parser) {
        try {
            return Optional.ofNullable(labels.get(label)).map(String::strip).map(parser);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(
                    "label %s: %s".formatted(Printable.line(label, 200), wrong.getMessage()), wrong);
        }
    }
}
