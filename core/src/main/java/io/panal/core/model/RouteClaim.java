package io.panal.core.model;

import java.util.List;
import java.util.Map;

/// The routes that a service's labels ask for.
///
/// @param isOfTraefik whether they come from Traefik's labels, which count only if [HttpsSettings] says so
/// @param problem why the labels give no routes; empty if they are understood
/// @param refused with a problem, the names in those of Traefik's rules that can be read; their ports mean nothing
public record RouteClaim(List<Route> routes, boolean isOfTraefik, String problem, List<Route> refused) {
    public static final RouteClaim NONE = new RouteClaim(List.of(), false, "", List.of());

    public RouteClaim {
        routes = List.copyOf(routes);
        refused = List.copyOf(refused);
    }

    /// Panal's own label replaces all of Traefik's.
    public static RouteClaim of(Map<String, String> labels) {
        String own = labels.get(Route.LABEL);
        if (own == null && !TraefikLabels.isEnabled(labels)) {
            return NONE;
        }
        try {
            return new RouteClaim(
                    own == null ? TraefikLabels.routes(labels) : Route.parse(own), own == null, "", List.of());
        } catch (IllegalArgumentException wrong) {
            return new RouteClaim(
                    List.of(),
                    own == null,
                    String.valueOf(wrong.getMessage()),
                    own == null ? TraefikLabels.named(labels) : List.of());
        }
    }

    /// What counts of it in a swarm with these settings.
    public RouteClaim under(HttpsSettings settings) {
        return isOfTraefik && !settings.readsTraefikLabels() ? NONE : this;
    }

    public List<String> hosts() {
        return routes.stream().map(Route::host).distinct().toList();
    }
}
