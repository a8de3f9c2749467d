package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.ListKind;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.StandbyView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `volume ls`, which lists the pinned (node-bound) volumes with node, status, last backup and standby
/// replica.
final class VolumeList implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal volume ls",
            "[OPTIONS]",
            "List the swarm's pinned volumes",
            List.of("panal volume ls", "panal volume list"),
            CommandUsage.TABLE_FORMAT + "-q, --quiet   Only display volume names\n",
            CommandUsage.Arity.NONE);

    /// The default `--format` template of `volume ls`, without the optional column for standby replicas.
    private static final String TABLE =
            "table {{.Name}}\t{{.Node}}\t{{.Status}}\t{{.Size}}\t{{.Services}}\t{{.LastBackup}}\t{{.Proven}}";
    /// The default table format and column headers of `volume ls`.
    private static final ListKind LISTING = new ListKind(
            "*volume.volumeContext",
            TABLE,
            Map.of(
                    "Name",
                    "NAME",
                    "Node",
                    "NODE",
                    "Status",
                    "STATUS",
                    "Size",
                    "SIZE",
                    "Services",
                    "SERVICES",
                    "LastBackup",
                    "LAST BACKUP",
                    "Proven",
                    "PROVEN",
                    "Standby",
                    "STANDBY",
                    "Epoch",
                    "EPOCH"));

    private VolumeList() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new VolumeList());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (VolumeView volume : VolumeView.listOf(session.engine().list(Operation.VOLUME_LIST))) {
            Map<String, @Nullable Object> row = new HashMap<>();
            row.put("Name", volume.name());
            row.put("Node", volume.hostname());
            row.put("Status", status(volume));
            row.put("Size", Sizes.decimal(volume.sizeBytes()));
            row.put("Services", String.join(", ", volume.services()));
            row.put("LastBackup", formatLastSuccess("Backup", volume, session.now()));
            row.put("Proven", formatLastSuccess("Check", volume, session.now()));
            row.put("Epoch", volume.epoch());
            row.put("Standby", volume.hasStandby() ? formatStandby(volume.standby(), session.now()) : "");
            rows.add(row);
        }
        String format = arguments.text("format");
        boolean isTable = format.isEmpty() || format.equals("table");
        if (isTable && rows.stream().anyMatch(row -> !"".equals(row.get("Standby")))) {
            format = TABLE + "\t{{.Standby}}";
        }
        session.out().print(LISTING.render(arguments.isOn("quiet") && isTable ? "{{.Name}}" : format, rows));
        return 0;
    }

    /// Returns the text of a volume's `STATUS` column, such as `Ready` or `Node down`.
    private static String status(VolumeView volume) {
        if (volume.hasTransfer()) {
            return (volume.transfer().kind().equals("move") ? "Moving to " : "Restoring on ")
                    + volume.transfer().hostname();
        }
        if (volume.isUnwritable()) {
            return "Unwritable";
        }
        return switch (volume.state()) {
            case "down" -> "Node down";
            case "expected" -> "Preparing";
            case "ready" ->
                !volume.notice().isEmpty()
                        ? "Not ready"
                        : volume.isBeingChecked() ? "Verifying" : volume.hasBackup() ? "Backing up" : "Ready";
            case String other -> Text.capitalize(other);
        };
    }

    /// Formats the node and replication lag of a volume's standby replica, for `volume ls`.
    private static String formatStandby(StandbyView standby, Instant now) {
        if (standby.hostname().isEmpty()) {
            return "No node";
        }
        String copy = standby.hasCopiedAt() ? VolumeFailover.age(standby, now) + " old" : "no copy yet";
        String text = standby.hostname() + ", "
                + (standby.hasLossSeconds() ? "lacks " + VolumeFailover.describeLoss(standby) : copy);
        if (standby.hasCopiedAt() && !standby.obstacle().isEmpty()) {
            return text + " (cannot take over)";
        }
        return standby.error().isEmpty() ? text : text + " (the latest failed)";
    }

    /// Formats the age of a volume's last successful backup or test restore, noting a later failure.
    ///
    /// @param kind the operation: `Backup` or `Check`
    private static String formatLastSuccess(String kind, VolumeView volume, Instant now) {
        VolumeView.Outcome last = new VolumeView.Outcome(volume.tree("LastGood" + kind));
        String good = last.hasEnded()
                ? Text.formatAge(last.endedAt(), now) + (last.isNearlyEmpty() ? " (empty)" : "")
                : "Never";
        return volume.text("Last" + kind + ".Error").isEmpty() ? good : good + " (the latest failed)";
    }
}
