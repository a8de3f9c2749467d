package io.panal.api.model;

import io.panal.api.codec.Codec;
import io.panal.api.reason.TraefikText;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The routing settings imported from Traefik's configuration files.
///
/// The settings contain password hashes and tokens, and so are stored in the secret that
/// [Label#HTTPS_TRAEFIK_FILES] names. All names except paths are in lower case.
///
/// @param middlewares the middlewares from the files, as `NAME@file`, and from the labels of Traefik's service.
///     Auth services appear by full name
/// @param routers the routers from the files. A router without a target is not served, but may protect a part of a
///     route
/// @param tlsOptions the keys in each set of TLS options
/// @param users the comma-separated users of each `usersFile`, by path
/// @param entryPoints the entry points by name; empty if the static configuration is unknown
/// @param constraints Traefik's expression that selects the services to serve; empty for all
/// @param targets the full name of the swarm service to which each router forwards, by router name
public record TraefikFiles(
        Map<String, TraefikMiddleware> middlewares,
        Map<String, RouteClaim.Router> routers,
        Map<String, List<String>> tlsOptions,
        Map<String, String> users,
        Map<String, EntryPoint> entryPoints,
        String constraints,
        boolean exposesByDefault,
        Map<String, String> targets) {
    /// The value for a swarm that has imported no Traefik configuration.
    public static final TraefikFiles NONE =
            new TraefikFiles(Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), "", false, Map.of());

    /// The suffix of names that are defined in Traefik's configuration files, as in `auth@file`.
    public static final String PROVIDER = "@file";

    /// Matches one optionally negated `Label(key, value)` term of Traefik's `constraints` expression.
    private static final Pattern CONSTRAINT =
            Pattern.compile("\\s*(!?)Label\\(\\s*[`\"]([^`\"]+)[`\"]\\s*,\\s*[`\"]([^`\"]*)[`\"]\\s*\\)\\s*");

    /// Matches the customary names of the labels that select a Traefik instance, such as
    /// `traefik.constraint-label`. Any other unknown label may be a misspelled access restriction.
    private static final Pattern CONSTRAINT_NAME = Pattern.compile("(?i)traefik\\.(constraint[\\w.-]*|tags?)");
    /// Matches words such as `internal` or `vpn` in Traefik constraint labels, which suggest that a service is not
    /// meant to be public.
    private static final Pattern PRIVATE_VALUE =
            Pattern.compile("(?i)priv|intern(?!et)|intra|vpn|admin|(?<![a-z])(lan|local|int|office|false)(?![a-z])");

    /// An entry point (a listener) from Traefik's static configuration.
    ///
    /// @param port the port at which the entry point is reachable on all addresses of a node; 0 for none
    /// @param takesAll whether routers that name no entry point use this entry point
    /// @param redirects whether all clients are redirected to another entry point
    public record EntryPoint(
            int port, boolean takesAll, boolean redirects, List<String> middlewares, String tlsOptions) {}

    /// Deserializes the imported configuration; empty if the data is malformed.
    ///
    /// @param data the content of the secret, in Base64
    static Optional<TraefikFiles> parse(String data) {
        try {
            return Optional.of(Codec.JSON.read(Base64.getDecoder().decode(data), TraefikFiles.class));
        } catch (Codec.Malformed | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Serializes the configuration as Base64-encoded JSON, for storage in a secret.
    public String secretData() {
        return Base64.getEncoder().encodeToString(Codec.JSON.write(this));
    }

    /// Returns whether Traefik's static configuration, which defines the entry points, was imported.
    public boolean hasEntryPoints() {
        return !entryPoints.isEmpty();
    }

    /// Returns the ports on which forward-auth middlewares call the named service.
    public Stream<Integer> authPorts(String service) {
        return middlewares.values().stream()
                .flatMap(middleware -> middleware.authService().stream())
                .filter(auth -> auth.service().equals(service))
                .map(RouteRule.ForwardAuth::port);
    }

    /// Returns the routers from Traefik's files that forward to the swarm service with the given full name.
    public List<RouteClaim.Router> routersOf(String service) {
        return targets.entrySet().stream()
                .filter(target -> target.getValue().equals(service))
                .flatMap(target -> Stream.ofNullable(routers.get(target.getKey())))
                .toList();
    }

    /// Warns that Panal treats a service as public, although the service's constraint label may have selected a
    /// private Traefik instance. Applies to label values that `--traefik-constraint-labels` does not list.
    public Optional<String> constraintWarning(ServiceSpec spec, HttpsSettings settings) {
        return unconfirmedConstraints(spec, settings)
                .findFirst()
                .map(label -> TraefikText.LABEL_COUNTS_AS_PUBLIC.format(Route.quoteForMessage(label.toString())));
    }

    /// Returns the labels that may restrict a service to a non-public Traefik instance: the constraint labels
    /// whose values the settings do not list as public. Returns none if Traefik's static configuration is known.
    private Stream<Map.Entry<String, String>> unconfirmedConstraints(ServiceSpec spec, HttpsSettings settings) {
        return hasEntryPoints()
                ? Stream.empty()
                : TraefikLabels.constraintLabels(spec.labels()).stream()
                        .filter(label -> settings.traefikConstraintLabels().stream()
                                .noneMatch(label.getValue().strip()::equalsIgnoreCase));
    }

    /// Returns why a service's Traefik labels may not be meant for public access; empty if a public Traefik would
    /// serve the service. Reasons include a missing `traefik.enable`, unmatched constraints, and a label that may
    /// select a private Traefik instance.
    public Optional<String> exclusionReason(ServiceSpec spec, HttpsSettings settings) {
        Map<String, String> labels = spec.labels();
        if (!TraefikLabels.isEnabled(labels)
                && (!exposesByDefault || labels.keySet().stream().anyMatch(TraefikLabels.ENABLE::equalsIgnoreCase))) {
            return Optional.of(TraefikText.TRAEFIK_NOT_ENABLED.format());
        }
        if (!hasEntryPoints()) {
            return unconfirmedConstraints(spec, settings)
                    .filter(label -> !settings.traefikConstraintLabels().contains("*")
                            || !CONSTRAINT_NAME.matcher(label.getKey()).matches()
                            || PRIVATE_VALUE.matcher(label.toString()).find())
                    .findFirst()
                    .map(label -> TraefikText.LABEL_MAY_BE_PRIVATE.format(Route.quoteForMessage(label.getKey())));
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
                    return Optional.of(
                            TraefikText.UNKNOWN_TRAEFIK_CONSTRAINTS.format(Route.quoteForMessage(constraints)));
                }
                matchesAll &=
                        parts.group(1).isEmpty() == parts.group(3).equals(labels.getOrDefault(parts.group(2), ""));
            }
            matchesAny |= matchesAll;
        }
        return matchesAny
                ? Optional.empty()
                : Optional.of(TraefikText.TRAEFIK_CONSTRAINTS_UNMET.format(Route.quoteForMessage(constraints)));
    }

    @Override
    public String toString() {
        return "%d middlewares and %d entry points".formatted(middlewares.size(), entryPoints.size());
    }
}
