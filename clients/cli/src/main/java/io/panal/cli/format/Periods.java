package io.panal.cli.format;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.util.List;

/// The options and warnings that the commands about the past share.
public final class Periods {
    private Periods() {}

    /// Returns the definitions of `--since` and `--until`.
    public static String options(String defaultLength) {
        return """
                --since string   Begin at a timestamp (2026-01-02T13:23:37Z), or this long ago (42m, 7d) (default %s before the end)
                --until string   End at a timestamp, or this long ago (default: now)
                """.formatted(defaultLength);
    }

    /// Adds `--since` and `--until` to a request.
    public static RequestPath addTo(RequestPath path, Arguments arguments) throws CommandFailure {
        for (String bound : List.of("since", "until")) {
            if (arguments.has(bound)) {
                path.with(bound, Timestamps.toEpochSeconds(arguments.text(bound)));
            }
        }
        return path;
    }

    /// Names the nodes whose records a response lacks.
    public static void warnAboutSilentNodes(JsonObject response, Session session) {
        session.out().flush();
        if (!response.texts("Silent").isEmpty()) {
            session.err()
                    .println("Warning: the records of %s are missing, because no response came from there"
                            .formatted(String.join(", ", response.texts("Silent"))));
        }
    }
}
