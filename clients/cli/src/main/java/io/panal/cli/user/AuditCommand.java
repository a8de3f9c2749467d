package io.panal.cli.user;

import io.panal.api.request.Operation;
import io.panal.api.text.Printable;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Timestamps;
import io.panal.cli.table.Columns;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Implements `panal audit`, which prints the audit log of changes and denied requests.
public final class AuditCommand {
    /// The fields of an audit log entry that the table shows, in order.
    private static final List<String> COLUMNS = List.of("Time", "User", "From", "Action", "Object", "Result", "Fields");
    /// The audit log filters that also exist as separate options, such as `--user`.
    private static final List<String> FILTERS = List.of("user", "stack");
    /// The option definitions and help of `panal audit`.
    private static final String OPTIONS = """
            -f, --filter filter   Filter by user, stack, from, result (ok, denied, failed), or the beginning of action or object
            --json   Print one JSON object for each line
            --since string   Show lines since a timestamp (2026-01-02T13:23:37Z) or a relative time (42m)
            --stack list   Only show this stack
            -n, --tail uint   Number of lines to show from the end (default 100)
            --until string   Show lines before a timestamp or a relative time
            --user list   Only show this user
            """;

    private AuditCommand() {}

    /// Returns the command `panal audit`.
    public static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal audit",
                        "[OPTIONS]",
                        "Show who has changed what, and who was refused",
                        OPTIONS,
                        CommandUsage.Arity.NONE),
                AuditCommand::run);
    }

    /// Prints the matching audit log entries.
    ///
    /// @return the exit code: 1 if entries may be missing
    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, List<String>> filters = new TreeMap<>(arguments.filters());
        FILTERS.stream().filter(arguments::has).forEach(name -> filters.put(name, arguments.all(name)));
        RequestPath path = RequestPath.of(Operation.AUDIT).filters(filters).with("tail", arguments.text("tail", "100"));
        for (String bound : List.of("since", "until")) {
            path = arguments.has(bound) ? path.with(bound, Timestamps.toEpochSeconds(arguments.text(bound))) : path;
        }
        JsonObject response = session.engine().get(path);
        if (arguments.isOn("json")) {
            response.trees("Lines").forEach(line -> session.out().println(Json.compact(line.map())));
        } else {
            session.out()
                    .print(Columns.align(response.trees("Lines").stream()
                            .map(AuditCommand::row)
                            .collect(Collectors.joining(
                                    "", String.join("\t", COLUMNS).toUpperCase(Locale.ROOT) + "\n", ""))));
        }
        session.out().flush();
        response.texts("Problems").forEach(reason -> session.err().println("Warning: " + Printable.line(reason, 500)));
        return response.texts("Problems").isEmpty() ? 0 : 1;
    }

    /// Formats an audit log entry as a tab-separated table row that is safe to print.
    private static String row(JsonObject line) {
        if (!line.text("Method").isEmpty()) {
            line.put("From", "%s (%s)".formatted(line.text("From"), line.text("Method")));
        }
        line.put("Time", line.text("Time").replaceFirst("\\.[0-9]+", ""))
                .put(
                        "Fields",
                        String.join(", ", line.texts("Fields")).replaceAll("TaskTemplate\\.(ContainerSpec\\.)?", ""));
        return COLUMNS.stream()
                .map(column -> Printable.line(line.text(column), 500))
                .collect(Collectors.joining("\t", "", "\n"));
    }
}
