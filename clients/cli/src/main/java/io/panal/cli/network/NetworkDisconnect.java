package io.panal.cli.network;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.Map;

/// Implements `network disconnect`, which detaches a container from a network.
final class NetworkDisconnect implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal network disconnect",
            "[OPTIONS] NETWORK CONTAINER",
            "Disconnect a container from a network",
            "-f, --force   Force the container to disconnect from a network\n",
            CommandUsage.Arity.TWO);

    private NetworkDisconnect() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NetworkDisconnect());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        session.engine()
                .post(
                        RequestPath.of(Operation.NETWORK_DISCONNECT, arguments.operand(0)),
                        Map.of("Container", arguments.operand(1), "Force", arguments.isOn("force")));
        return 0;
    }
}
