package io.panal.cli.format;

import io.panal.api.text.Sizes;
import io.panal.cli.command.Session;
import io.panal.cli.table.Columns;
import io.panal.client.view.SnapshotView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Formats the snapshots of a backup repository as a table.
public final class SnapshotRows {
    private SnapshotRows() {}

    /// Prints backup snapshots as a table, and then the daemon's warning about those that cannot be read.
    ///
    /// @param response the daemon's response, with the list in `Snapshots`
    /// @return the exit status: 1 if the table is incomplete
    public static int print(SnapshotView.Listing response, Session session) {
        session.out().print(table(response));
        printWarning(response.warning(), session);
        return response.warning().isEmpty() ? 0 : 1;
    }

    /// Prints the daemon's warning about snapshots that cannot be read, if the response has one.
    public static void printWarning(String warning, Session session) {
        if (!warning.isEmpty()) {
            session.out().flush();
            session.err().println("Warning: " + warning + ".");
        }
    }

    /// Renders backup snapshots as an aligned table. The column `CHECK` appears once a snapshot has a verdict.
    private static String table(SnapshotView.Listing response) {
        boolean hasChecks = response.snapshots().stream().anyMatch(snapshot -> snapshot.hasCheck());
        var text = new StringBuilder("ID\tTIME\tNODE\tMETHOD\tSIZE\t%sSWARM\n".formatted(hasChecks ? "CHECK\t" : ""));
        for (SnapshotView snapshot : response.snapshots()) {
            text.append("%s\t%s\t%s\t%s\t%s\t%s%s\n"
                    .formatted(
                            snapshot.id(),
                            time(snapshot),
                            snapshot.hostname(),
                            snapshot.method(),
                            snapshot.hasSizeBytes() ? Sizes.decimal(snapshot.sizeBytes()) : "",
                            hasChecks ? snapshot.check() + "\t" : "",
                            snapshot.isOwn() ? "this one" : snapshot.swarm()));
        }
        return Columns.align(text.toString());
    }

    /// Returns a snapshot's creation time as an ISO 8601 UTC timestamp, truncated to seconds.
    public static String time(SnapshotView snapshot) {
        return Instant.parse(snapshot.takenAt()).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
