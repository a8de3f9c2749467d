package io.panal.cli.route;

import io.panal.api.request.Operation;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal route`, and implements `ca` and `renew`.
public final class RouteCommands {
    /// The subcommands of `panal route`, in the order of the help.
    private static final List<String> NAMES =
            List.of("ca", "logs", "ls", "maintenance", "preview", "renew", "settings", "top");

    private RouteCommands() {}

    /// Returns the command group `panal route`.
    public static Subcommand group() {
        return new Subcommand.Group("panal route", "Manage HTTPS by host name", NAMES, RouteCommands::find);
    }

    /// Returns the subcommand of `panal route` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "ca" -> caCommand();
                    case "logs" -> RouteHistory.logs();
                    case "maintenance" -> RouteMaintenance.command();
                    case "top" -> RouteHistory.top();
                    case "ls", "list" -> RouteList.command();
                    case "preview" -> RoutePreview.command();
                    case "renew" -> renewCommand();
                    case "settings" -> RouteSettings.command();
                    default -> null;
                });
    }

    /// Returns the command `route ca`, which prints the root certificate for local host names such as `.test`.
    private static Subcommand caCommand() {
        var usage = CommandUsage.of(
                "panal route ca",
                "",
                "Print the root certificate for .test, .localhost and .internal",
                "",
                CommandUsage.Arity.NONE);
        return new Subcommand.Leaf(usage, (_, session) -> {
            session.out().print(session.engine().get(Operation.ROUTE_AUTHORITY).text("Certificate"));
            return 0;
        });
    }

    /// Returns the command `route renew`, which requests a new TLS certificate for a host name.
    private static Subcommand renewCommand() {
        var usage = CommandUsage.of(
                "panal route renew",
                "HOST",
                "Ask for a new certificate now, also after a failure",
                "",
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            session.engine().post(RequestPath.of(Operation.ROUTE_RENEW, hostOf(arguments.operand(0))), null);
            session.out().println("Asked for a new certificate. `panal route ls` shows the result.");
            return 0;
        });
    }

    /// Returns the host name in a URL or a route's name.
    static String hostOf(String name) {
        return name.replaceAll("^https?://|/.*", "");
    }
}
