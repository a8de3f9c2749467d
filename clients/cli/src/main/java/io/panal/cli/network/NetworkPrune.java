package io.panal.cli.network;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Confirmation;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// Implements `network prune`, which removes all unused networks after a confirmation.
final class NetworkPrune implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal network prune", "[OPTIONS]", "Remove all unused networks", """
            --filter filter   Provide filter values (e.g. "until=<timestamp>")
            -f, --force   Do not prompt for confirmation
            """, CommandUsage.Arity.NONE);
    /// The confirmation prompt shown unless `--force` is set.
    private static final String WARNING = """
            WARNING! This will remove all custom networks not used by at least one container.
            Are you sure you want to continue? [y/N]\s""";

    private NetworkPrune() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NetworkPrune());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (!arguments.isOn("force") && !Confirmation.confirm(session, WARNING)) {
            return 0;
        }
        List<String> removed = session.engine()
                .post(RequestPath.of(Operation.NETWORK_PRUNE).filters(arguments.filters()), null)
                .texts("NetworksDeleted");
        if (!removed.isEmpty()) {
            session.out().println("Deleted Networks:\n" + String.join("\n", removed) + "\n");
        }
        return 0;
    }
}
