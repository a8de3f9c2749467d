package io.panal.cli.volume;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.Set;

/// Implements `volume move`, which moves a pinned (node-bound) volume and the volume's services to another node.
final class VolumeMove implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal volume move",
            "[OPTIONS] VOLUME NODE",
            "Move a volume and its services to another node",
            "-d, --detach   Exit immediately instead of waiting for the move\n-f, --force   Move although a writable bind mount stays behind\n-q, --quiet   Suppress progress output\n",
            CommandUsage.Arity.TWO);

    private VolumeMove() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new VolumeMove());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String name = arguments.operand(0);
        String id = session.engine()
                .post(
                        RequestPath.of(Operation.VOLUME_MOVE, name)
                                .with("node", arguments.operand(1))
                                .with("force", arguments.isOn("force")),
                        null)
                .id();
        if (arguments.isOn("detach")) {
            session.out().println("Volume %s is moving. `panal volume ls` shows how far it has come.".formatted(name));
        } else {
            new TransferWatch(session, name, Set.of(id), "move", arguments.isOn("quiet")).await();
        }
        return 0;
    }
}
