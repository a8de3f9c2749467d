package io.panal.cli.route;

import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.route.SwarmRoutes;
import io.panal.core.access.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal route`, and implements `ca`, `logs` and `renew`.
public final class RouteCommands {
    /// The subcommands of `panal route`, in the order of the help.
    private static final List<String> NAMES = List.of("ca", "logs", "ls", "preview", "renew", "settings");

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
                    case "logs" -> logsCommand();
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
            session.engine()
                    .post(
                            RequestPath.of(
                                    Operation.ROUTE_RENEW, arguments.operand(0).replaceAll("^https?://|/.*", "")),
                            null);
            session.out().println("Asked for a new certificate. `panal route ls` shows the result.");
            return 0;
        });
    }

    /// Returns the command `route logs`, which merges the recent access logs of all nodes' HTTPS proxies.
    private static Subcommand logsCommand() {
        var usage = CommandUsage.of(
                "panal route logs",
                "[OPTIONS]",
                "Show the last requests to all nodes",
                "-n, --tail string   Number of lines, at most 1000 (default \"100\")\n",
                CommandUsage.Arity.NONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            String count = arguments.text("tail", "100");
            List<String> lines = new ArrayList<>();
            for (JsonObject node : session.engine()
                    .list(RequestPath.of(Operation.ROUTE_PROXIES).with("requests", count))) {
                SwarmRoutes.nodeProblem(node).ifPresent(problem -> session.err().println("Warning: " + problem));
                for (String line : node.texts("Requests")) {
                    int end = line.indexOf(' ') + 1;
                    lines.add(line.substring(0, end) + node.text("Hostname") + " " + line.substring(end));
                }
            }
            lines.sort(Comparator.comparing(line -> line.substring(0, line.indexOf(' '))));
            lines.subList(Math.max(0, lines.size() - Integer.parseInt(count)), lines.size())
                    .forEach(session.out()::println);
            return 0;
        });
    }
}
