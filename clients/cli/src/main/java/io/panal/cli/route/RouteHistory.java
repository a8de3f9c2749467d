package io.panal.cli.route;

import io.panal.api.request.Operation;
import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Periods;
import io.panal.cli.table.ListKind;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.route.SwarmRoutes;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ProxyView;
import io.panal.client.view.RequestsView;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `route logs` and `route top`, which read the requests that the nodes have recorded.
final class RouteHistory {
    private static final String TIMES = "{{.Requests}}\t{{.P50}}\t{{.P95}}\t{{.Errors}}";
    private static final Map<String, String> HEADERS = Map.of(
            "Path",
            "PATH",
            "Release",
            "RELEASE",
            "Since",
            "SINCE",
            "Requests",
            "REQUESTS",
            "P50",
            "P50",
            "P95",
            "P95",
            "Errors",
            "5XX");
    private static final ListKind PATHS = new ListKind("*route.pathContext", "table {{.Path}}\t" + TIMES, HEADERS);
    private static final ListKind RELEASES =
            new ListKind("*route.releaseContext", "table {{.Release}}\t{{.Since}}\t" + TIMES, HEADERS);

    private RouteHistory() {}

    /// Returns the command `route logs`.
    static Subcommand logs() {
        var usage = CommandUsage.of(
                "panal route logs",
                "[OPTIONS] [HOST]",
                "Show the requests to a host name, or the last ones to all nodes",
                Periods.options("31d") + """
                        --slower duration   Only requests whose response began this late or later
                        -n, --tail string   Number of lines, at most 1000 (default "100")
                        """,
                CommandUsage.Arity.OPTIONAL);
        return new Subcommand.Leaf(usage, RouteHistory::printLogs);
    }

    private static int printLogs(Arguments arguments, Session session) throws CommandFailure, IOException {
        String count = arguments.text("tail", "100");
        if (arguments.operands().isEmpty()) {
            if (Stream.of("since", "until", "slower").anyMatch(arguments::has)) {
                throw CommandFailure.because(
                        "--since, --until and --slower need a host name: `panal route ls` lists them");
            }
            printLastLines(count, session);
            return 0;
        }
        long slower =
                Durations.parse(arguments.text("slower", "0")).orElseThrow().toMillis();
        JsonObject found = session.engine()
                .get(toRequest(Operation.ROUTE_LOGS, arguments)
                        .with("tail", count)
                        .with("slower", slower));
        found.texts("Lines").forEach(session.out()::println);
        Periods.warnAboutSilentNodes(found, session);
        if (!arguments.has("tail") && found.texts("Lines").size() == Integer.parseInt(count)) {
            session.err()
                    .println("These are the last %s requests: --tail shows more, and --until earlier ones."
                            .formatted(count));
        }
        return 0;
    }

    /// Merges the ends of all nodes' access logs, which also have the requests that match no route.
    private static void printLastLines(String count, Session session) throws CommandFailure, IOException {
        List<String> lines = new ArrayList<>();
        for (JsonObject node :
                session.engine().list(RequestPath.of(Operation.ROUTE_PROXIES).with("requests", count))) {
            SwarmRoutes.nodeProblem(new ProxyView(node))
                    .ifPresent(problem -> session.err().println("Warning: " + problem));
            for (String line : node.texts("Requests")) {
                int end = line.indexOf(' ') + 1;
                lines.add(line.substring(0, end) + node.text("Hostname") + " " + line.substring(end));
            }
        }
        lines.sort(Comparator.comparing(line -> line.substring(0, line.indexOf(' '))));
        lines.subList(Math.max(0, lines.size() - Integer.parseInt(count)), lines.size())
                .forEach(session.out()::println);
    }

    private static RequestPath toRequest(Operation operation, Arguments arguments) throws CommandFailure {
        return Periods.addTo(
                RequestPath.of(operation).with("host", RouteCommands.hostOf(arguments.operand(0))), arguments);
    }

    /// Returns the command `route top`.
    static Subcommand top() {
        var usage = CommandUsage.of(
                "panal route top",
                "[OPTIONS] HOST",
                "Show the number, response times and errors of a host name's requests, by path and by release",
                CommandUsage.TABLE_FORMAT
                        + "-n, --paths uint   Number of paths, the most requested first (default 20)\n"
                        + Periods.options("1d"),
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, RouteHistory::printTop);
    }

    private static int printTop(Arguments arguments, Session session) throws CommandFailure, IOException {
        RequestsView summary = new RequestsView(session.engine().get(toRequest(Operation.ROUTE_TOP, arguments)));
        List<RequestsView> paths = summary.paths();
        int count = new BigInteger(arguments.text("paths", "20"))
                .min(BigInteger.valueOf(paths.size()))
                .intValue();
        session.out().print(PATHS.render(arguments.text("format"), toRows(paths.subList(0, count))));
        List<RequestsView> releases = summary.periods().reversed().stream()
                .filter(period -> period.release() > 0 || period.requests() > 0)
                .toList();
        if (!arguments.has("format") && !releases.isEmpty()) {
            session.out().print("\n" + RELEASES.render("", toRows(releases)));
        }
        Periods.warnAboutSilentNodes(summary, session);
        return 0;
    }

    private static List<Map<String, @Nullable Object>> toRows(List<RequestsView> summaries) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (RequestsView summary : summaries) {
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("Path", summary.path());
            row.put("Since", summary.since());
            row.put("Release", summary.release() == 0 ? "earlier" : Long.toString(summary.release()));
            for (String field : List.of("Requests", "Errors")) {
                row.put(field, Long.toString(summary.number(field)));
            }
            for (String field : List.of("P50", "P95")) {
                row.put(field, summary.requests() == 0 ? "-" : summary.number(field + "Millis") + "ms");
            }
            rows.add(row);
        }
        return rows;
    }
}
