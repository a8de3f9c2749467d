package io.panal.core.model;

import io.panal.core.codec.Codec;
import io.panal.core.codec.Release;
import io.panal.core.codec.Since;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What Traefik's own configuration says about routes. It has hashes of passwords and tokens, so it is stored in
/// the secret that [Label#HTTPS_TRAEFIK_FILES] names. All names but paths are in lower case.
///
/// @param middlewares those of the files as `NAME@file`, and those in the labels of Traefik's service. They call
///     auth services by their full names
/// @param routers the routers of the files. One without a target is not served, but may guard a part of a route
/// @param tlsOptions the keys in each set of TLS options
/// @param users the users in each `usersFile`, with commas, by its path
/// @param entryPoints empty if the static configuration is not known
/// @param constraints Traefik's expression for the services that it serves; empty for all
/// @param targets the full name of the swarm's service to which a router leads, by the router's name
public record TraefikFiles(
        Map<String, TraefikMiddleware> middlewares,
        Map<String, RouteClaim.Router> routers,
        Map<String, List<String>> tlsOptions,
        Map<String, String> users,
        Map<String, EntryPoint> entryPoints,
        String constraints,
        boolean exposesByDefault,
        @Since("0.3.1") Map<String, String> targets) {
    public static final TraefikFiles NONE =
            new TraefikFiles(Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), "", false, Map.of());

    /// The first release that reads the secret.
    public static final String RELEASE = "0.3.0";

    public static final String PROVIDER = "@file";

    private static final Pattern CONSTRAINT =
            Pattern.compile("\\s*(!?)Label\\(\\s*[`\"]([^`\"]+)[`\"]\\s*,\\s*[`\"]([^`\"]*)[`\"]\\s*\\)\\s*");

    /// Matches the customary names of constraint labels. Another label may be a guard with a typing error.
    private static final Pattern CONSTRAINT_NAME = Pattern.compile("(?i)traefik\\.(constraint[\\w.-]*|tags?)");
    /// Matches the values of constraint labels that suggest a Traefik for a private network.
    private static final Pattern PRIVATE_VALUE =
            Pattern.compile("(?i)priv|intern(?!et)|intra|vpn|admin|(?<![a-z])(lan|local|int|office|false)(?![a-z])");

    /// @param port the port at which all addresses of a node lead to it; 0 for none
    /// @param takesAll whether the routers that name no entry point are on it
    /// @param redirects whether it sends all clients to another one
    public record EntryPoint(
            int port, boolean takesAll, boolean redirects, List<String> middlewares, String tlsOptions) {}

    /// @param data the content of the secret, in base 64
    static Optional<TraefikFiles> parse(String data) {
        try {
            return Optional.of(Codec.JSON.read(Base64.getDecoder().decode(data), TraefikFiles.class));
        } catch (Codec.Malformed | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public String secretData() {
        return Base64.getEncoder().encodeToString(Codec.JSON.write(this));
    }

    public boolean hasEntryPoints() {
        return !entryPoints.isEmpty();
    }

    /// The ports at which the middlewares ask a service.
    public Stream<Integer> authPorts(String service) {
        return middlewares.values().stream()
                .flatMap(middleware -> middleware.authService().stream())
                .filter(auth -> auth.service().equals(service))
                .map(RouteRule.ForwardAuth::port);
    }

    /// Returns the routers that lead to a service.
    public List<RouteClaim.Router> routersOf(String service) {
        return targets.entrySet().stream()
                .filter(target -> target.getValue().equals(service))
                .flatMap(target -> Stream.ofNullable(routers.get(target.getKey())))
                .toList();
    }

    /// Returns the oldest release that reads all of this configuration.
    public String neededRelease() {
        boolean hasExtendedName = routers.values().stream()
                .flatMap(router -> router.routes().stream())
                .anyMatch(Route::hasExtendedName);
        return Release.neededBy(this).orElse(hasExtendedName ? Route.EXTENDED_RELEASE : RELEASE);
    }

    /// Returns a warning for a constraint label that counts as public although nobody has said so.
    public Optional<String> constraintWarning(ServiceSpec spec, HttpsSettings settings) {
        return unconfirmedConstraints(spec, settings)
                .findFirst()
                .map(label ->
                        "the label %s counts as public: if it chose a private Traefik, name the public values with --traefik-constraint-labels"
                                .formatted(Route.quoteForMessage(label.toString())));
    }

    private Stream<Map.Entry<String, String>> unconfirmedConstraints(ServiceSpec spec, HttpsSettings settings) {
        return hasEntryPoints()
                ? Stream.empty()
                : TraefikLabels.constraintLabels(spec.labels()).stream()
                        .filter(label -> settings.traefikConstraintLabels().stream()
                                .noneMatch(label.getValue().strip()::equalsIgnoreCase));
    }

    /// Why Traefik may have passed over a service.
    public Optional<String> exclusionReason(ServiceSpec spec, HttpsSettings settings) {
        Map<String, String> labels = spec.labels();
        if (!TraefikLabels.isEnabled(labels)
                && (!exposesByDefault || labels.keySet().stream().anyMatch(TraefikLabels.ENABLE::equalsIgnoreCase))) {
            return Optional.of(
                    "the label traefik.enable=true is missing; traefik.enable=false says that this is meant");
        }
        if (!hasEntryPoints()) {
            return unconfirmedConstraints(spec, settings)
                    .filter(label -> !settings.traefikConstraintLabels().contains("*")
                            || !CONSTRAINT_NAME.matcher(label.getKey()).matches()
                            || PRIVATE_VALUE.matcher(label.toString()).find())
                    .findFirst()
                    .map(label ->
                            "the label %s may choose a private Traefik: if everybody may reach the service, name the label's value with --traefik-constraint-labels"
                                    .formatted(Route.quoteForMessage(label.getKey())));
        }
        if (constraints.isEmpty()) {
            return Optional.empty();
        }
        boolean matchesAny = false;
        for (String alternative : constraints.split("\\|\\|", -1)) {
            boolean matchesAll = true;
            for (String term : alternative.split("&&", -1)) {
                Matcher parts = CONSTRAINT.matcher(term);
                if (!parts.matches()) {
                    return Optional.of("Panal does not understand Traefik's constraints " + Route.quoteForMessage(constraints));
                }
                matchesAll &=
                        parts.group(1).isEmpty() == parts.group(3).equals(labels.getOrDefault(parts.group(2), ""));
            }
            matchesAny |= matchesAll;
        }
        return matchesAny
                ? Optional.empty()
                : Optional.of("Traefik serves only the services with " + Route.quoteForMessage(constraints));
    }

    @Override
    public String toString() {
        return "%d middlewares and %d entry points".formatted(middlewares.size(), entryPoints.size());
    }
}
