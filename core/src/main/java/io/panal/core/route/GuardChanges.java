package io.panal.core.route;

import io.panal.core.model.Condition;
import io.panal.core.model.Node;
import io.panal.core.model.Route;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.TraefikMiddleware;
import io.panal.core.store.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Names the nodes that a change of guards does not reach.
public final class GuardChanges {
    /// Begins the warning. The Engine API gives warnings no kind.
    public static final String WARNING = "the new guards do not reach ";

    private GuardChanges() {}

    /// @param view the state before the change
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
                : Optional.of(WARNING + String.join(", ", lacking)
                        + " now: a node that still runs keeps the previous ones, so repair it or keep clients from it");
    }

    /// @param middlewares the middlewares that the service defines, which may guard other services
    private record Guards(List<Route> routes, Map<String, TraefikMiddleware> middlewares) {
        static final Guards NONE = new Guards(List.of(), Map.of());
    }

    private static Guards guards(ServiceSpec spec, View view) {
        return new Guards(
                Routes.resolve(spec, view).routes().stream()
                        .filter(Route::isGuarded)
                        .toList(),
                view.httpsSettings().readsTraefikLabels() ? TraefikMiddleware.allOf(spec.labels()) : Map.of());
    }

    private static boolean missesChanges(Node node) {
        return node.status().state() == Node.State.READY
                ? node.conditions().stream()
                        .anyMatch(condition -> condition.kind() == Condition.Kind.ROUTES
                                && condition.subject().isEmpty())
                : !node.status().hasReason(Node.Reason.LEFT);
    }
}
