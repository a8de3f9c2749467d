package io.panal.core.model;

import io.panal.core.codec.Codec;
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
/// @param routers routers that Panal does not serve, and that may guard a part of a route
/// @param tlsOptions the keys in each set of TLS options
/// @param users the users in each `usersFile`, with commas, by its path
/// @param entryPoints empty if the static configuration is not known
/// @param constraints Traefik's expression for the services that it serves; empty for all
public record TraefikFiles(
        Map<String, TraefikMiddleware> middlewares,
        Map<String, RouteClaim.Router> routers,
        Map<String, List<String>> tlsOptions,
        Map<String, String> users,
        Map<String, EntryPoint> entryPoints,
        String constraints,
        boolean exposesByDefault) {
    public static final TraefikFiles NONE =
            new TraefikFiles(Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), "", false);

    /// The first release that reads the secret.
    public static final String RELEASE = "0.3.0";

    public static final String PROVIDER = "@file";

    private static final Pattern CONSTRAINT =
            Pattern.compile("\\s*(!?)Label\\(\\s*[`\"]([^`\"]+)[`\"]\\s*,\\s*[`\"]([^`\"]*)[`\"]\\s*\\)\\s*");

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

    public boolean knowsEntryPoints() {
        return !entryPoints.isEmpty();
    }

    /// The ports at which the middlewares ask a service.
    public Stream<Integer> authPorts(String service) {
        return middlewares.values().stream()
                .flatMap(middleware -> middleware.authService().stream())
                .filter(auth -> auth.service().equals(service))
                .map(RouteRule.ForwardAuth::port);
    }

    /// Why Traefik may have passed over a service.
    public Optional<String> exclusion(ServiceSpec spec) {
        Map<String, String> labels = spec.labels();
        if (!TraefikLabels.isEnabled(labels)
                && (!exposesByDefault || labels.keySet().stream().anyMatch(TraefikLabels.ENABLE::equalsIgnoreCase))) {
            return Optional.of(
                    "the label traefik.enable=true is missing; traefik.enable=false says that this is meant");
        }
        if (!knowsEntryPoints()) {
            return TraefikLabels.marker(labels);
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
                    return Optional.of("Panal does not understand Traefik's constraints " + Route.quoted(constraints));
                }
                matchesAll &=
                        parts.group(1).isEmpty() == parts.group(3).equals(labels.getOrDefault(parts.group(2), ""));
            }
            matchesAny |= matchesAll;
        }
        return matchesAny
                ? Optional.empty()
                : Optional.of("Traefik serves only the services with " + Route.quoted(constraints));
    }

    @Override
    public String toString() {
        return "%d middlewares and %d entry points".formatted(middlewares.size(), entryPoints.size());
    }
}
