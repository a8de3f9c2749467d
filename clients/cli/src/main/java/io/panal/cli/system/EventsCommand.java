package io.panal.cli.system;

import io.panal.api.request.Operation;
import io.panal.api.text.Printable;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Timestamps;
import io.panal.cli.table.Columns;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.DecisionView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Implements `panal events`, which lists the leader's recorded decisions with reasons.
public final class EventsCommand {
    /// The description of `panal events` in the help.
    private static final String SUMMARY = """
            Show what the leader has decided, and why

            It lists nodes that went down or came back, replaced tasks, rollbacks,
            scaling, moved volumes, failovers and moved addresses, oldest first.
            For the live stream of a daemon's events, use `docker events`.""";
    /// The option definitions and help of `panal events`.
    private static final String OPTIONS = """
            --json   Print one JSON object for each event
            --since string   Show events since a timestamp (2026-01-02T13:23:37Z) or a relative time (42m, 7d)
            --until string   Show events before a timestamp or a relative time
            """;
    /// The tab-separated header row of the events table.
    private static final String HEADER = "TIME\tOBJECT\tEVENT\tDETAILS\tREASON\n";

    private EventsCommand() {}

    /// Returns the command `panal events`.
    public static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal events", "[OPTIONS] [STACK]", SUMMARY, OPTIONS, new CommandUsage.Arity(0, 1, false)),
                EventsCommand::run);
    }

    /// Prints the leader's recorded decisions, such as rollbacks and failovers, as a table or as JSON lines.
    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<DecisionView> events = fetch(arguments, session);
        if (arguments.isOn("json")) {
            events.forEach(event -> session.out().println(Json.compact(event.map())));
        } else {
            String table = events.stream().map(EventsCommand::formatRow).collect(Collectors.joining("", HEADER, ""));
            session.out().print(Columns.align(table));
        }
        return 0;
    }

    /// Fetches the leader's recorded decisions, filtered by stack, `--since` and `--until`.
    private static List<DecisionView> fetch(Arguments arguments, Session session) throws CommandFailure, IOException {
        RequestPath path = RequestPath.of(Operation.DECISION_LIST);
        for (String stack : arguments.operands()) {
            path = path.with("stack", stack);
        }
        for (String bound : List.of("since", "until")) {
            path = arguments.has(bound) ? path.with(bound, Timestamps.toEpochSeconds(arguments.text(bound))) : path;
        }
        try {
            return DecisionView.listOf(session.engine().list(path));
        } catch (RefusedException refused) {
            if (refused.isNotFound() && arguments.operands().isEmpty()) {
                throw CommandFailure.because(
                        "this daemon records no decisions: ask a manager of Panal, or use `docker events`");
            }
            throw refused;
        }
    }

    private static String formatRow(DecisionView event) {
        String error = event.error();
        return Stream.of(
                        formatTime(event, "Time"),
                        event.objectType() + "/" + event.objectName(),
                        event.action(),
                        formatDetails(event),
                        event.reason() + (error.isEmpty() ? "" : " (" + error + ")"))
                .map(Printable::line)
                .collect(Collectors.joining("\t", "", "\n"));
    }

    /// Formats an event's details as `key=value`, adding the count and first time of a repeated event.
    private static String formatDetails(DecisionView event) {
        List<String> details = new ArrayList<>();
        event.details().map().forEach((key, detail) -> details.add(key + "=" + detail));
        if (event.count() > 1) {
            details.add("count=" + event.count());
        }
        if (!formatTime(event, "FirstTime").equals(formatTime(event, "Time"))) {
            details.add("since=" + formatTime(event, "FirstTime"));
        }
        return String.join(" ", details);
    }

    /// Returns a timestamp field of an event without fractional seconds.
    private static String formatTime(DecisionView event, String field) {
        return event.text(field).replaceFirst("\\.[0-9]+", "");
    }
}
