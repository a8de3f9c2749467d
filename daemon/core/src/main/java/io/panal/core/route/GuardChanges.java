package io.panal.core.route;

import io.panal.api.model.Condition;
import io.panal.api.model.Node;
import io.panal.api.model.Route;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.TraefikMiddleware;
import io.panal.api.reason.RouteCheckText;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Warns when a change of a route's guards (access restrictions) cannot reach every node's proxy.
public final class GuardChanges {
    private GuardChanges() {}

    /// Warns that a change of a route's access restrictions cannot reach some nodes, and names those nodes.
    /// Returns empty if `next` leaves the restrictions unchanged, or if all nodes get the change.
    ///
    /// @param view the cluster state before the change
    public static Optional<String> warning(ServiceSpec next, View view) {
        Optional<ServiceSpec> previous = view.serviceNamed(next.name()).map(Service::spec);
        if (guards(next, view).equals(previous.map(spec -> guards(spec, view)).orElse(Guards.NONE))) {
            return Optional.empty();
        }
        List<String> lacking = view.nodes().all().stream()
                .filter(GuardChanges::missesChanges)
                .map(Node::hostname)
                .sorted()
                .toList();
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(RouteCheckText.GUARDS_DO_NOT_REACH.format(String.join(", ", lacking)));
    }

    /// The access restrictions that a service spec defines, for comparison across an update.
    ///
    /// @param middlewares the Traefik middlewares that the service defines, which may protect other services
    private record Guards(List<Route> routes, Map<String, TraefikMiddleware> middlewares) {
        /// The value for a service without access restrictions or middlewares.
        static final Guards NONE = new Guards(List.of(), Map.of());
    }

    /// Collects a service's access restrictions: the protected routes, and the Traefik middlewares that the
    /// service defines.
    private static Guards guards(ServiceSpec spec, View view) {
        return new Guards(
                Routes.resolve(spec, view).routes().stream()
                        .filter(Route::isGuarded)
                        .toList(),
                view.httpsSettings().readsTraefikLabels() ? TraefikMiddleware.allOf(spec.labels()) : Map.of());
    }

    /// Returns whether a node may keep serving stale routes, being unreachable or having a faulty proxy.
    private static boolean missesChanges(Node node) {
        return node.status().state() == Node.State.READY
                ? node.conditions().stream()
                        .anyMatch(condition -> condition.kind() == Condition.Kind.ROUTES
                                && condition.subject().isEmpty())
                : !node.status().hasReason(Node.Reason.LEFT);
    }
}
