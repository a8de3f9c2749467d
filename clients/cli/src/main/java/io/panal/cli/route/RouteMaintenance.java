package io.panal.cli.route;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.deploy.Maintenance;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.RouteView;
import java.io.IOException;
import java.util.List;

/// Implements `route maintenance`, with which a stack's routes respond with a message instead of the services.
final class RouteMaintenance {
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
        Maintenance maintenance = Maintenance.read(session, StackNames.resolveOptions(arguments, session));
        switch (word) {
            case "on" -> maintenance.begin(arguments.text("message", Maintenance.DEFAULT_MESSAGE));
            case "off" -> maintenance.end();
            default -> {}
        }
        for (RouteView route : maintenance.routes()) {
            boolean isOn = word.isEmpty() ? route.isInMaintenance() : word.equals("on");
            session.out()
                    .println("https://%s %s"
                            .formatted(route.name(), isOn ? "is in maintenance" : "leads to " + route.service()));
        }
        return 0;
    }
}
