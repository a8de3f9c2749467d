package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Timestamps;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.progress.FrameReader;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.io.InputStream;

/// Implements `service logs`, which prints the output of a service's tasks, or of one task.
public final class ServiceLogs implements Subcommand.Action {
    /// The definitions of the options that select and format log lines.
    public static final String OPTIONS = """
            --details   Show extra details provided to logs
            -f, --follow   Follow log output
            --no-resolve   Do not map IDs to Names in output
            --no-task-ids   Do not include task IDs in output
            --no-trunc   Do not truncate output
            --raw   Do not neatly format logs
            --since string   Show logs since timestamp (e.g. "2013-01-02T13:23:37Z") or relative \
            (e.g. "42m" for 42 minutes)
            -n, --tail string   Number of lines to show from the end of the logs (default "all")
            -t, --timestamps   Show timestamps
            """;

    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service logs",
            "[OPTIONS] SERVICE|TASK",
            "Fetch the logs of a service or task",
            OPTIONS.replace("--since", "--removed   Read a service that was removed\n--since"),
            CommandUsage.Arity.ONE);

    private ServiceLogs() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceLogs());
    }

    /// The log endpoint of a service or task, with the details needed for formatting.
    ///
    /// @param digits the number of digits of the largest slot number
    private record Source(Operation logs, boolean tty, int digits) {}

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Source source = arguments.isOn("removed")
                ? new Source(Operation.SERVICE_REMOVED_LOGS, false, 0)
                : source(session, arguments.operand(0));
        boolean raw = arguments.isOn("raw");
        if (source.tty() && !raw) {
            throw CommandFailure.because("tty service logs only supported with --raw");
        }
        RequestPath query = addLogParameters(RequestPath.of(source.logs(), arguments.operand(0)), arguments);
        // A line's details contain its origin, so request them unless the user wants raw lines.
        if (!raw || arguments.isOn("details")) {
            query.with("details", 1);
        }
        if (arguments.isOn("timestamps")) {
            query.with("timestamps", 1);
        }
        session.engine().version();
        try (InputStream stream = session.engine().stream(query)) {
            if (source.tty()) {
                FrameReader.copyPlain(stream, session);
            } else if (raw) {
                FrameReader.copy(stream, session, line -> line);
            } else {
                var lines = new LogPrefixes(session, arguments, source.digits());
                if (arguments.isOn("removed") && !arguments.isOn("no-resolve")) {
                    lines.useServiceName(arguments.operand(0));
                }
                FrameReader.copy(stream, session, lines::format);
            }
        }
        return 0;
    }

    /// Adds both streams and the options `--tail`, `--follow` and `--since` to a log request, and returns the
    /// request.
    public static RequestPath addLogParameters(RequestPath query, Arguments arguments) throws CommandFailure {
        query.with("stdout", 1).with("stderr", 1).with("tail", arguments.text("tail", "all"));
        if (arguments.isOn("follow")) {
            query.with("follow", 1);
        }
        if (arguments.has("since")) {
            query.with("since", Timestamps.toEpochSeconds(arguments.text("since")));
        }
        return query;
    }

    /// Resolves a name or ID to the log endpoint of a service, or else of a task.
    private static Source source(Session session, String reference) throws CommandFailure, IOException {
        try {
            ServiceView service = ServiceCommands.inspect(session.engine(), reference);
            String replicas = Long.toString(service.replicas());
            int digits = service.spec().mode().hasReplicas() ? replicas.length() : 0;
            return new Source(
                    Operation.SERVICE_LOGS, service.spec().containerSpec().hasTty(), digits);
        } catch (RefusedException refused) {
            if (!refused.isNotFound()) {
                throw refused;
            }
        }
        try {
            TaskView task = new TaskView(session.engine().get(Operation.TASK_INSPECT, reference));
            int digits = Long.toString(task.slot()).length();
            return new Source(Operation.TASK_LOGS, task.spec().containerSpec().hasTty(), digits);
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                throw CommandFailure.because("no such task or service: " + reference);
            }
            throw refused;
        }
    }
}
