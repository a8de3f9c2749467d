package io.panal.cli.format;

import io.panal.cli.table.Columns;
import io.panal.client.json.JsonObject;
import io.panal.core.text.Sizes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Formats the snapshots of a backup repository as a table.
public final class SnapshotRows {
    private SnapshotRows() {}

    /// Renders backup snapshots as an aligned table.
    ///
    /// @param response the daemon's response, with the list in `Snapshots`
    public static String table(JsonObject response) {
        var text = new StringBuilder("ID\tTIME\tNODE\tMETHOD\tSIZE\tSWARM\n");
        for (JsonObject snapshot : response.trees("Snapshots")) {
            text.append("%s\t%s\t%s\t%s\t%s\t%s\n"
                    .formatted(
                            snapshot.text("ID"),
                            time(snapshot),
                            snapshot.text("Hostname"),
                            snapshot.text("Method"),
                            snapshot.has("SizeBytes") ? Sizes.decimal(snapshot.number("SizeBytes")) : "",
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
