package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.StackRemoval;
import java.io.IOException;
import java.util.List;

/// Implements `stack rm`, which removes one or more stacks.
final class StackRemove implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal stack rm",
            "STACK [STACK...]",
            "Remove one or more stacks",
            List.of("panal stack rm", "panal stack remove", "panal stack down"),
            "",
            CommandUsage.Arity.SOME);

    private StackRemove() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackRemove());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        StackRemoval.remove(arguments.operands(), session);
        return 0;
    }
}
