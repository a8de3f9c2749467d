package io.panal.cli.format;

import io.panal.api.text.Sizes;
import io.panal.cli.command.Session;
import io.panal.cli.table.Columns;
import io.panal.client.json.JsonObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Formats the snapshots of a backup repository as a table.
public final class SnapshotRows {
    private SnapshotRows() {}

    /// Prints backup snapshots as a table, and then the daemon's warning about those that cannot be read.
    ///
    /// @param response the daemon's response, with the list in `Snapshots`
    /// @return the exit status: 1 if the table is incomplete
    public static int print(JsonObject response, Session session) {
        session.out().print(table(response));
        printWarning(response, session);
        return response.text("Warning").isEmpty() ? 0 : 1;
    }

    /// Prints the daemon's warning about snapshots that cannot be read, if the response has one.
    public static void printWarning(JsonObject response, Session session) {
        if (!response.text("Warning").isEmpty()) {
            session.out().flush();
            session.err().println("Warning: " + response.text("Warning") + ".");
        }
    }

    /// Renders backup snapshots as an aligned table. The column `CHECK` appears once a snapshot has a verdict.
    private static String table(JsonObject response) {
        boolean hasChecks = response.trees("Snapshots").stream().anyMatch(snapshot -> snapshot.has("Check"));
        var text = new StringBuilder("ID\tTIME\tNODE\tMETHOD\tSIZE\t%sSWARM\n".formatted(hasChecks ? "CHECK\t" : ""));
        for (JsonObject snapshot : response.trees("Snapshots")) {
            text.append("%s\t%s\t%s\t%s\t%s\t%s%s\n"
                    .formatted(
                            snapshot.text("ID"),
                            time(snapshot),
                            snapshot.text("Hostname"),
                            snapshot.text("Method"),
                            snapshot.has("SizeBytes") ? Sizes.decimal(snapshot.number("SizeBytes")) : "",
                            hasChecks ? snapshot.text("Check") + "\t" : "",
                            snapshot.isTrue("IsOwn") ? "this one" : snapshot.text("Swarm")));
        }
        return Columns.align(text.toString());
    }

    /// Returns a snapshot's creation time as an ISO 8601 UTC timestamp, truncated to seconds.
    public static String time(JsonObject snapshot) {
        return Instant.parse(snapshot.text("Time"))
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }
}
