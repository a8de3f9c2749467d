package io.panal.cli.network;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Inspection;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;

/// Implements `network inspect`, which prints networks as JSON or through a template.
final class NetworkInspect implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal network inspect",
            "[OPTIONS] NETWORK [NETWORK...]",
            "Display detailed information on one or more networks",
            CommandUsage.INSPECT_FORMAT + "-v, --verbose   Verbose output for diagnostics\n",
            CommandUsage.Arity.SOME);

    private NetworkInspect() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NetworkInspect());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean verbose = arguments.isOn("verbose");
        return Inspection.run(
                arguments.operands(),
                arguments.text("format"),
                Inspection.Kind.ANY,
                reference -> {
                    RequestPath query = RequestPath.of(Operation.NETWORK_INSPECT, reference);
                    return session.engine().get((verbose ? query.with("verbose", true) : query));
                },
                session);
    }
}
