package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.DataGuard;
import io.panal.client.session.CommandFailure;
import java.io.IOException;

/// Implements `stack diff`, which prints the changes that a deployment would make, and exits with 1 if there are
/// any.
final class StackDiff implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack diff",
            "[OPTIONS] [STACK]",
            "Show what differs between a compose file and what runs; exit with 1 if anything does",
            StackFile.OPTIONS + DataGuard.OPTION_HELP + """
                    --prune   Also what the file no longer has
                    --resolve-image string   Query the registry to resolve image digest and supported platforms \
                    ("always", "changed", "never") (default "always")
                    --show-values   Print the values of variables, commands, labels and configs
                    --with-registry-auth   Use the registry authentication details of this client
                    """,
            new CommandUsage.Arity(0, 1, false));

    private StackDiff() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackDiff());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String preview = StackDeploy.preview(arguments, session);
        session.out().print(preview);
        return preview.isEmpty() ? 0 : 1;
    }
}
