package io.panal.client.deploy;

import io.panal.api.model.StackSetting;
import io.panal.api.reason.EnvironmentText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.RouteView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The switch with which a stack's routes respond with a message instead of the services.
///
/// @param routes the stack's routes that the user may see
public record Maintenance(ClientSession session, StackSettings settings, List<RouteView> routes) {
    /// What visitors read unless the user gives a message.
    public static final String DEFAULT_MESSAGE = "This site is down for maintenance. Please come back later.";

    /// Fetches a stack's routes and its switch.
    ///
    /// @throws CommandFailure if the stack has no route, and is not in maintenance
    public static Maintenance read(ClientSession session, String stack) throws CommandFailure, IOException {
        EngineClient engine = session.engine();
        Set<String> services = StackPatch.listServices(engine, stack).stream()
                .map(ServiceView::name)
                .collect(Collectors.toSet());
        List<RouteView> routes = RouteView.listOf(engine.list(Operation.ROUTE_LIST)).stream()
                .filter(route ->
                        services.contains(route.service()) && !route.name().isEmpty())
                .toList();
        StackSettings settings = StackSettings.read(engine, stack);
        if (routes.isEmpty() && settings.find(StackSetting.MAINTENANCE).isEmpty()) {
            throw CommandFailure.because(EnvironmentText.NO_VISIBLE_ROUTE.format(stack));
        }
        return new Maintenance(session, settings, routes);
    }

    /// Has the routes respond with a message, and waits until each proxy does.
    public void begin(String message) throws CommandFailure, IOException {
        if (!settings.find(StackSetting.MAINTENANCE).equals(Optional.of(message))) {
            settings.store(StackSetting.MAINTENANCE, message);
        }
        SwarmRoutes.awaitMaintenance(session);
    }

    /// Has the routes lead to the services again, and waits until each proxy does.
    public void end() throws CommandFailure, IOException {
        settings.remove(StackSetting.MAINTENANCE);
        SwarmRoutes.awaitMaintenance(session);
    }
}
