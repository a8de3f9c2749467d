package io.panal.cli.route;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.RequestsView;
import io.panal.client.view.RouteView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `route ls`, which lists the HTTPS routes with certificates, recent traffic and status.
final class RouteList implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal route ls",
            "[OPTIONS]",
            "List routes and their certificates",
            List.of("panal route ls", "panal route list"),
            CommandUsage.TABLE_FORMAT + "-q, --quiet   Only display names\n",
            CommandUsage.Arity.NONE);

    /// The default table format and column headers of `route ls`.
    private static final ListKind LISTING = new ListKind(
            "*route.routeContext",
            "table {{.Name}}\t{{.Service}}\t{{.Port}}\t{{.Ready}}\t{{.Issuer}}\t{{.Expires}}\t{{.Requests}}\t{{.Failed}}\t{{.Time}}\t{{.Status}}",
            Stream.of("Name", "Service", "Port", "Ready", "Issuer", "Expires", "Requests", "Failed", "Time", "Status")
                    .collect(Collectors.toMap(field -> field, field -> field.toUpperCase(Locale.ROOT))));

    private RouteList() {}

    /// Returns the command `route ls`, which lists the HTTPS proxy's routes.
    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new RouteList());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        SwarmRoutes.StatusReport survey = SwarmRoutes.fetchStatus(
                session.engine(), RouteView.listOf(session.engine().list(Operation.ROUTE_LIST)));
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (RouteView route : survey.routes()) {
            boolean isRoute = !route.name().isEmpty();
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("Name", isRoute ? route.name() : "(no route)");
            row.put("Service", route.service());
            row.put("Port", isRoute ? Long.toString(route.port()) : "");
            row.put("Ready", isRoute ? Long.toString(route.ready()) : "");
            row.put("Issuer", route.issuer());
            row.put("Expires", route.end().replaceFirst("T.*", ""));
            RequestsView recent = route.trafficRecent();
            long requests = recent.requests();
            row.put("Requests", isRoute ? Long.toString(requests) : "");
            row.put("Failed", isRoute ? Long.toString(recent.errors() + recent.timeouts()) : "");
            row.put("Time", requests == 0 ? "-" : recent.waitMillis() / requests + "ms");
            String idle = route.isAsleep() ? "asleep" : "no task is ready";
            String serving = route.hasEnd() ? "ok" : "getting a certificate";
            row.put(
                    "Status",
                    route.isInMaintenance()
                            ? "maintenance"
                            : SwarmRoutes.routeProblem(route, session.now())
                                    .orElse(route.ready() == 0 ? idle : serving));
            if (isRoute || !arguments.isOn("quiet")) {
                rows.add(row);
            }
        }
        String format = arguments.text("format");
        boolean isTable = format.isEmpty() || format.equals("table");
        session.out().print(LISTING.render(arguments.isOn("quiet") && isTable ? "{{.Name}}" : format, rows));
        if (isTable && !arguments.isOn("quiet")) {
            session.out().flush();
            survey.nodeProblems().forEach(problem -> session.err().println("Warning: " + problem));
        }
        return 0;
    }
}
