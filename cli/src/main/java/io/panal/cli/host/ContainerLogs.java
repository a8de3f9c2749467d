package io.panal.cli.host;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.shown.FrameReader;
import io.panal.cli.shown.Timestamps;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// `container logs` and `logs`.
final class ContainerLogs implements Subcommand.Action {
    private ContainerLogs() {}

    static Subcommand command(String words) {
        CommandUsage usage = new CommandUsage(
                words,
                "[OPTIONS] CONTAINER",
                "Fetch the logs of a container",
                List.of("panal container logs", "panal logs"),
                """
                --details   Show extra details provided to logs
                -f, --follow   Follow log output
                --since string   Show logs since timestamp (e.g. "2013-01-02T13:23:37Z") or relative \
                (e.g. "42m" for 42 minutes)
                -n, --tail string   Number of lines to show from the end of the logs (default "all")
                -t, --timestamps   Show timestamps
                --until string   Show logs before a timestamp (e.g. "2013-01-02T13:23:37Z") or relative \
                (e.g. "42m" for 42 minutes)
                """,
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, new ContainerLogs());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject container = session.engine()
                .get(RequestPath.of("/containers/", arguments.operand(0), "/json")
                        .toString());
        RequestPath query = RequestPath.of("/containers/", container.text("Id"), "/logs")
                .with("stdout", 1)
                .with("stderr", 1)
                .with("tail", arguments.text("tail", "all"));
        for (String option : List.of("details", "follow", "timestamps")) {
            if (arguments.isOn(option)) {
                query.with(option, 1);
            }
        }
        for (String option : List.of("since", "until")) {
            if (arguments.has(option)) {
                query.with(option, Timestamps.seconds(arguments.text(option)));
            }
        }
        try (InputStream stream = session.engine().stream(query.toString())) {
            if (container.isTrue("Config.Tty")) {
                FrameReader.copyPlain(stream, session);
            } else {
                FrameReader.copy(stream, session, line -> line);
            }
        }
        return 0;
    }
}
