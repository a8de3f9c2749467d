package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Subcommand;
import io.panal.cli.table.Columns;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.client.view.VolumeView;
import java.util.Set;

/// Implements `volume copies`, which lists a volume's copies on all nodes, and `volume adopt`, which replaces the
/// volume with such a copy.
final class VolumeAdopt {
    private VolumeAdopt() {}

    /// Returns the command `volume copies`, which lists a volume's copies on all nodes.
    static Subcommand copiesCommand() {
        var usage = CommandUsage.of(
                "panal volume copies",
                "VOLUME",
                "List all copies of a volume that the nodes have",
                "",
                CommandUsage.Arity.ONE);
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            JsonObject found = session.engine().get(Operation.VOLUME_COPIES, arguments.operand(0));
            var table = new StringBuilder("NODE\tCOPY\tKIND\tLAST WRITTEN\tSIZE\n");
            for (VolumeView.Copy copy : VolumeView.Copy.listOf(found.trees("Copies"))) {
                table.append(String.join(
                                "\t",
                                copy.hostname(),
                                copy.name(),
                                copy.kind(),
                                Text.formatAge(copy.writtenAt(), session.now()),
                                Sizes.decimal(copy.sizeBytes())))
                        .append('\n');
            }
            session.out().print(Columns.align(table.toString()));
            if (!found.texts("Silent").isEmpty()) {
                session.out().flush();
                session.err()
                        .println("Warning: %s did not respond, and may have more."
                                .formatted(String.join(", ", found.texts("Silent"))));
            }
            return 0;
        });
    }

    /// Returns the command `volume adopt`, which replaces a volume's data with a copy found on a node.
    static Subcommand adoptCommand() {
        var usage = CommandUsage.of(
                "panal volume adopt",
                "[OPTIONS] VOLUME NODE [COPY]",
                "Replace a volume by a copy that a node has; its previous files are set aside",
                """
                --only   Leave the other volumes of its service as they are
                -q, --quiet   Suppress progress output
                """,
                new CommandUsage.Arity(2, 3, false));
        return new Subcommand.Leaf(usage, (arguments, session) -> {
            String name = arguments.operand(0);
            RequestPath path = RequestPath.of(Operation.VOLUME_ADOPT, name)
                    .with("node", arguments.operand(1))
                    .with("copy", arguments.operands().size() > 2 ? arguments.operand(2) : "")
                    .with("only", arguments.isOn("only"));
            Set<String> transfers = Set.of(session.engine().post(path, null).id());
            new TransferWatch(session, name, transfers, "restore", arguments.isOn("quiet")).await();
            return 0;
        });
    }
}
