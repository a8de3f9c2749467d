package io.panal.cli.route;

import io.panal.api.model.StackSetting;
import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.StackPatch;
import io.panal.client.deploy.StackSettings;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.RouteView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Implements `route maintenance`, with which a stack's routes respond with a message instead of the services.
final class RouteMaintenance {
    private static final String DEFAULT_MESSAGE = "This site is down for maintenance. Please come back later.";
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal route maintenance",
            "[OPTIONS] [on|off]",
            "Have the routes of a stack respond with a message and status 503; without an argument, say whether they do",
            StackNames.OPTIONS + "-m, --message string   Text that visitors read\n",
            CommandUsage.Arity.OPTIONAL);

    private RouteMaintenance() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, RouteMaintenance::run);
    }

    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String word = arguments.operands().isEmpty() ? "" : arguments.operand(0);
        if (!List.of("", "on", "off").contains(word) || (arguments.has("message") && !word.equals("on"))) {
            throw CommandFailure.because(
                    "write `on`, `on --message TEXT` or `off`, and choose the stack with -e or --stack");
        }
        String stack = StackNames.resolveOptions(arguments, session);
        Set<String> services = StackPatch.listServices(session.engine(), stack).stream()
                .map(ServiceView::name)
                .collect(Collectors.toSet());
        List<RouteView> routes = RouteView.listOf(session.engine().list(Operation.ROUTE_LIST)).stream()
                .filter(route ->
                        services.contains(route.service()) && !route.name().isEmpty())
                .toList();
        StackSettings settings = StackSettings.read(session.engine(), stack);
        if (routes.isEmpty() && settings.find(StackSetting.MAINTENANCE).isEmpty()) {
            throw CommandFailure.because(
                    "stack %s has no route that you may see: `panal route ls` lists the routes".formatted(stack));
        }
        switch (word) {
            case "on" -> settings.store(StackSetting.MAINTENANCE, arguments.text("message", DEFAULT_MESSAGE));
            case "off" -> settings.remove(StackSetting.MAINTENANCE);
            default -> {}
        }
        if (!word.isEmpty()) {
            SwarmRoutes.awaitMaintenance(session);
        }
        for (RouteView route : routes) {
            boolean isOn = word.isEmpty() ? route.isInMaintenance() : word.equals("on");
            session.out()
                    .println("https://%s %s"
                            .formatted(route.name(), isOn ? "is in maintenance" : "leads to " + route.service()));
        }
        return 0;
    }
}
