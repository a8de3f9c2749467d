package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.model.Route;
import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Settings;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Lets the services of one deployment swap HTTPS host names.
///
/// Two services can never have the same host name at once, so each service first moves to an unused temporary
/// name.
final class RouteExchange {
    private RouteExchange() {}

    /// Finds the service updates that give up an HTTPS host name needed by another service of the deployment.
    /// Returns none if two services request the same name.
    static List<DeploymentStep.Update> findHolders(List<DeploymentStep> steps) {
        Set<String> desired = new HashSet<>();
        if (!steps.stream().flatMap(step -> routeKeys(step.spec()).stream()).allMatch(desired::add)) {
            return List.of();
        }
        return steps.stream()
                .filter(DeploymentStep.Update.class::isInstance)
                .map(DeploymentStep.Update.class::cast)
                .filter(update -> update.service().labels().containsKey(Label.HTTPS.key()))
                .filter(update -> routeKeys(update.service().spec()).stream()
                        .anyMatch(key -> desired.contains(key)
                                && !routeKeys(update.spec()).contains(key)))
                .toList();
    }

    /// Returns the host and path combinations that a service spec's labels request as HTTPS routes. Each
    /// combination can belong to only one service.
    private static List<String> routeKeys(ServiceSpecView spec) {
        return routes(spec).stream()
                .flatMap(route -> route.keys().stream())
                .distinct()
                .toList();
    }

    /// Parses the HTTPS proxy routes that a service spec's labels request.
    private static List<Route> routes(ServiceSpecView spec) {
        return Settings.ofService(spec.labels()).routeClaim().routes();
    }

    /// Swaps HTTPS host names between services through temporary names, and changes nothing else.
    ///
    /// The real update follows separately, so that a rollback returns to the previous tasks under the new names.
    ///
    /// @return the same steps, based on the services' new versions
    static List<DeploymentStep.Update> exchange(
            List<DeploymentStep.Update> holders, EngineClient engine, StepOutcome.RequestContext deployment)
            throws IOException {
        List<DeploymentStep.Update> released = new ArrayList<>();
        for (DeploymentStep.Update update : holders) {
            released.add(relabel(update, labelsWithPlaceholder(update), engine, deployment));
        }
        List<DeploymentStep.Update> renamed = new ArrayList<>();
        for (DeploymentStep.Update update : released) {
            Map<String, String> labels = new TreeMap<>(update.spec().labels());
            labels.keySet().removeIf(label -> !movesWithRoutes(label));
            update.service().labels().forEach((label, value) -> {
                if (!movesWithRoutes(label)) {
                    labels.put(label, value);
                }
            });
            renamed.add(relabel(update, labels, engine, deployment));
        }
        return renamed;
    }

    /// Returns a service's present labels with a temporary host name. That route lets the service keep the running
    /// tasks, the guards and the scaling.
    static Map<String, String> labelsWithPlaceholder(DeploymentStep.Update update) {
        int port = routes(update.service().spec()).getFirst().port();
        Map<String, String> labels = new TreeMap<>(update.service().labels());
        labels.put(
                Label.HTTPS.key(),
                "%s.exchange.test:%d".formatted(update.service().id(), port));
        return labels;
    }

    /// Returns whether a service label must be updated in the same step as the service's HTTPS host names, when
    /// services swap names. True for HTTPS labels, because access restrictions belong to a host name, and for
    /// autoscaling labels, because autoscaling may need a route.
    private static boolean movesWithRoutes(String label) {
        return label.startsWith(Label.HTTPS.key()) || label.startsWith(ScalePolicy.PREFIX);
    }

    /// Replaces only a service's labels in the swarm, and returns the update step based on the service's new
    /// version.
    private static DeploymentStep.Update relabel(
            DeploymentStep.Update update,
            Map<String, String> labels,
            EngineClient engine,
            StepOutcome.RequestContext deployment)
            throws IOException {
        String id = update.service().id();
        RequestPath path = deployment.addOrigin(RequestPath.of(Operation.SERVICE_UPDATE, id));
        path.with("version", Long.toString(update.service().version()));
        engine.post(path, update.service().spec().copy().put("Labels", labels).map());
        return new DeploymentStep.Update(
                new ServiceView(engine.get(Operation.SERVICE_INSPECT, id)),
                update.spec(),
                update.previous(),
                update.desired());
    }
}
