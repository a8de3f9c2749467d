package io.panal.cli.swarm;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OptionFiles;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.SnapshotRows;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SnapshotView;
import java.io.IOException;

/// Implements `swarm restore`, which recreates a lost swarm from a backup. The repository's settings come from a
/// file, because the secret was lost with the swarm.
final class SwarmRestore implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm restore",
            "[OPTIONS] FILE [SNAPSHOT]",
            "Restore a lost swarm from the repository that FILE describes",
            """
            --advertise-addr string   Advertised address (format: "<ip|interface>[:port]")
            --data-path-addr string   Address or interface to use for data path traffic (format: "<ip|interface>")
            --force   Replace the state although this node is in the swarm
            --list   Only list the snapshots
            --listen-addr node-addr   Listen address (format: "<ip|interface>[:port]") (default 0.0.0.0:2377)
            """,
            new CommandUsage.Arity(1, 2, false));

    private SwarmRestore() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmRestore());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject request = JsonObject.empty()
                .put("Repository", OptionFiles.read(arguments.operand(0)))
                .put("Snapshot", arguments.operands().size() > 1 ? arguments.operand(1) : "")
                .put("ListenAddr", SwarmOptions.listenAddress(arguments))
                .put("AdvertiseAddr", arguments.text("advertise-addr"))
                .put("DataPathAddr", arguments.text("data-path-addr"))
                .put("Force", arguments.isOn("force"));
        if (arguments.isOn("list")) {
            return SnapshotRows.print(
                    new SnapshotView.Listing(session.engine().post(Operation.SWARM_SNAPSHOTS, request.map())), session);
        }
        JsonObject restored = session.engine().post(Operation.SWARM_RESTORE, request.map());
        session.out().print("""
                Swarm restored from snapshot %s of %s: current node (%s) is its only manager.

                Nodes return by themselves if this one has the address of a former manager. If they are lost,
                join new ones ('panal swarm join-token worker'), and then run 'panal swarm recover'.
                """.formatted(
                        restored.text("ID"), SnapshotRows.time(new SnapshotView(restored)), restored.text("NodeID")));
        for (String image : restored.texts("MissingImages")) {
            session.out().flush();
            session.err()
                    .println("Warning: the repository has no readable snapshot of the image %s: build or load it again."
                            .formatted(image));
        }
        UnlockKey.print(session, session.engine().unlockKey());
        return 0;
    }
}
